import type { ClientFrame } from '../contract/frames.ts'
import { clientBounds } from './bounds.ts'

type MarkFrame = Extract<ClientFrame, { t: 'mark' }>
interface HighWater {
  delivered: number
  read: number
}

export interface ReceiptsOptions {
  /** Whether the connection takes frames now. */
  isOpen: () => boolean
  write: (frame: MarkFrame) => void
}

/**
 * Delivered and read marks as high-water numbers: only the newest of each channel is sent, a moment later together with others, and after
 * a reconnect only what the node does not have yet.
 */
export class Receipts {
  readonly #own = new Map<string, HighWater>()
  readonly #sent = new Map<string, HighWater>()
  readonly #dirty = new Set<string>()

  readonly #o: ReceiptsOptions
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(options: ReceiptsOptions) {
    this.#o = options
  }

  note(channel: string, receipts: { delivered?: number; read?: number }): void {
    const own = this.#own.get(channel) ?? { delivered: 0, read: 0 }
    const read = Math.max(own.read, receipts.read ?? 0)
    // What was read was delivered.
    const delivered = Math.max(own.delivered, receipts.delivered ?? 0, read)
    this.#own.set(channel, { delivered, read })
    const sent = this.#sent.get(channel)
    if (sent && sent.delivered >= delivered && sent.read >= read) return
    this.#dirty.add(channel)
    this.#timer ??= setTimeout(() => this.flush(), clientBounds.marksMs)
  }

  /** The node's record of this person's marks, as `ready` names it. What is ahead of it here is sent again. */
  reconcile(channels: readonly { id: string; delivered: number; read: number }[]): void {
    this.#dirty.clear()
    this.#sent.clear()
    for (const { id, delivered, read } of channels) {
      this.#sent.set(id, { delivered, read })
      const own = this.#own.get(id)
      if (own && (own.delivered > delivered || own.read > read)) this.#dirty.add(id)
    }
  }

  /** On a new timeline, the entries after `shared` are unread. */
  goBack(shared: ReadonlyMap<string, number>): void {
    for (const [channel, { delivered, read }] of this.#own) {
      const most = shared.get(channel) ?? 0
      this.#own.set(channel, { delivered: Math.min(delivered, most), read: Math.min(read, most) })
    }
  }

  forget(channel: string): void {
    this.#own.delete(channel)
    this.#sent.delete(channel)
    this.#dirty.delete(channel)
  }

  /** Sends what there is, if that is possible now. */
  flush(): void {
    this.stop()
    if (!this.#o.isOpen()) return
    for (const channel of this.#dirty) {
      const own = this.#own.get(channel)
      if (!own) continue
      const sent = this.#sent.get(channel) ?? { delivered: 0, read: 0 }
      const frame: MarkFrame = { t: 'mark', channel }
      if (own.delivered > sent.delivered) frame.delivered = own.delivered
      if (own.read > sent.read) frame.read = own.read
      this.#sent.set(channel, {
        delivered: Math.max(own.delivered, sent.delivered),
        read: Math.max(own.read, sent.read),
      })
      this.#o.write(frame)
    }
    this.#dirty.clear()
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }
}
