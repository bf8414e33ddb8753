import { alarmPolicy } from './alarm-policy.ts'
import { alarms } from './alarms.ts'
import { alerts } from './alerts.ts'
import { audit } from './audit.ts'
import { auditForwarding } from './audit-forwarding.ts'
import { auth } from './auth.ts'
import { backupTarget } from './backup-target.ts'
import { backups } from './backups.ts'
import { ca } from './ca.ts'
import { certificate } from './certificate.ts'
import { channels } from './channels.ts'
import { cluster } from './cluster.ts'
import { copies } from './copies.ts'
import { devices } from './devices.ts'
import { discovery } from './discovery.ts'
import { duty } from './duty.ts'
import { edges } from './edges.ts'
import { equipment } from './equipment.ts'
import { factors } from './factors.ts'
import { files } from './files.ts'
import { grants } from './grants.ts'
import { groups } from './groups.ts'
import { identities } from './identities.ts'
import { imports } from './imports.ts'
import { ldap } from './ldap.ts'
import { ldapSync } from './ldap-sync.ts'
import { local } from './local.ts'
import { machine } from './machine.ts'
import { messages } from './messages.ts'
import { nodeConfig } from './node-config.ts'
import { nodeLogs } from './node-logs.ts'
import { nodeJobs, nodeStatus } from './node-status.ts'
import { nodes } from './nodes.ts'
import { notices } from './notices.ts'
import { offlineSignIn } from './offline-sign-in.ts'
import { oidc } from './oidc.ts'
import { overview } from './overview.ts'
import { ownership } from './ownership.ts'
import { pagers } from './pagers.ts'
import { people } from './people.ts'
import { presence } from './presence.ts'
import { profiles } from './profiles.ts'
import { restore } from './restore.ts'
import { security } from './security.ts'
import { settings } from './settings.ts'
import { setup } from './setup.ts'
import { sharedAddress } from './shared-address.ts'
import { silences } from './silences.ts'
import { siteUpdates } from './site-updates.ts'
import { storedFiles } from './stored-files.ts'
import { terminals } from './terminals.ts'
import { time } from './time.ts'
import { tokens } from './tokens.ts'
import { topology } from './topology.ts'
import { router } from './trpc.ts'
import { updates } from './updates.ts'

export const appRouter = router({
  setup,
  auth,
  local,
  nodes,
  notices,
  alerts,
  overview,
  nodeStatus,
  nodeJobs,
  nodeLogs,
  presence,
  factors,
  terminals,
  people,
  profiles,
  tokens,
  ownership,
  equipment,
  groups,
  channels,
  alarms,
  alarmPolicy,
  duty,
  silences,
  messages,
  files,
  storedFiles,
  devices,
  identities,
  ldap,
  ldapSync,
  oidc,
  imports,
  pagers,
  audit,
  auditForwarding,
  settings,
  nodeConfig,
  ca,
  certificate,
  discovery,
  cluster,
  edges,
  offlineSignIn,
  sharedAddress,
  topology,
  copies,
  grants,
  backups,
  backupTarget,
  restore,
  machine,
  security,
  updates,
  siteUpdates,
  time,
})
export type AppRouter = typeof appRouter
