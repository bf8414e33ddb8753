import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { unmapped } from '../../../platform/address-scope.ts'

const acceptedChannel = 'net.server.socket'
/** Requests in progress usually end within a pause of this length. A busy node never pauses, so the wait is limited. */
const quiet = { ms: 200, tries: 5 } as const

/**
 * The TCP connections that clients have opened to the shared address, at every port. A client that only reads, such as a
 * pager, would not notice that the address has moved, and a syslog sender would lose its next line.
 */
export class SharedConnections {
  readonly #address: () => string | null
  readonly #sockets = new Set<Socket>()
  readonly #forget: (this: Socket) => void
  readonly #onAccepted = (message: unknown): void => this.#add((message as { socket: Socket }).socket)

  constructor(address: () => string | null) {
    this.#address = address
    const sockets = this.#sockets
    // A closure per socket would cost memory 10,000 times.
    this.#forget = function (this: Socket) {
      sockets.delete(this)
    }
  }

  start(): void {
    subscribe(acceptedChannel, this.#onAccepted)
  }

  stop(): void {
    unsubscribe(acceptedChannel, this.#onAccepted)
  }

  /** Resolves at the next quiet moment. */
  async untilQuiet(): Promise<void> {
    for (let tries = 0, before = -1; tries < quiet.tries && before !== this.#traffic(); tries++) {
      before = this.#traffic()
      await sleep(quiet.ms)
    }
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  #traffic(): number {
    let sum = this.#sockets.size
    for (const { bytesRead } of this.#sockets) sum += bytesRead
    return sum
  }

  #add(socket: Socket): void {
    const address = this.#address()
    if (address === null || unmapped(socket.localAddress ?? '') !== address) return
    this.#sockets.add(socket)
    socket.once('close', this.#forget)
  }
}
