/** What the parts of a node answer, by noun. All times are milliseconds since 1970. */

import type { AlarmPolicyApi } from './alarm-policy.ts'
import type { AlarmReportApi } from './alarm-report.ts'
import type { AlarmsApi, AlarmTimelineApi } from './alarms.ts'
import type { AlertsApi } from './alerts.ts'
import type { AuditApi } from './audit.ts'
import type { AuditForwardingApi } from './audit-forwarding.ts'
import type { AuthApi } from './auth.ts'
import type { BackupTargetApi } from './backup-target.ts'
import type { BackupsApi } from './backups.ts'
import type { CaApi } from './ca.ts'
import type { Caller } from './calls.ts'
import type { CertificateApi } from './certificate.ts'
import type { ChannelsApi } from './channels.ts'
import type { ClusterApi } from './cluster.ts'
import type { CopiesApi } from './copies.ts'
import type { DevicesApi } from './devices.ts'
import type { DiscoveryApi } from './discovery.ts'
import type { DutyApi } from './duty.ts'
import type { EdgesApi } from './edges.ts'
import type { EquipmentApi } from './equipment.ts'
import type { FactorsApi } from './factors.ts'
import type { FailoverApi } from './failover.ts'
import type { FilesApi } from './files.ts'
import type { GrantsApi } from './grants.ts'
import type { GroupsApi } from './groups.ts'
import type { IdentitiesApi } from './identities.ts'
import type { ImportsApi } from './imports.ts'
import type { NodeJobsApi } from './jobs.ts'
import type { LdapApi } from './ldap.ts'
import type { LdapSyncApi } from './ldap-sync.ts'
import type { LocalApi } from './local.ts'
import type { MachineApi } from './machine.ts'
import type { MessagesApi } from './messages.ts'
import type { NodeConfigApi } from './node-config.ts'
import type { NodeLogsApi } from './node-logs.ts'
import type { NodeStatusApi } from './node-status.ts'
import type { NodesApi } from './nodes.ts'
import type { NoticesApi } from './notices.ts'
import type { OfflineSignInApi } from './offline-sign-in.ts'
import type { OidcApi } from './oidc.ts'
import type { OverviewApi } from './overview.ts'
import type { OwnershipApi } from './ownership.ts'
import type { PagersApi } from './pagers.ts'
import type { PeopleApi } from './people.ts'
import type { PresenceApi } from './presence.ts'
import type { ProfilesApi } from './profiles.ts'
import type { RestoreApi } from './restore.ts'
import type { SecurityApi } from './security.ts'
import type { SettingsApi } from './settings.ts'
import type { SetupApi } from './setup.ts'
import type { SharedAddressApi } from './shared-address.ts'
import type { SilencesApi } from './silences.ts'
import type { SiteUpdatesApi } from './site-updates.ts'
import type { StoredFilesApi } from './stored-files.ts'
import type { TerminalsApi } from './terminals.ts'
import type { TimeApi } from './time.ts'
import type { TokensApi } from './tokens.ts'
import type { TopologyApi } from './topology.ts'
import type { UpdatesApi } from './updates.ts'

export interface OtherNode {
  name: string
  url: string
  /** Whether it gives signs of life to this node. */
  isHeard: boolean
}

export interface Services {
  /** The other members of the cluster, for clients to use when this node is away. Absent on a single node. */
  others?: (host?: string) => OtherNode[]
  /** The name under which the other members list this node. Only on a cluster member. */
  memberName?: () => string | undefined
  /** Only on a cluster member. */
  failover?: FailoverApi | null
  security: {
    /** Records that the caller tried something that their role may not do. */
    refused(caller: Caller, action: string): void
  }
  setup: SetupApi
  auth: AuthApi
  factors: FactorsApi
  terminals: TerminalsApi
  local: LocalApi
  nodes: NodesApi
  notices: NoticesApi
  alerts: AlertsApi
  overview: OverviewApi
  nodeJobs: NodeJobsApi
  nodeStatus: NodeStatusApi
  nodeLogs: NodeLogsApi
  presence: PresenceApi
  people: PeopleApi
  identities: IdentitiesApi
  ldap: LdapApi
  ldapSync: LdapSyncApi
  oidc: OidcApi
  imports: ImportsApi
  profiles: ProfilesApi
  tokens: TokensApi
  ownership: OwnershipApi
  equipment: EquipmentApi
  groups: GroupsApi
  channels: ChannelsApi
  alarms: AlarmsApi
  alarmReport: AlarmReportApi
  alarmTimeline: AlarmTimelineApi
  alarmPolicy: AlarmPolicyApi
  duty: DutyApi
  silences: SilencesApi
  messages: MessagesApi
  files: FilesApi
  storedFiles: StoredFilesApi
  devices: DevicesApi
  pagers: PagersApi
  audit: AuditApi
  auditForwarding: AuditForwardingApi
  settings: SettingsApi
  nodeConfig: NodeConfigApi
  ca: CaApi
  certificate: CertificateApi
  discovery: DiscoveryApi
  cluster: ClusterApi
  /** Absent on a single node. */
  sharedAddress?: SharedAddressApi
  edges: EdgesApi
  offlineSignIn: OfflineSignInApi
  topology: TopologyApi
  copies: CopiesApi
  grants: GrantsApi
  backups: BackupsApi
  backupTarget: BackupTargetApi
  restore: RestoreApi
  machine: MachineApi
  securityReport: SecurityApi
  updates: UpdatesApi
  siteUpdates: SiteUpdatesApi
  time: TimeApi
}
