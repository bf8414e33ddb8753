import { clientAddresses } from '../cluster/client-addresses.ts'
import { readEnvironment } from '../config/env.ts'
import { localLog, makeAuthority } from '../data/authority.ts'
import type { Holds } from '../data/holds.ts'
import { type Part, Parts } from '../data/part.ts'
import { singleStanding } from '../data/standing.ts'
import type { Gateway } from '../gateway/gateway.ts'
import { quorumNotice } from '../gateway/node-notices.ts'
import { appliancePaths } from '../machine/paths.ts'
import { SnapshotMaker } from '../peer/snapshot-maker.ts'
import { SetupRestore } from '../services/backup/setup-restore.ts'
import { SingleCluster } from '../services/cluster/single-cluster.ts'
import { beginNewIdentity } from './new-identity.ts'
import { nodeParts } from './node-parts.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { prepareBeside } from './restore/run-restore.ts'
import { Role } from './role.ts'
import { partsWith } from './service-parts.ts'

/** Tells clients and /readyz when this node takes no changes for now. */
const heldBack = (holds: Holds, clients: Pick<Gateway, 'broadcast'>): Part => ({
  name: 'holds',
  start: () => holds.onChange((reason) => clients.broadcast(quorumNotice(reason))),
  status: () => ({ unready: holds.reason === null ? null : { reason: holds.reason } }),
})

/** A node that is alone. */
export function single({
  host,
  config,
  listeningSockets,
  restart,
}: NodeRoleOptions): NodeRole & { role: Role } {
  const { folder, logger, clock, holds } = host
  const log = localLog(host)
  const core = makeAuthority(host, log)
  const snapshots = new SnapshotMaker({
    dataFolder: folder.path,
    logger,
    holdCheckpoints: (held) => log.holdCheckpoints(held),
    // Each backup gets a fresh copy, because an older one may lack entries.
    shareMs: 0,
  })
  const parts = new Parts()
  const { part, setup } = nodeParts({
    core,
    standing: singleStanding(holds),
    parts,
    config,
    listeningSockets,
    snapshots,
    copy: {
      renew: (by) => {
        beginNewIdentity(host, by)
        restart('this copy becomes a node of its own')
      },
      leave: null,
    },
  })
  const cluster = new SingleCluster({
    core,
    config,
    setup,
    startedAt: clock.now(),
    httpsPort: () => part.web.port,
    restart,
  })
  const restore = new SetupRestore({
    dataDir: folder.path,
    paths: appliancePaths(readEnvironment().machineRoot),
    setup,
    prepare: prepareBeside,
    restart,
    logger,
  })
  const list = [
    part.time,
    part.index,
    part.audit,
    part.disk,
    part.presence,
    part.marks,
    part.access,
    part.auth,
    part.duties,
    part.people,
    part.tokens,
    part.outgoing,
    part.grants,
    part.notices,
    part.use,
    part.channels,
    part.messages,
    part.intake,
    part.lost,
    part.files,
    part.devices,
    part.settings,
    part.overview,
    part.retention,
    part.backups,
    { name: 'restore', api: { restore }, start: () => restore.start(), stop: () => restore.stop() },
    { name: 'snapshots', stop: () => snapshots[Symbol.asyncDispose]() },
    part.updates,
    {
      name: 'cluster',
      api: { cluster, others: () => clientAddresses(core.directory, folder.identity.nodeId) },
    },
    part.web,
    part.gateway,
    part.edges,
    part.topology,
    part.processes,
    part.certificates,
    part.ca,
    part.copies,
    part.discovery,
    heldBack(holds, part.gateway),
  ]
  parts.use(partsWith(config.services, part, list))
  return {
    role: new Role(core, parts),
    port: () => part.web.port,
    setBack: () => part.lost.setBack(),
    setupCode: async () => (setup.setUp ? null : await core.setupCode.open()),
  }
}
