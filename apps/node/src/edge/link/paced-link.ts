import { type LineClass, type LineSettings, lineClasses } from '@holdfast/api/contract/edges'
import type { Clock } from '../../platform/clock.ts'
import type { LinkUsage } from './link-usage.ts'
import { LinkWindow } from './link-window.ts'

/** How often it is looked whether a class that had used up its hour may send again. */
const heldBackMs = 5_000
/** Asks the other end whether everything before has come: every WebSocket answers a ping with the same words. */
const arrived = '?'

/** What a line needs of its socket: a WebSocket, or a file that somebody carries. */
export interface LineSocket {
  send(data: string | Uint8Array, options: { compress: boolean }, sent: () => void): void
  ping(data: string): void
  on(event: 'pong', heard: (data: Buffer) => void): unknown
  once(event: 'close', closed: () => void): unknown
}

/** Has something to say, and is asked for it when it can leave. */
export interface LinkSource {
  /** The next frame of a class, of about `room` bytes at most; null: there is none. */
  next(kind: LineClass, room: number): string | Uint8Array | null
}

export interface PacedLinkOptions {
  socket: LineSocket
  /** Counts what was written into the connection. */
  wire: { readonly bytesWritten: number }
  /** In the order in which they are asked for the same class. */
  sources: readonly LinkSource[]
  usage: LinkUsage
  settings: () => LineSettings
  clock: Pick<Clock, 'monotonic'>
}

/**
 * Sends what one end of the line has to say, the most urgent first. Frames are made when they can leave, and only as much is under
 * way as the line carries in a moment.
 */
export class PacedLink {
  readonly #o: PacedLinkOptions
  readonly #window: LinkWindow
  #isSending = false
  #isDue = false
  #isOpen = true
  #later: NodeJS.Timeout | null = null

  constructor(options: PacedLinkOptions) {
    this.#o = options
    const { socket, clock, settings } = options
    this.#window = new LinkWindow(clock, () => settings().kbits)
    socket.on('pong', (data) => {
      // Other pings are heartbeats or measure the round trip.
      if (String(data) !== arrived) return
      this.#window.answered()
      this.wake()
    })
    socket.once('close', () => {
      this.#isOpen = false
      if (this.#later) clearTimeout(this.#later)
    })
  }

  /** There may be something to say. */
  wake(): void {
    if (this.#isDue) return
    this.#isDue = true
    setImmediate(() => {
      this.#isDue = false
      this.#send()
    })
  }

  #send(): void {
    const { socket, wire, usage, sources } = this.#o
    if (this.#isSending || !this.#isOpen) return
    const before = wire.bytesWritten
    const rooms = { urgent: this.#window.urgentRoom(before), others: this.#window.room(before) }
    for (const kind of lineClasses) {
      const room = kind === 'urgent' ? rooms.urgent : rooms.others
      if (room === 0) {
        // The answer wakes this end.
        this.#ask(before)
        continue
      }
      if (usage.isUsedUp(kind)) {
        this.#later ??= setTimeout(() => this.#lookAgain(), heldBackMs)
        // Who has text knows better what of it can wait.
        if (kind !== 'text') continue
      }
      for (const source of sources) {
        const data = source.next(kind, room)
        if (data === null) continue
        this.#isSending = true
        // Requests of people have tokens in them: who sees how well these compress beside words of their own can guess them (CRIME).
        const compress = typeof data === 'string'
        socket.send(data, { compress }, () => this.#sent(kind, before))
        return
      }
    }
  }

  #sent(kind: LineClass, before: number): void {
    const { wire, usage } = this.#o
    this.#isSending = false
    if (!this.#isOpen) return
    const written = wire.bytesWritten
    usage.spend(kind, written - before)
    this.#ask(written)
    this.wake()
  }

  #ask(written: number): void {
    if (!this.#window.isDue(written)) return
    this.#window.asked(written)
    this.#o.socket.ping(arrived)
  }

  #lookAgain(): void {
    this.#later = null
    this.wake()
  }
}
