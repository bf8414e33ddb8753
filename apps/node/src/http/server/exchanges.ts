import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Clock } from '../../platform/clock.ts'
import { httpBounds } from '../limits/bounds.ts'

interface Exchange {
  response: ServerResponse
  socket: Socket
  /** Who asked: a person's id or an address. */
  holder: string
  /** Bytes handed to the socket when it was last looked at, and since when nothing was added to them. */
  written: number
  stoodSince: number | null
}

/** Requests that are being answered, so that answers which nobody takes are known and end. */
export class Exchanges {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #byHolder = new Map<string, Set<Exchange>>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  /** Notes that `response` is for this holder; `closed` is told how many bytes it had when it is over. */
  add(response: ServerResponse, holder: string, closed?: (bytes: number) => void): void {
    const { socket } = response
    if (socket === null || response.closed) return
    const exchange: Exchange = { response, socket, holder, written: socket.bytesWritten, stoodSince: null }
    const before = socket.bytesWritten
    const own = this.#byHolder.get(holder)
    if (own) own.add(exchange)
    else this.#byHolder.set(holder, new Set([exchange]))
    response.once('close', () => {
      this.#forget(exchange)
      closed?.((socket.bytesWritten ?? before) - before)
    })
  }

  /** Bytes of answers that this holder has not taken. */
  unreadBytes(holder: string): number {
    let bytes = 0
    for (const { response } of this.#byHolder.get(holder) ?? []) bytes += response.writableLength
    return bytes
  }

  /**
   * Cuts those who do not take their answer. A socket does not tell how much of one write has left, so that time is given
   * by what waits in it.
   */
  sweep(): void {
    const now = this.#clock.monotonic()
    for (const exchange of [...this.#byHolder.values()].flatMap((all) => [...all])) {
      const { response, socket } = exchange
      const waiting = response.writableLength
      if (waiting === 0 || socket.bytesWritten !== exchange.written) {
        exchange.written = socket.bytesWritten
        exchange.stoodSince = waiting === 0 ? null : now
        continue
      }
      exchange.stoodSince ??= now
      const allowedMs = httpBounds.answerMs + (waiting / httpBounds.answerBytesPerSecond) * 1000
      if (now - exchange.stoodSince > allowedMs) socket.destroy()
    }
  }

  #forget(exchange: Exchange): void {
    const own = this.#byHolder.get(exchange.holder)
    own?.delete(exchange)
    if (own?.size === 0) this.#byHolder.delete(exchange.holder)
  }
}
