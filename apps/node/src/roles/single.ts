import { clientAddresses } from '../cluster/membership/client-addresses.ts'
import { readEnvironment } from '../config/env.ts'
import { localLog, makeAuthority } from '../data/authority.ts'
import { singleStanding } from '../data/standing.ts'
import { holdsPart } from '../gateway/node-notices.ts'
import { Web } from '../http/web.ts'
import { appliancePaths } from '../machine/paths.ts'
import { SnapshotMaker } from '../peer/snapshot-maker.ts'
import { HeartbeatAlarms } from '../services/alarms/heartbeats/heartbeat-alarms.ts'
import { Intake } from '../services/alarms/intake/intake.ts'
import { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import { Bootstrap } from '../services/cluster/bootstrap/bootstrap.ts'
import { copiesPart } from '../services/cluster/copies/copies-part.ts'
import { SingleCluster } from '../services/cluster/membership/single-cluster.ts'
import { CoreTransport } from '../services/cluster/nodes/core-transport.ts'
import { processesPart } from '../services/cluster/processes/processes.ts'
import { dormantAddressPart } from '../services/cluster/shared-address/dormant-address.ts'
import { Files } from '../services/files/files.ts'
import { LostEntries } from '../services/messaging/messages/lost-entries.ts'
import { caPart } from '../services/network/ca/ca.ts'
import { certificatesPart } from '../services/network/ca/certificates-part.ts'
import { Announced } from '../services/network/discovery/announced.ts'
import { edgesParts } from '../services/network/edges/edges-parts.ts'
import { Backups } from '../services/operations/backup/backups.ts'
import { SetupRestore } from '../services/operations/backup/setup-restore.ts'
import { MachineUpdates } from '../services/operations/updates/machine-updates.ts'
import { SiteUpdates } from '../services/operations/updates/sites/site-updates.ts'
import { coreParts } from './core-parts.ts'
import { beginNewIdentity } from './new-identity.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { prepareInThread } from './restore/run-restore.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** A node that is alone. */
export function single(options: NodeRoleOptions): NodeRole & { role: Role } {
  const { host, config, flags, listeningSockets, restart } = options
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
  const backups = new Backups({ ...shared, snapshots, restore: prepareInThread })
  const certificates = certificatesPart(shared)
  const renewed = () => certificates.look()
  const sites: SiteUpdates = new SiteUpdates({ ...shared, edges: () => edges.registry.list() })
  const { edges, topology } = edgesParts({
    ...shared,
    lost,
    renewed,
    cluster: null,
    bundles: sites.sender,
    files: files.forEdges,
    serve: (connection, remote) => web.serve(connection, remote),
    forwardPages: (link) => pagerFeed.forwarder.open(link),
    takeDelegated: (payload, isProven) => intake.takeDelegated(payload, isProven),
  })
  const copies = copiesPart(shared, {
    renew: (by) => {
      beginNewIdentity(host, by)
      restart('this copy is becoming a separate node')
    },
    leave: null,
  })
  const pagerFeed = new PagerFeed(shared)
  const intake = new Intake({ ...shared, uploads: files.nodeUploads })
  const { submitter, faults, takeDelegated } = intake
  const processes = processesPart({ ...shared, takeDelegated }, copies)
  const heartbeatAlarms = new HeartbeatAlarms({ ...shared, faults })
  const web: Web = new Web(shared, {
    pagerFeed,
    submitter,
    heartbeatAlarms,
    listeningSockets,
    files,
    backups,
    edges,
    processes,
  })
  const cluster = new SingleCluster({ ...shared, startedAt: clock.now(), restart })
  const list = [
    ...coreParts(shared, options, {
      lost,
      files,
      backups,
      pagerFeed,
      intake,
      heartbeatAlarms,
      edges,
      fileCopies: false,
      isReachable: () => true,
    }),
    new SetupRestore({
      dataDir: folder.path,
      paths: appliancePaths(readEnvironment().machineRoot),
      setup,
      prepare: prepareInThread,
      restart,
      logger,
    }),
    { name: 'snapshots', stop: () => snapshots[Symbol.asyncDispose]() },
    new MachineUpdates({ ...shared, sites }),
    sites,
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
    dormantAddressPart(shared),
    new Bootstrap({ ...shared, cluster, restart }),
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
