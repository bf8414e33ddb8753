import { clientAddresses } from '../cluster/membership/client-addresses.ts'
import { readEnvironment } from '../config/env.ts'
import { localLog, makeAuthority } from '../data/authority.ts'
import { singleStanding } from '../data/standing.ts'
import { accessPart } from '../gateway/access-part.ts'
import { messagesPart } from '../gateway/messages-part.ts'
import { holdsPart } from '../gateway/node-notices.ts'
import { presencePart } from '../gateway/presence-frames.ts'
import { profilesPart } from '../gateway/profiles-part.ts'
import { Web } from '../http/web.ts'
import { appliancePaths } from '../machine/paths.ts'
import { SnapshotMaker } from '../peer/snapshot-maker.ts'
import { Intake } from '../services/alarms/intake/intake.ts'
import { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import { pagersPart } from '../services/alarms/pagers/pagers.ts'
import { AlarmQueries } from '../services/alarms/runtime/alarm-queries.ts'
import { alarmRuntimePart } from '../services/alarms/runtime/alarm-runtime-part.ts'
import { AlarmPolicyService } from '../services/alarms/runtime/policy/alarm-policy.ts'
import { AuditLog } from '../services/audit/audit-log.ts'
import { AuditForwarding } from '../services/audit/forwarding/audit-forwarding.ts'
import { copiesPart } from '../services/cluster/copies/copies-part.ts'
import { SingleCluster } from '../services/cluster/membership/single-cluster.ts'
import { CoreTransport } from '../services/cluster/nodes/core-transport.ts'
import { NodeRestart } from '../services/cluster/nodes/restart.ts'
import { processesPart } from '../services/cluster/processes/processes.ts'
import { Timekeeper } from '../services/cluster/time/timekeeper.ts'
import { ConnectionRecorder } from '../services/devices/registry/connection-recorder.ts'
import { devicesPart } from '../services/devices/registry/devices.ts'
import { OfflineAlerts } from '../services/devices/registry/offline-alerts.ts'
import { Files } from '../services/files/files.ts'
import { localPart } from '../services/identity/auth/local-part.ts'
import { SiteReports } from '../services/identity/auth/offline/site-reports.ts'
import { signInPart } from '../services/identity/auth/sign-in-services.ts'
import { FactorDuties } from '../services/identity/factors/duties.ts'
import { GrantsService } from '../services/identity/grants/grants.ts'
import { identitiesPart } from '../services/identity/identities/identities-part.ts'
import { ldapPart } from '../services/identity/ldap/ldap-part.ts'
import { ldapSyncPart } from '../services/identity/ldap-sync/ldap-sync-part.ts'
import { oidcPart } from '../services/identity/oidc/oidc-part.ts'
import { peoplePart } from '../services/identity/people/people.ts'
import { ChannelsService } from '../services/messaging/channels/channels.ts'
import { importsPart } from '../services/messaging/imports/imports-part.ts'
import { indexPart } from '../services/messaging/messages/index-part.ts'
import { LostEntries } from '../services/messaging/messages/lost-entries.ts'
import { Retention } from '../services/messaging/messages/retention.ts'
import { NoticesService } from '../services/messaging/notices/notices.ts'
import { Outgoing } from '../services/messaging/tokens/outgoing.ts'
import { TokensService } from '../services/messaging/tokens/tokens.ts'
import { caPart } from '../services/network/ca/ca.ts'
import { certificatesPart } from '../services/network/ca/certificates-part.ts'
import { Announced } from '../services/network/discovery/announced.ts'
import { coreCourier } from '../services/network/edges/courier/core-courier.ts'
import { edgesParts } from '../services/network/edges/edges-parts.ts'
import { AlertsService } from '../services/operations/alerts/alerts.ts'
import { Backups, backupsPart } from '../services/operations/backup/backups.ts'
import { SetupRestore } from '../services/operations/backup/setup-restore.ts'
import { machinePart } from '../services/operations/machine/machine-part.ts'
import { nodeConfigPart } from '../services/operations/node-config/node-config.ts'
import { diagnosticsParts } from '../services/operations/node-logs/node-logs.ts'
import { overviewPart } from '../services/operations/overview/overview.ts'
import { SettingsService } from '../services/operations/settings/settings.ts'
import { MachineUpdates } from '../services/operations/updates/machine-updates.ts'
import { beginNewIdentity } from './new-identity.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { prepareBeside } from './restore/run-restore.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** A node that is alone. */
export function single({
  host,
  config,
  flags,
  listeningSockets,
  restart,
  checkSettings = async () => {},
}: NodeRoleOptions): NodeRole & { role: Role } {
  const { folder, logger, clock, holds } = host
  const log = localLog(host)
  const core = makeAuthority(host, log)
  const shared = sharedServices(core, {
    config,
    flags,
    standing: singleStanding(holds),
    httpsPort: () => web.port,
  })
  const { parts, setup } = shared
  const snapshots = new SnapshotMaker({
    dataFolder: folder.path,
    logger,
    holdCheckpoints: (held) => log.holdCheckpoints(held),
    // Each backup gets a fresh copy, because an older one may lack entries.
    shareMs: 0,
  })
  const lost = new LostEntries(core)
  const files = new Files(shared)
  const intake = new Intake({ ...shared, uploads: config.services.includes('files') ? files.uploads : null })
  const backups = new Backups({ ...shared, snapshots })
  const certificates = certificatesPart(shared)
  const renewed = () => certificates.look()
  const { edges, topology } = edgesParts({
    ...shared,
    lost,
    renewed,
    cluster: null,
    files: config.services.includes('files') ? files.forEdges : null,
    serve: (connection, remote) => web.serve(connection, remote),
  })
  const copies = copiesPart(shared, {
    renew: (by) => {
      beginNewIdentity(host, by)
      restart('this copy is becoming a separate node')
    },
    leave: null,
  })
  const processes = processesPart(shared, copies)
  const pagerFeed = new PagerFeed(shared)
  const web: Web = new Web(shared, { pagerFeed, listeningSockets, files, backups, edges, processes })
  const cluster = new SingleCluster({ ...shared, startedAt: clock.now(), restart })
  const nodeConfig = nodeConfigPart(shared, intake)
  const list = [
    new Timekeeper(core),
    machinePart(shared),
    indexPart(core),
    new AuditLog(shared),
    new AuditForwarding(shared),
    core.disk,
    presencePart(shared),
    profilesPart(shared),
    shared.marks,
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
    new Outgoing(shared),
    new GrantsService(shared),
    new NoticesService(core),
    new NodeRestart(shared, { restart, checkSettings }),
    new AlertsService({ ...shared, edges: edges.registry, isReachable: () => true }),
    shared.use,
    new ChannelsService(shared),
    new AlarmPolicyService(shared),
    messagesPart(shared, lost),
    new AlarmQueries(shared),
    alarmRuntimePart(shared),
    pagerFeed,
    lost,
    files,
    intake,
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
    new Retention(shared),
    backupsPart(backups),
    new SetupRestore({
      dataDir: folder.path,
      paths: appliancePaths(readEnvironment().machineRoot),
      setup,
      prepare: prepareBeside,
      restart,
      logger,
    }),
    { name: 'snapshots', stop: () => snapshots[Symbol.asyncDispose]() },
    new MachineUpdates(shared),
    {
      name: 'cluster',
      api: { cluster, others: () => clientAddresses(core.directory, folder.identity.nodeId) },
    },
    new CoreTransport(shared, null),
    web,
    shared.gateway,
    edges,
    topology,
    processes,
    certificates,
    caPart({ ...core, renewed }),
    copies,
    new Announced(shared, copies),
    holdsPart(shared),
  ]
  parts.use(list, config.services)
  return {
    role: new Role(core, parts),
    port: shared.httpsPort,
    managedPort: () => web.managedPort,
    setBack: () => lost.setBack(),
    setupCode: async () => (setup.setUp ? null : await core.setupCode.open()),
  }
}
