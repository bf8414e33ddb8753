import type { LineSettings } from '@holdfast/api/contract/edges'
import { closeCodes } from '@holdfast/api/contract/frames'
import type { WebSocket } from 'ws'
import * as z from 'zod'
import { type BundleSource, LinkStreams } from '../../../../edge/link/link-streams.ts'
import type { LinkUsage } from '../../../../edge/link/link-usage.ts'
import { PacedLink } from '../../../../edge/link/paced-link.ts'
import type { CoreFrame } from '../../../../edge/link/protocol.ts'
import { type CoreNodes, coreKind } from '../../../../edge/link/relay-link.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { linkBoundary } from '../../../../platform/error-boundary.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { parseJson } from '../../../../platform/parse-json.ts'
import type { Directory } from '../../../../state/directory.ts'
import { callKind } from '../../../cluster/nodes/call-protocol.ts'
import type { EdgeCalls } from '../../../cluster/nodes/edge-calls.ts'
import { topologyKind } from '../../topology/reports.ts'
import type { Topology } from '../../topology/topology.ts'
import type { AuthenticatedLink } from './link-handshake.ts'
import { watchLink } from './link-watch.ts'

/** All that a relay says. */
const toldSchema = z.object({
  t: z.literal('tell'),
  kind: z.enum([topologyKind, callKind]),
  payload: z.unknown(),
})

export interface RelayLinksOptions {
  directory: Directory
  topology: Pick<Topology, 'follow' | 'unfollow' | 'heard'>
  edgeCalls: Pick<EdgeCalls, 'attach' | 'heard'>
  bundles: BundleSource
  clock: Clock
  logger: Logger
  /** PEM of the authorities that certificates of nodes are of. */
  authorities: () => string
}

interface RelayConnection extends Pick<AuthenticatedLink, 'edge' | 'socket' | 'wire'> {
  usage: LinkUsage
  settings: () => LineSettings
}

/** Home's ends of the lines of relays. They hear where the nodes are, and nothing else of the state. */
export class RelayLinks {
  readonly #o: RelayLinksOptions
  readonly #sockets = new Map<string, WebSocket>()

  constructor(options: RelayLinksOptions) {
    this.#o = options
  }

  has(id: string): boolean {
    return this.#sockets.has(id)
  }

  open(link: RelayConnection, onCut: () => void): void {
    const { topology, edgeCalls, clock } = this.#o
    const { edge, socket } = link
    const { id } = edge
    this.#sockets.get(id)?.terminate()
    this.#sockets.set(id, socket)
    const streams = this.#bundleStreams(link)
    const boundary = linkBoundary(this.#o.logger, socket, { transport: 'relay link', edge: edge.name })
    socket.on(
      'message',
      boundary.guard((data, isBinary) => {
        if (isBinary) {
          if (!streams.receive(data as Buffer)) socket.terminate()
          return
        }
        const frame = toldSchema.safeParse(parseJson(String(data))).data
        if (frame === undefined) socket.terminate()
        else if (frame.kind === callKind) edgeCalls.heard(id, frame.payload)
        else topology.heard(id, frame.payload)
      }),
    )
    socket.once('close', () => {
      if (this.#sockets.get(id) !== socket) return
      this.#sockets.delete(id)
      topology.unfollow(id)
      onCut()
    })
    topology.follow(id, {
      tell: (payload) => say(socket, { t: 'tell', kind: topologyKind, payload }),
      delayMs: watchLink(socket, clock),
      lacks: () => 0,
    })
    say(socket, { t: 'state', at: clock.now(), live: true })
    this.#tell(socket)
    const tell = (kind: string, payload: unknown) => say(socket, { t: 'tell', kind, payload })
    edgeCalls.attach(id, { socket, line: { tell } })
  }

  /** They are paced as on an edge link, so that a bundle does not fill the network queue in front of the relay's clients. */
  #bundleStreams({ edge, ...link }: RelayConnection): LinkStreams {
    const { bundles, clock } = this.#o
    const streams = new LinkStreams({
      wake: () => paced.wake(),
      opened: (stream, { bundle }) =>
        bundle ? bundles.serve(stream, bundle, { edgeId: edge.id, usage: link.usage }) : stream.destroy(),
    })
    const paced: PacedLink = new PacedLink({ ...link, sources: [streams], clock })
    link.socket.once('close', () => streams.cut())
    return streams
  }

  /** Another address, another node, or another authority. */
  changed(): void {
    for (const socket of this.#sockets.values()) this.#tell(socket)
  }

  /** Those that were removed are told so. */
  look(): void {
    for (const [id, socket] of this.#sockets)
      if (!this.#o.directory.edges.has(id)) socket.close(closeCodes.revoked, 'this relay was removed')
  }

  stop(): void {
    for (const socket of this.#sockets.values()) socket.close(closeCodes.shuttingDown)
  }

  #tell(socket: WebSocket): void {
    const { directory, authorities } = this.#o
    const nodes = [...directory.nodes.values()].map(({ id, name, address, httpsPort }) => ({
      id,
      name,
      address,
      httpsPort,
    }))
    const payload: CoreNodes = { nodes, authorities: authorities() }
    say(socket, { t: 'tell', kind: coreKind, payload })
  }
}

const say = (socket: WebSocket, frame: CoreFrame): void => socket.send(JSON.stringify(frame), () => {})
