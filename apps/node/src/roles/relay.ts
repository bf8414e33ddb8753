import { type HomePlace, keepHomePlace } from '../data/home-place.ts'
import { Parts } from '../data/part.ts'
import { PassThrough } from '../http/pass-through.ts'
import { ReadyNodes } from '../http/ready-nodes.ts'
import { type HomeNodes, RelayLine } from '../log/follow/relay-line.ts'
import { httpsUrl } from '../platform/addresses.ts'
import { version } from '../platform/version.ts'
import { EdgeWays } from '../services/topology/edge-ways.ts'
import { fingerprint } from '../trust/certificates.ts'
import { loadEdgeKey, loadProver } from '../trust/edge-key.ts'
import { trustPaths } from '../trust/files.ts'
import { writePrivately } from '../trust/private-files.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'

/** Hands on connections to the nodes at home, for clients that cannot reach these. It has nothing of the state. */
export async function relay(
  { host, config, listeningSockets }: NodeRoleOptions,
  { relay: known, ...home }: HomePlace & { relay: HomeNodes },
): Promise<NodeRole> {
  const { folder, logger, clock, values } = host
  let nodes = known
  const members = () =>
    nodes.nodes.flatMap(({ address, httpsPort }) =>
      address === null || httpsPort === null ? [] : [httpsUrl(address, httpsPort)],
    )
  const urls = () => [...new Set([...members(), ...home.urls])]
  const authorities = () => nodes.authorities
  // Programs on this machine check by them who answers at its port.
  const keepAuthorities = () =>
    writePrivately(trustPaths(folder.path).home, nodes.authorities).catch((error: Error) =>
      logger.warn(error.message),
    )
  await keepAuthorities()
  const line = new RelayLine({
    clock,
    logger,
    version,
    urls,
    authorities,
    edgeId: home.edgeId,
    key: await loadEdgeKey(folder.path),
    onNodes: (told) => {
      const hasNewAuthority = told.authorities !== nodes.authorities
      nodes = told
      if (hasNewAuthority) void keepAuthorities()
      keepHomePlace(values, { ...home, relay: told })
      ways.committed.node()
    },
  })
  const ready = new ReadyNodes({
    // The one that the line leads to has just proved to be there.
    urls: () => [...new Set([...(line.state.isLive ? [line.state.url] : []), ...urls()])],
    authorities,
  })
  const pass = new PassThrough({ config, listeningSockets, nodes: ready, prove: loadProver(folder.path) })
  const ways = new EdgeWays({
    line,
    clock,
    authorities,
    kind: 'relay',
    edgeId: home.edgeId,
    members: () => nodes.nodes,
  })
  const parts = new Parts()
  parts.use([{ name: 'line', start: () => line.start(), stop: () => line.stop() }, ways, ready, pass])
  return {
    role: {
      core: { folder },
      start: () => parts.start(),
      stop: async () => {
        await parts.stop()
        folder.close()
      },
    },
    port: () => pass.port,
    setupCode: async () => null,
    caFingerprint: fingerprint(nodes.authorities).colons,
  }
}
