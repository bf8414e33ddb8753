import * as z from 'zod'
import { LinkPeers } from '../../log/link-peers.ts'
import { CoreLink, type CoreLinkOptions } from './core-link.ts'
import type { LinkStream } from './link-stream.ts'
import type { StreamAbout } from './link-streams.ts'

/** Home tells a relay under this kind where its nodes are. */
export const coreKind = 'home'

export const coreNodesSchema = z.object({
  nodes: z
    .array(
      z.object({
        id: z.string().max(64),
        name: z.string().max(64),
        /** Null: a single node that was never asked. */
        address: z.string().max(300).nullable(),
        httpsPort: z.int().nullable(),
      }),
    )
    .max(64),
  /** PEM of the authorities that their certificates are of. */
  authorities: z.string().max(100_000),
})
export type CoreNodes = z.output<typeof coreNodesSchema>

export interface RelayLinkOptions
  extends Pick<
    CoreLinkOptions,
    'edgeId' | 'key' | 'version' | 'versionGuard' | 'urls' | 'authorities' | 'clock' | 'logger'
  > {
  onNodes: (nodes: CoreNodes) => void
}

/** A relay's link to the core. It has nothing of the state, and asks for nothing of it. */
export class RelayLink {
  readonly name = 'line'
  readonly peers = new LinkPeers((kind, payload) => {
    if (this.#isLive) this.#line.sendQueue.tell({ t: 'tell', kind, payload })
  })
  readonly #line: CoreLink
  #isLive = false
  #outages = 0
  #refused: string | null = null

  constructor({ onNodes, ...options }: RelayLinkOptions) {
    this.peers.on(coreKind, (payload) => {
      const nodes = coreNodesSchema.safeParse(payload).data
      if (nodes !== undefined) onNodes(nodes)
    })
    this.#line = new CoreLink({
      ...options,
      place: async () => ({ index: 0, version: '', branch: '', heads: [] }),
      onState: () => {
        this.#isLive = true
        this.#line.isGood()
        this.#refused = null
        options.logger.info({ home: this.#line.url }, 'this relay is connected to the core')
        this.peers.opened()
      },
      onTold: ({ kind, payload }) => this.peers.heard(kind, payload),
      onCut: () => {
        this.#isLive = false
        this.#outages += 1
      },
      onRefused: (reason) => {
        if (this.#refused === null) options.logger.error(`the core rejected this relay: ${reason}`)
        this.#refused = reason
      },
    })
  }

  get state(): { isLive: boolean; url: string; waiting: number } {
    return { isLive: this.#isLive, url: this.#line.url, waiting: 0 }
  }

  /** Null while the link is down. */
  stream(about: StreamAbout): LinkStream | null {
    return this.#isLive ? this.#line.stream(about) : null
  }

  /** Returns a function that sends on the current link only: the next one may lead to another core node. */
  replier(): (kind: string, payload: unknown) => void {
    const outages = this.#outages
    return (kind, payload) => {
      if (outages === this.#outages) this.peers.send(kind, payload)
    }
  }

  start(): void {
    this.#line.start()
  }

  stop(): void {
    this.#line.stop()
  }
}
