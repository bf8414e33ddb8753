import { clientAddresses } from '../cluster/client-addresses.ts'
import { EdgeTrust } from '../cluster/edge-trust.ts'
import { makeAuthority } from '../data/authority.ts'
import type { HomePlace } from '../data/home-place.ts'
import { type Part, Parts } from '../data/part.ts'
import { edgeStanding, gatewayStanding } from '../data/standing.ts'
import { quorumNotice } from '../gateway/node-notices.ts'
import { HomeRequests } from '../http/home-requests.ts'
import { edgeCourier } from '../log/follow/edge-courier.ts'
import { FollowLog } from '../log/follow/follow-log.ts'
import { SnapshotMaker } from '../peer/snapshot-maker.ts'
import { version } from '../platform/version.ts'
import { loadTeller } from '../services/overview/loads.ts'
import { edgeClock } from '../services/time/edge-clock.ts'
import { EdgeWays } from '../services/topology/edge-ways.ts'
import { caChangeOf } from '../state/ca-change.ts'
import { loadEdgeKey } from '../trust/edge-key.ts'
import { hashToken } from '../trust/tokens.ts'
import { nodeParts } from './node-parts.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'
import { partsWith } from './service-parts.ts'

/** A node that follows the facility's others without a vote, for a site or network of its own. */
export async function edge(
  { host, config, listeningSockets, restart }: NodeRoleOptions,
  home: HomePlace,
): Promise<NodeRole> {
  const { folder, logger, clock } = host
  /** While the CA is replaced, home may have a certificate of either. */
  const authorities = () => {
    const next = caChangeOf(core.directory)?.certificate
    return folder.trust.authority.certificate + (next ?? '')
  }
  /** It keeps nothing: clients come in at several of them, and each may go at any moment. */
  const isGateway = config.gatewayCodeFile !== null
  /** Why nothing can be stored here, as clients were told last; null: it can. */
  let told: string | null | undefined
  const members = () => clientAddresses(core.directory).map(({ url }) => url)
  const log = new FollowLog({
    clock,
    logger,
    version,
    authorities,
    edgeId: home.edgeId,
    key: await loadEdgeKey(folder.path),
    databaseFile: folder.clusterFile,
    outboxFile: folder.outboxFile,
    keepsEntries: !isGateway,
    onFailure: host.batchFailed,
    urls: () => [...new Set([...members(), ...home.urls])],
    onLine: () => {
      const reason = standing.readOnly()
      if (reason !== told) part.gateway.broadcast(quorumNotice(reason))
      told = reason
      part.gateway.lineChanged()
    },
  })
  const core = makeAuthority(host, log)
  const requests = new HomeRequests({
    connect: (about) => log.stream(about),
    isOpen: () => log.state.isLive,
    whenSilent: (onSilence) => log.whenSilent(onSilence),
    onSignIn: async ({ personId, password, token }) => {
      if (isGateway) return
      // The line may be cut before the session is first used.
      if (token !== undefined) await log.find(hashToken(token))
      if (core.directory.people.get(personId)?.role !== 'member') return
      void core.passwords
        .hash(password, personId)
        .then((hash) => log.keepPassword({ personId, hash }), ignore)
    },
  })
  const standing = isGateway ? gatewayStanding(log, clock) : edgeStanding(log)
  const parts = new Parts()
  const { part } = nodeParts({
    core,
    parts,
    config,
    listeningSockets,
    standing,
    snapshots: new SnapshotMaker({
      dataFolder: folder.path,
      logger,
      holdCheckpoints: () => log.holdCheckpoints(),
    }),
    copy: { renew: () => restart('this copy becomes a node of its own'), leave: null },
    home: {
      requests,
      trust: new EdgeTrust(core, log, home),
      courier: edgeCourier({ dataDir: folder.path, edgeId: home.edgeId, log }),
      isGateway,
    },
  })
  const list = [
    edgeClock(host),
    part.index,
    part.disk,
    part.presence,
    part.marks,
    part.access,
    part.auth,
    part.people,
    part.channels,
    part.messages,
    part.devices,
    part.overview,
    part.web,
    part.gateway,
    part.certificates,
    part.discovery,
    new EdgeWays({
      clock,
      authorities,
      kind: 'edge',
      edgeId: home.edgeId,
      line: log,
      members: () => [...core.directory.nodes.values()],
    }),
    line(standing.readOnly),
    { name: 'trial', status: () => part.updates.status() },
    // Home counts the messages itself.
    ...(isGateway ? [loadTeller(log.peers, () => ({ ...part.gateway.status(), messages: 0 }))] : []),
  ]
  parts.use(partsWith(config.services, part, list))
  return { role: new Role(core, parts), port: () => part.web.port, setupCode: async () => null }
}

/** Says whether anything can be stored here. */
function line(readOnly: () => string | null): Part {
  return {
    name: 'line',
    status: () => {
      const reason = readOnly()
      return { unready: reason === null ? null : { reason } }
    },
  }
}

/** Then they sign in here when the line is back. */
function ignore(): void {}
