/** A WebSocket peer answers a ping only after it has read every earlier frame (RFC 6455, section 5.5.2). */
import type { WebSocket } from 'ws'

/** Unanswered pings of 1 socket. With 4 ticks a second, a healthy peer stays far below `guardSocket`'s limit on pongs. */
const maxPending = 16

export class Pongs {
  readonly #socket: WebSocket
  /** By the payload of their ping, oldest first. */
  readonly #pending = new Map<string, () => void>()
  #count = 0

  constructor(socket: WebSocket) {
    this.#socket = socket
    socket.on('pong', (data) => this.#answered(String(data)))
  }

  /** Calls back once the peer has read everything that was sent so far. @returns false if too many pings are unanswered */
  confirm(onConfirmed: () => void): boolean {
    if (this.#socket.readyState !== this.#socket.OPEN) return true
    if (this.#pending.size === maxPending) return false
    const payload = String(++this.#count)
    this.#pending.set(payload, onConfirmed)
    this.#socket.ping(payload)
    return true
  }

  /** A peer may answer only the latest of several pings. */
  #answered(payload: string): void {
    if (!this.#pending.has(payload)) return
    for (const [each, onConfirmed] of this.#pending) {
      this.#pending.delete(each)
      onConfirmed()
      if (each === payload) return
    }
  }
}
