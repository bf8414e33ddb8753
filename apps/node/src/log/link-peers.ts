type Listener = (payload: unknown, fromNodeId: string) => void

/** Under this name an edge node knows everybody who is connected elsewhere. */
const coreId = 'home'

/** At an edge node: home, as the one other node with which it shares who is there and who types. */
export class LinkPeers {
  readonly #say: (kind: string, payload: unknown) => void
  readonly #listeners = new Map<string, Listener>()
  readonly #stale = new Set<(nodeId: string) => void>()
  readonly #gone = new Set<(nodeId: string) => void>()

  constructor(say: (kind: string, payload: unknown) => void) {
    this.#say = say
  }

  send(kind: string, payload: unknown): void {
    this.#say(kind, payload)
  }

  sendTo(_nodeId: string, kind: string, payload: unknown): void {
    this.#say(kind, payload)
  }

  on(kind: string, listener: Listener): void {
    this.#listeners.set(kind, listener)
  }

  onStale(listener: (nodeId: string) => void): void {
    this.#stale.add(listener)
  }

  onGone(listener: (nodeId: string) => void): void {
    this.#gone.add(listener)
  }

  heard(kind: string, payload: unknown): void {
    this.#listeners.get(kind)?.(payload, coreId)
  }

  opened(): void {
    for (const listener of this.#stale) listener(coreId)
  }

  cut(): void {
    for (const listener of this.#gone) listener(coreId)
  }
}
