/** The examples of the latest release's manual that no case replays. */
import type { Example } from './recordings.ts'

export interface Exclusion {
  reason: string
  /** Matched against `PAGE KIND: TEXT`. */
  pattern: RegExp
  /** The test of this version that covers the feature; null if there is no result of Holdfast to compare. */
  test: string | null
}

export const labelOf = ({ page, kind, text }: Example): string => `${page} ${kind}: ${text}`

const integration = (name: string) => `apps/node/test/integration/${name}.integration.test.ts`

export const exclusions: Exclusion[] = [
  {
    reason: 'a diagram or sample output',
    pattern:
      /(topologies|install|client-protocol|single-sign-on)\.md text:| text: <109>|(programs|integrations|outgoing-webhooks)\.md json:/,
    test: null,
  },
  {
    reason: 'sample output of the client protocol',
    pattern: / json (server|answer|refusal):/,
    test: 'packages/api/src/client/protocol-doc.test.ts',
  },
  { reason: "runs another chat server's export tools", pattern: / sh: (mmctl|mmetl|zip) /, test: null },
  { reason: "an excerpt of Holdfast's source code", pattern: /recipes\.md ts:/, test: null },
  { reason: 'builds or tests a checkout', pattern: / sh: npm (start|test|run)\b/, test: null },
  {
    reason: 'installs the command',
    pattern: /install-checkout\.md sh: .*\/opt\/holdfast/,
    test: integration('npm-install'),
  },
  {
    reason: 'needs a container engine',
    pattern: /container(s|-services)\.md |(update|restore)\.md sh: (podman|docker|sed|\$EDITOR) /,
    test: 'appliance/oci/oci.packages.test.ts',
  },
  {
    reason: 'needs Kubernetes',
    pattern: /kubernetes\.md (yaml:|sh: (kubectl|helm|skopeo|ctr|podman|printf|rm|holdfast (login|send)) )/,
    test: 'appliance/chart/chart.integration.test.ts',
  },
  {
    reason: 'needs ClamAV and its signature files',
    pattern: /malware\.md sh: sudo /,
    test: integration('malware'),
  },
  {
    reason: 'installs the Debian package or controls its service',
    pattern: / ini:| sh: (sudo )?(apt|systemctl|journalctl|mv|chown) | sh: sha256sum \S+\.deb/,
    test: 'appliance/deb/deb.packages.test.ts',
  },
  {
    reason: 'needs an appliance',
    pattern: /\/(install|unattended)\.md (sh|json):/,
    test: 'appliance/test/unattended.release.test.ts',
  },
  {
    reason: 'installs an update',
    pattern: / sh: (sudo )?holdfast update /,
    test: 'appliance/test/cluster-update.release.test.ts',
  },
  {
    reason: 'needs a cluster',
    pattern: / sh: (sudo -u holdfast )?holdfast cluster /,
    test: 'apps/node/src/cli/cluster/cluster.integration.test.ts',
  },
  { reason: 'needs a cloned node on a LAN', pattern: / sh: holdfast copy /, test: integration('copies') },
  {
    reason: 'needs a LAN with multicast',
    pattern: /discovery\.md text:/,
    test: 'apps/node/src/services/network/discovery/reference.test.ts',
  },
  {
    reason: 'needs an SMB or SFTP server',
    pattern: /backup target set (smb|sftp):/,
    test: integration('backup-targets'),
  },
  {
    reason: 'needs a domain controller; the cases use OpenLDAP',
    pattern: /--kind active-directory/,
    test: 'apps/node/src/services/identity/ldap/active-directory.integration.test.ts',
  },
  {
    reason: 'needs a browser',
    pattern: / html:|\.html program:|unattended-screen\.md /,
    test: 'apps/admin/e2e/wall-display.spec.ts',
  },
  {
    reason: 'needs a sign-in in a browser',
    pattern: /login --sso/,
    test: 'apps/node/test/identity/oidc.integration.test.ts',
  },
  {
    reason: 'needs a device key and an edge outage; the proof shown is a placeholder',
    pattern: /"t":"sign"/,
    test: integration('offline-sign-in'),
  },
  {
    reason: 'runs the ntfy program, which ignores the clock of the scenario',
    pattern: / ntfy publish /,
    test: integration('ntfy-program'),
  },
  {
    reason: 'configures rsyslog as a receiver',
    pattern: /load="imtcp"/,
    test: integration('audit-forwarding'),
  },
  {
    reason: 'configures rsyslog as a sender',
    pattern: /type="omfwd"/,
    test: integration('intake-syslog-snmp'),
  },
  {
    reason: 'needs an ACME server',
    pattern: / sh: holdfast certificate acme /,
    test: integration('site-certificate'),
  },
  { reason: 'runs a vulnerability scanner', pattern: / sh: grype /, test: null },
  { reason: 'configures nftables', pattern: /firewall\.md text:/, test: null },
  { reason: 'configures Alertmanager', pattern: /webhook_configs:/, test: integration('hooks-alertmanager') },
  {
    reason: 'configures Prometheus; "metric series" sends its request',
    pattern: /scrape_configs:/,
    test: null,
  },
]
