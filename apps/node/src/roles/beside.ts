import type { WebSocket } from 'ws'
import { makeAuthority } from '../data/authority.ts'
import { copyHold } from '../data/holds.ts'
import { Parts } from '../data/part.ts'
import { besideStanding } from '../data/standing.ts'
import { BesideLog } from '../log/beside/beside-log.ts'
import { requestSocket } from '../log/beside/protocol.ts'
import { SnapshotMaker } from '../peer/snapshot-maker.ts'
import { loadTeller } from '../services/overview/loads.ts'
import { nodeParts } from './node-parts.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'
import { partsFor } from './service-parts.ts'

/** Some services of a node, beside the process that owns its log. @param link to that process */
export function beside({ host, config, restart }: NodeRoleOptions, link: WebSocket): NodeRole {
  const { folder, logger, clock, alerts } = host
  const { services } = config
  const log = new BesideLog(link, {
    clock,
    onGone: () => restart('the process that owns the log ended, or asks for it'),
  })
  log.tellAlerts(alerts)
  const core = makeAuthority(host, log)
  const parts = new Parts()
  const { part } = nodeParts({
    core,
    parts,
    config,
    standing: besideStanding(log),
    listeningSockets: [],
    socketPath: requestSocket(folder.path, services),
    snapshots: new SnapshotMaker({ dataFolder: folder.path, logger, holdCheckpoints: () => {} }),
    copy: { renew: () => {}, leave: null },
    onCopy: (address, port) => log.suspect(address, port),
  })
  if (host.holds.has(copyHold)) void part.discovery.silence(true)
  const list = [
    ...(services.includes('messaging') ? [part.index, part.disk, part.marks] : []),
    part.access,
    part.use,
    part.presence,
    // It announces a port, which has to be open by then.
    ...partsFor(services, part).filter((each) => each !== part.discovery),
    part.web,
    part.gateway,
    loadTeller(log.peers, () => ({ ...part.gateway.status(), messages: core.metrics.messages })),
    ...(services.includes('discovery') ? [part.discovery] : []),
    { name: 'requests', start: () => log.ready() },
  ]
  parts.use([...new Set(list)])
  return { role: new Role(core, parts), port: () => part.web.port, setupCode: async () => null }
}
