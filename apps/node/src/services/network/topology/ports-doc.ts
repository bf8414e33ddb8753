/** Makes docs/reference/ports.md: `npm run docs` writes it, and a test fails while it is not current. */
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { syslogTlsPort } from '@holdfast/api/contract/audit-forwarding'
import { defaultTargetPorts } from '@holdfast/api/contract/backup-target'
import { type InputKey, inputKeys, inputKinds } from '@holdfast/api/contract/node-config'
import { type NodeKind, needs, ports } from '@holdfast/api/contract/topology'

export const portsDocPath = fileURLToPath(
  new URL('../../../../../../docs/reference/ports.md', import.meta.url),
)

const kinds: Record<NodeKind | 'client', string> = {
  client: 'clients',
  member: 'core node',
  edge: '[edge node](../operating/edge.md)',
  relay: '[relay](../operating/edge.md#relay)',
}

const row = ({ from, to, port, why }: (typeof needs)[number]) => {
  const { number, setting, what } = ports[port]
  return `| ${kinds[from]} | ${kinds[to]} | ${number}/tcp | ${what}: ${why} | [\`${setting}\`](settings.md#${setting.toLowerCase()}) |`
}

function inputRow(key: InputKey): string {
  const { protocol, transports, standardPort, unprivilegedPort } = inputKinds[key]
  const name = protocol === 'syslog' ? 'Syslog' : protocol.toUpperCase()
  return `| ${name} | ${transports.join(', ')} | ${standardPort} | ${unprivilegedPort} | [\`${key}\`](settings.md#${key.toLowerCase()}) |`
}

export function renderPortsDoc(): string {
  return `# Ports and firewall rules

Generated from \`apps/node/src/services/network/topology/ports-doc.ts\` by \`npm run docs\`. Edit that file, not this page.

## Clients and nodes

An appliance serves HTTPS on 443 instead of 7443.

| From | To | Port | Purpose | Setting |
|---|---|---|---|---|
${needs.map(row).join('\n')}

A [shared address](../operating/failover.md) also needs unicast VRRP (IP protocol 112) between the core nodes, and HTTPS from them to that address.

Allow only nodes to reach the peer link and Raft ports. \`holdfast edge paths\` tests every network path and prints
firewall rules with this facility's addresses. The [firewall example](firewall.md) has complete rules for a node, including loopback and discovery replies.

[Discovery](discovery.md) uses 5353/udp and 7447/udp within each network and needs no firewall rules between networks. Each node's etcd
listens on 7445/tcp on loopback only.

## Equipment

Core and edge nodes listen only on the [inputs](../operating/node-settings.md#inputs) that you turn on.

| Input | Transport | Standard port | Unprivileged port | Setting |
|---|---|--:|--:|---|
${inputKeys.map(inputRow).join('\n')}

## Outgoing connections

Apart from other nodes, a node connects only to the servers that you configure. Allow every core node, because any of them can become the leader.

| From | To | Usual port | Effect of a blocked port |
|---|---|---|---|
| core node | [LDAP or Active Directory](../operating/directory.md) | 636/tcp, or 389/tcp with StartTLS | The directory cannot check passwords, and syncs fail. |
| core node, browser | [OpenID provider](../operating/single-sign-on.md), including the endpoints in its discovery document | 443/tcp | Single sign-on fails. |
| core node | [ACME server](../operating/site-certificate.md#acme), which connects back to 80/tcp or 443/tcp | 443/tcp | The site certificate is not renewed. |
| core node | [Mail relay](../operating/monitoring.md#notifications) | 25/tcp, 587/tcp or 465/tcp | Alerts are not mailed. |
| core node | [Log server](../operating/audit-forwarding.md) | ${syslogTlsPort}/tcp | Audit events are not forwarded. |
| core node | [Backup target](../operating/backup-copies.md#copy-backups-to-a-server-or-another-node) | ${defaultTargetPorts.smb}/tcp for SMB, ${defaultTargetPorts.sftp}/tcp for SFTP | Backups stay on the node. |
| core node | Receivers of [outgoing webhooks](../operating/outgoing-webhooks.md) | the port in each URL | Deliveries wait. |
| every machine | DNS servers | 53/udp and 53/tcp | Servers that you entered by name are unreachable. |
| every machine | [Time servers](../operating/node-network.md#time-servers) | 123/udp | The clock drifts. |

ClamAV is reached through a local socket.
`
}

if (import.meta.main) {
  await writeFile(portsDocPath, renderPortsDoc())
  console.log(`Wrote ${portsDocPath}`)
}
