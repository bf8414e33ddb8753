import { ClusterNode } from '../cluster/cluster-node.ts'
import { leaveOriginal } from '../cluster/join/leave-original.ts'
import { FacilityKey } from '../cluster/key-rotation/facility-key.ts'
import { MemberKeys } from '../cluster/key-rotation/member-keys.ts'
import { InterconnectRotation } from '../cluster/key-rotation/rotation.ts'
import { MemberAlerts } from '../cluster/member-alerts.ts'
import { joining, MemberPart, standingOf } from '../cluster/member-part.ts'
import { clientAddresses, forHost } from '../cluster/membership/client-addresses.ts'
import { ListenAddresses } from '../cluster/membership/listen-addresses.ts'
import { missingServices } from '../cluster/membership/member-services.ts'
import { LeftOut } from '../cluster/raft-safety/left-out.ts'
import { makeAuthority } from '../data/authority.ts'
import type { Membership } from '../data/membership.ts'
import { peerWatchPart } from '../gateway/live/peer-watch.ts'
import { Web } from '../http/web.ts'
import { version } from '../platform/version.ts'
import { HeartbeatAlarms } from '../services/alarms/heartbeats/heartbeat-alarms.ts'
import { Intake } from '../services/alarms/intake/intake.ts'
import { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import { addressRepair } from '../services/cluster/bootstrap/address-repair.ts'
import { copiesPart } from '../services/cluster/copies/copies-part.ts'
import { MemberCluster } from '../services/cluster/membership/member-cluster.ts'
import { CoreTransport } from '../services/cluster/nodes/core-transport.ts'
import { SharedAddressService } from '../services/cluster/shared-address/shared-address.ts'
import { Files } from '../services/files/files.ts'
import { MemberFiles } from '../services/files/replication/member-files.ts'
import { LostEntries } from '../services/messaging/messages/lost-entries.ts'
import { caPart } from '../services/network/ca/ca.ts'
import { certificatesPart } from '../services/network/ca/certificates-part.ts'
import { Announced } from '../services/network/discovery/announced.ts'
import { edgesParts } from '../services/network/edges/edges-parts.ts'
import { Backups } from '../services/operations/backup/backups.ts'
import { ClusterRollout } from '../services/operations/updates/cluster-rollout.ts'
import { MachineUpdates } from '../services/operations/updates/machine-updates.ts'
import { MemberMachines } from '../services/operations/updates/member-machines.ts'
import { SiteUpdates } from '../services/operations/updates/sites/site-updates.ts'
import { coreParts } from './core-parts.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { prepareInThread } from './restore/run-restore.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** A node that shares the log with the other members of a cluster. */
export async function member(options: NodeRoleOptions, membership: Membership): Promise<NodeRole> {
  const { host, flags, listeningSockets, restart } = options
  const { folder, clock, machineClock, logger, holds, values, versionGuard, batchFailed } = host
  // Refusing to start could cost the cluster its quorum.
  const missing = missingServices(options.config.services)
  if (missing.length > 0)
    logger.warn(
      { services: missing },
      'a cluster member has no worker processes, so it also runs these services',
    )
  const config = { ...options.config, services: [...options.config.services, ...missing] }
  const listenAddresses = await ListenAddresses.resolve(config.host, membership.address)
  const cluster = new ClusterNode(
    {
      folder,
      membership,
      config,
      listenAddresses,
      version,
      versionGuard,
      clock: machineClock,
      time: clock,
      logger,
      holds,
      values,
      restart,
    },
    batchFailed,
  )
  const core = makeAuthority(host, cluster.log)
  const shared = sharedServices(core, {
    config,
    flags,
    standing: standingOf(cluster),
    httpsPort: () => web.port,
    isAlive: (id) => cluster.log.reports.alive(id),
    spread: (ids) => fileCopies.spread(ids),
  })
  const { parts, gateway, httpsPort } = shared
  const lost = new LostEntries({ ...core, readIndex: () => core.log.readIndex() })
  const files = new Files(shared)
  const fileCopies: MemberFiles = new MemberFiles(core, cluster, files)
  const backups = new Backups({ ...shared, snapshots: cluster.snapshots, restore: prepareInThread })
  const machines = new MemberMachines(core, cluster)
  const sites: SiteUpdates = new SiteUpdates({ ...shared, edges: () => edges.registry.list() })
  const updates = new MachineUpdates({ ...shared, sites, others: () => machines.ask() })
  const certificates = certificatesPart(shared)
  const renewed = () => certificates.look()
  const { edges, topology } = edgesParts({
    ...shared,
    files: files.forEdges,
    lost: null,
    bundles: sites.sender,
    renewed,
    cluster: { material: new MemberKeys(folder).forPeers, isThere: (id) => cluster.attendance.isThere(id) },
    serve: (connection, remote) => web.serve(connection, remote),
    forwardPages: (link) => pagerFeed.forwarder.open(link),
    takeDelegated: (payload, isProven) => intake.takeDelegated(payload, isProven),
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
  const hasAbsentMember = () =>
    [...core.directory.nodes.keys()].some(
      (id) => id !== folder.identity.nodeId && !cluster.attendance.isThere(id),
    )
  const intake = new Intake({ ...shared, uploads: files.nodeUploads, hasAbsentMember })
  const { submitter, faults } = intake
  const heartbeatAlarms = new HeartbeatAlarms({ ...shared, faults })
  const web: Web = new Web(shared, {
    pagerFeed,
    submitter,
    heartbeatAlarms,
    listeningSockets,
    files,
    backups,
    edges,
  })
  const pace = () => shared.overview.pace.latest
  const service = new MemberCluster({ ...shared, cluster, startedAt: clock.now(), pace, restart })
  const others = (hostHeader?: string) =>
    config.failover === 'load-balancer'
      ? []
      : forHost(
          core.directory,
          hostHeader,
          clientAddresses(core.directory, folder.identity.nodeId, (id) => cluster.log.reports.alive(id)),
        )
  const memberName = () => core.directory.nodes.get(folder.identity.nodeId)?.name
  const isReachable = (id: string) => cluster.attendance.isThere(id)
  const list = [
    ...coreParts(shared, options, {
      lost,
      files,
      backups,
      pagerFeed,
      intake,
      heartbeatAlarms,
      edges,
      fileCopies,
      isReachable,
    }),
    updates,
    sites,
    new ClusterRollout({ core, cluster, machines, updates }),
    { name: 'members', api: { cluster: service, others, memberName, failover: shared.failover } },
    new CoreTransport(shared, cluster),
    web,
    gateway,
    edges,
    topology,
    new LeftOut(core),
    peerWatchPart(shared, (id) => cluster.log.reports.alive(id)),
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
    addressRepair(config, cluster, service),
    certificates,
    caPart({ ...core, renewed }),
    copies,
    new Announced(shared, copies),
    new SharedAddressService({ ...shared, peers: cluster.links }),
  ]
  parts.use(list, config.services)
  return {
    role: new Role(core, parts),
    port: httpsPort,
    managedPort: () => web.managedPort,
    setupCode: async () => null,
  }
}
