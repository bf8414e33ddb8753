import { ClusterNode } from '../cluster/cluster-node.ts'
import { leaveOriginal } from '../cluster/join/leave-original.ts'
import { FacilityKey } from '../cluster/key-rotation/facility-key.ts'
import { MemberKeys } from '../cluster/key-rotation/member-keys.ts'
import { InterconnectRotation } from '../cluster/key-rotation/rotation.ts'
import { MemberAlerts } from '../cluster/member-alerts.ts'
import { joining, MemberPart, standingOf } from '../cluster/member-part.ts'
import { clientAddresses } from '../cluster/membership/client-addresses.ts'
import { LeftOut } from '../cluster/raft-safety/left-out.ts'
import { services } from '../config/config.ts'
import { makeAuthority } from '../data/authority.ts'
import type { Membership } from '../data/membership.ts'
import { accessPart } from '../gateway/access-part.ts'
import { messagesPart } from '../gateway/messages-part.ts'
import { presencePart } from '../gateway/presence-frames.ts'
import { profilesPart } from '../gateway/profiles-part.ts'
import { Web } from '../http/web.ts'
import { version } from '../platform/version.ts'
import { Intake } from '../services/alarms/intake/intake.ts'
import { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import { pagersPart } from '../services/alarms/pagers/pagers.ts'
import { AlarmQueries } from '../services/alarms/runtime/alarm-queries.ts'
import { alarmRuntimePart } from '../services/alarms/runtime/alarm-runtime-part.ts'
import { AlarmPolicyService } from '../services/alarms/runtime/policy/alarm-policy.ts'
import { AuditLog } from '../services/audit/audit-log.ts'
import { AuditForwarding } from '../services/audit/forwarding/audit-forwarding.ts'
import { copiesPart } from '../services/cluster/copies/copies-part.ts'
import { MemberCluster } from '../services/cluster/membership/member-cluster.ts'
import { CoreTransport } from '../services/cluster/nodes/core-transport.ts'
import { NodeRestart } from '../services/cluster/nodes/restart.ts'
import { Timekeeper } from '../services/cluster/time/timekeeper.ts'
import { ConnectionRecorder } from '../services/devices/registry/connection-recorder.ts'
import { devicesPart } from '../services/devices/registry/devices.ts'
import { OfflineAlerts } from '../services/devices/registry/offline-alerts.ts'
import { Files } from '../services/files/files.ts'
import { MemberFiles } from '../services/files/replication/member-files.ts'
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
import { machinePart } from '../services/operations/machine/machine-part.ts'
import { nodeConfigPart } from '../services/operations/node-config/node-config.ts'
import { diagnosticsParts } from '../services/operations/node-logs/node-logs.ts'
import { overviewPart } from '../services/operations/overview/overview.ts'
import { SettingsService } from '../services/operations/settings/settings.ts'
import { ClusterRollout } from '../services/operations/updates/cluster-rollout.ts'
import { MachineUpdates } from '../services/operations/updates/machine-updates.ts'
import { MemberMachines } from '../services/operations/updates/member-machines.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** A node that shares the log with the other members of a cluster. */
export function member(options: NodeRoleOptions, membership: Membership): NodeRole {
  const { host, flags, listeningSockets, restart } = options
  // Its services cannot be in other processes: these would have to take part in the cluster.
  const config = { ...options.config, services: [...services] }
  const { folder, clock, machineClock, logger, holds, values, batchFailed } = host
  const cluster = new ClusterNode(
    { folder, membership, config, version, clock: machineClock, time: clock, logger, holds, values, restart },
    batchFailed,
  )
  const core = makeAuthority(host, cluster.log)
  const shared = sharedServices(core, {
    config,
    flags,
    standing: standingOf(cluster),
    httpsPort: () => web.port,
    spread: (ids) => fileCopies.spread(ids),
  })
  const { parts, gateway, httpsPort } = shared
  const lost = new LostEntries({ ...core, readIndex: () => core.log.readIndex() })
  const files = new Files(shared)
  const intake = new Intake({ ...shared, uploads: files.uploads })
  const fileCopies: MemberFiles = new MemberFiles(core, cluster, files)
  const backups = new Backups({ ...shared, snapshots: cluster.snapshots })
  const machines = new MemberMachines(core, cluster)
  const updates = new MachineUpdates({ ...shared, others: () => machines.ask() })
  const certificates = certificatesPart(shared)
  const renewed = () => certificates.look()
  const { edges, topology } = edgesParts({
    ...shared,
    files: files.forEdges,
    lost: null,
    renewed,
    cluster: { material: new MemberKeys(folder).forPeers, isThere: (id) => cluster.attendance.isThere(id) },
    serve: (connection, remote) => web.serve(connection, remote),
  })
  const copies = copiesPart(shared, {
    renew: () => {
      leaveOriginal(folder)
      restart("this copy is giving up the original's cluster membership")
    },
    leave: restart,
    place: () => {
      const { address = null, httpsPort: port = null } =
        core.directory.nodes.get(folder.identity.nodeId) ?? {}
      return address === null || port === null ? null : { address, port }
    },
  })
  const pagerFeed = new PagerFeed(shared)
  const web: Web = new Web(shared, { pagerFeed, listeningSockets, files, backups, edges })
  const pace = () => shared.overview.pace.latest
  const service = new MemberCluster({ ...shared, cluster, startedAt: clock.now(), pace, restart })
  const others = () =>
    clientAddresses(core.directory, folder.identity.nodeId, (id) => cluster.log.reports.alive(id))
  const nodeConfig = nodeConfigPart(shared, intake)
  parts.use([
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
    new NodeRestart(shared, options),
    new AlertsService({
      ...shared,
      edges: edges.registry,
      isReachable: (id) => cluster.attendance.isThere(id),
    }),
    shared.use,
    new ChannelsService(shared),
    new AlarmPolicyService(shared),
    messagesPart(shared, lost),
    new AlarmQueries(shared),
    alarmRuntimePart(shared),
    pagerFeed,
    lost,
    files,
    fileCopies,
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
    updates,
    new ClusterRollout({ core, cluster, machines, updates }),
    { name: 'members', api: { cluster: service, others } },
    new CoreTransport(shared, cluster),
    web,
    gateway,
    edges,
    topology,
    new LeftOut(core),
    new MemberPart({
      core,
      cluster,
      broadcast: (frame) => gateway.broadcast(frame),
      drain: (reason) => {
        gateway.drain(reason)
        web.drain()
      },
      httpsPort,
    }),
    new MemberAlerts(core, cluster),
    new InterconnectRotation(core, cluster),
    new FacilityKey(core, cluster, renewed),
    joining(core, cluster),
    certificates,
    caPart({ ...core, renewed }),
    copies,
    new Announced(shared, copies),
  ])
  return {
    role: new Role(core, parts),
    port: httpsPort,
    managedPort: () => web.managedPort,
    setupCode: async () => null,
  }
}
