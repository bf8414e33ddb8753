import type { PresencePeers } from '../../../devices/presence/presence-peers.ts'

type Listener = Parameters<PresencePeers['on']>[1]

/** The other nodes and the edge nodes as one, for signs that nobody waits for: each hears what any of them says. */
export class TypingPeers implements Pick<PresencePeers, 'send' | 'on'> {
  /** How each edge node is told, by its id. */
  readonly edges = new Map<string, (kind: string, payload: unknown) => void>()
  readonly #peers: Pick<PresencePeers, 'send' | 'on'> | null
  readonly #listeners = new Map<string, Listener>()

  constructor(peers: Pick<PresencePeers, 'send' | 'on'> | null) {
    this.#peers = peers
  }

  send(kind: string, payload: unknown): void {
    this.#peers?.send(kind, payload)
    this.#tellEdges(kind, payload)
  }

  on(kind: string, listener: Listener): void {
    this.#listeners.set(kind, listener)
    this.#peers?.on(kind, (payload, from) => {
      listener(payload, from)
      this.#tellEdges(kind, payload)
    })
  }

  /** An edge node says something. */
  heard(edgeId: string, kind: string, payload: unknown): void {
    this.#listeners.get(kind)?.(payload, edgeId)
    this.#peers?.send(kind, payload)
    this.#tellEdges(kind, payload, edgeId)
  }

  #tellEdges(kind: string, payload: unknown, except?: string): void {
    for (const [edgeId, tell] of this.edges) if (edgeId !== except) tell(kind, payload)
  }
}
