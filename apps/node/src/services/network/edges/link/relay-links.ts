import { closeCodes } from '@holdfast/api/contract/frames'
import type { WebSocket } from 'ws'
import * as z from 'zod'
import type { CoreFrame } from '../../../../edge/link/protocol.ts'
import { type HomeNodes, homeKind } from '../../../../edge/link/relay-link.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { parseJson } from '../../../../platform/parse-json.ts'
import type { Directory } from '../../../../state/directory.ts'
import { topologyKind } from '../../topology/reports.ts'
import type { Topology } from '../../topology/topology.ts'
import { watchLink } from './link-watch.ts'

/** All that a relay says. */
const toldSchema = z.object({ t: z.literal('tell'), kind: z.literal(topologyKind), payload: z.unknown() })

export interface RelayLinksOptions {
  directory: Directory
  topology: Pick<Topology, 'follow' | 'unfollow' | 'heard'>
  clock: Clock
  /** PEM of the authorities that certificates of nodes are of. */
  authorities: () => string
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

  open(id: string, socket: WebSocket, onCut: () => void): void {
    const { topology, clock } = this.#o
    this.#sockets.get(id)?.terminate()
    this.#sockets.set(id, socket)
    socket.on('message', (data) => {
      const frame = toldSchema.safeParse(parseJson(String(data)))
      if (frame.success) topology.heard(id, frame.data.payload)
      else socket.terminate()
    })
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
    const payload: HomeNodes = { nodes, authorities: authorities() }
    say(socket, { t: 'tell', kind: homeKind, payload })
  }
}

const say = (socket: WebSocket, frame: CoreFrame): void => socket.send(JSON.stringify(frame), () => {})
