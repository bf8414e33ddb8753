import type { Part } from '../data/part.ts'
import { accessPart } from '../gateway/access-part.ts'
import { messagesPart } from '../gateway/messages-part.ts'
import { presencePart } from '../gateway/presence-frames.ts'
import { profilesPart } from '../gateway/profiles-part.ts'
import { DutyAlerts } from '../services/alarms/duty/duty-alerts.ts'
import { DutyService } from '../services/alarms/duty/duty-service.ts'
import { Handovers } from '../services/alarms/duty/notices/handovers.ts'
import type { Intake } from '../services/alarms/intake/intake.ts'
import type { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import { pagersPart } from '../services/alarms/pagers/pagers.ts'
import { AlarmReportService } from '../services/alarms/report/alarm-report.ts'
import { EquipmentService } from '../services/alarms/rules/equipment.ts'
import { AlarmQueries } from '../services/alarms/runtime/alarm-queries.ts'
import { alarmRuntimePart } from '../services/alarms/runtime/alarm-runtime-part.ts'
import { AlarmPolicyService } from '../services/alarms/runtime/policy/alarm-policy.ts'
import { SilenceList } from '../services/alarms/runtime/routing/silence-list.ts'
import { TimelineQueries } from '../services/alarms/timeline/timeline-queries.ts'
import { AuditLog } from '../services/audit/audit-log.ts'
import { AuditForwarding } from '../services/audit/forwarding/audit-forwarding.ts'
import { PowerAudit } from '../services/cluster/nodes/power-audit.ts'
import { NodeRestart } from '../services/cluster/nodes/restart.ts'
import { Timekeeper } from '../services/cluster/time/timekeeper.ts'
import { ConnectionRecorder } from '../services/devices/registry/connection-recorder.ts'
import { devicesPart } from '../services/devices/registry/devices.ts'
import { OfflineAlerts } from '../services/devices/registry/offline-alerts.ts'
import type { Files } from '../services/files/files.ts'
import { localPart } from '../services/identity/auth/local-part.ts'
import { SiteReports } from '../services/identity/auth/offline/site-reports.ts'
import { signInPart } from '../services/identity/auth/sign-in-services.ts'
import { FactorDuties } from '../services/identity/factors/duties.ts'
import { GrantsService } from '../services/identity/grants/grants.ts'
import { identitiesPart } from '../services/identity/identities/identities-part.ts'
import { ldapPart } from '../services/identity/ldap/ldap-part.ts'
import { ldapSyncPart } from '../services/identity/ldap-sync/ldap-sync-part.ts'
import { oidcPart } from '../services/identity/oidc/oidc-part.ts'
import { OwnershipService } from '../services/identity/ownership/ownership.ts'
import { ownershipAlertsPart } from '../services/identity/ownership/ownership-alerts.ts'
import { peoplePart } from '../services/identity/people/people.ts'
import { ChannelsService } from '../services/messaging/channels/channels.ts'
import { importsPart } from '../services/messaging/imports/imports-part.ts'
import { indexPart } from '../services/messaging/messages/index-part.ts'
import type { LostEntries } from '../services/messaging/messages/lost-entries.ts'
import { Retention } from '../services/messaging/messages/retention.ts'
import { undeliveredAlertPart } from '../services/messaging/messages/undelivered-alert.ts'
import { NoticesService } from '../services/messaging/notices/notices.ts'
import { Outgoing } from '../services/messaging/tokens/outgoing.ts'
import { programAlertsPart } from '../services/messaging/tokens/program-alerts.ts'
import { TokensService } from '../services/messaging/tokens/tokens.ts'
import { coreCourier } from '../services/network/edges/courier/core-courier.ts'
import type { edgesParts } from '../services/network/edges/edges-parts.ts'
import { siteCertificateParts } from '../services/network/site-certificate/parts.ts'
import { AlertsService } from '../services/operations/alerts/alerts.ts'
import { CertificateExpiry } from '../services/operations/alerts/certificate-expiry.ts'
import { Downtime } from '../services/operations/alerts/downtime.ts'
import { type Backups, backupsPart } from '../services/operations/backup/backups.ts'
import { LostChanges } from '../services/operations/lost-changes/lost-changes.ts'
import { machinePart } from '../services/operations/machine/machine-part.ts'
import { nodeConfigPart } from '../services/operations/node-config/node-config.ts'
import { diagnosticsParts } from '../services/operations/node-logs/node-logs.ts'
import { overviewPart } from '../services/operations/overview/overview.ts'
import { nodeNetwork } from '../services/operations/security/node-network.ts'
import { nodeSecurityPart } from '../services/operations/security/node-security.ts'
import { SecurityService } from '../services/operations/security/security.ts'
import { SettingsService } from '../services/operations/settings/settings.ts'
import { repairsPart } from '../services/operations/updates/repairs-part.ts'
import { isRestoreDrill } from '../state/restore-drill.ts'
import type { NodeRoleOptions } from './node-role.ts'
import type { sharedServices } from './shared-services.ts'

interface RoleParts {
  lost: LostEntries
  files: Files
  fileCopies: Part | false
  backups: Backups
  pagerFeed: PagerFeed
  intake: Intake
  heartbeatAlarms: Part
  edges: ReturnType<typeof edgesParts>['edges']
  isReachable: (nodeId: string) => boolean
}

/** The features of a core node, in start order. They are the same on a single node and on a cluster member. */
export function coreParts(
  shared: ReturnType<typeof sharedServices>,
  options: NodeRoleOptions,
  { lost, files, fileCopies, backups, pagerFeed, intake, heartbeatAlarms, edges, isReachable }: RoleParts,
): (Part | false)[] {
  const { core } = shared
  const powerAudit = new PowerAudit(core)
  const nodeConfig = nodeConfigPart({ ...shared, restart: options.restart }, intake)
  return [
    new Timekeeper(core),
    machinePart({ ...shared, powerAudit }),
    powerAudit,
    indexPart(core),
    new AuditLog(shared),
    new AuditForwarding(shared),
    core.disk,
    presencePart(shared),
    profilesPart(shared),
    shared.liveQueries,
    shared.receipts,
    accessPart(shared),
    localPart(core, coreCourier(core, edges)),
    signInPart(shared),
    new FactorDuties(shared),
    peoplePart(shared),
    identitiesPart(shared),
    ldapPart(shared),
    ldapSyncPart(shared),
    oidcPart(shared),
    new TokensService(shared),
    new Outgoing({ ...shared, leads: () => shared.leads() && !isRestoreDrill(shared.directory) }),
    programAlertsPart(shared),
    new OwnershipService(shared),
    ownershipAlertsPart(shared),
    repairsPart(shared),
    new GrantsService(shared),
    new NoticesService(core),
    new NodeRestart({ ...shared, powerAudit }, options),
    nodeSecurityPart(shared, () => nodeNetwork(shared), shared.proposer),
    new SecurityService(shared),
    new CertificateExpiry(shared),
    ...siteCertificateParts(shared, 'core'),
    shared.use,
    new ChannelsService(shared),
    new AlarmPolicyService(shared),
    messagesPart(shared, lost, intake.clients),
    new AlarmReportService(shared),
    new AlarmQueries(shared),
    new DutyService(shared),
    new Handovers(shared),
    new DutyAlerts(shared),
    new SilenceList(shared),
    new TimelineQueries(shared),
    shared.timelineWriter,
    alarmRuntimePart(shared),
    shared.heartbeats,
    shared.unstored,
    pagerFeed,
    lost,
    files,
    fileCopies,
    intake,
    new EquipmentService(shared, intake),
    heartbeatAlarms,
    new Downtime(shared),
    new AlertsService({ ...shared, edges: edges.registry, faults: intake.faults, isReachable }),
    importsPart({ ...shared, files }),
    nodeConfig,
    devicesPart(shared),
    pagersPart(shared),
    new ConnectionRecorder(shared),
    new OfflineAlerts(shared),
    new SettingsService(shared),
    overviewPart(shared),
    ...diagnosticsParts({ ...shared, nodeConfig }),
    new SiteReports(shared),
    undeliveredAlertPart(shared),
    new LostChanges(core),
    new Retention(shared),
    backupsPart(backups),
  ]
}
