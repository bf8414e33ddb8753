/** The open streams of pagers: their limits, keepalive events and end. */
import type { Origin } from '@holdfast/api/contract/calls'
import type { Since } from '../../services/alarms/pagers/feed/catch-up.ts'
import type { PagerFeed } from '../../services/alarms/pagers/feed/pager-feed.ts'
import type { Pager } from '../../services/alarms/pagers/pager-registry.ts'
import type { Confirmer } from '../../services/alarms/runtime/routing/deliveries.ts'
import type { HttpDependencies } from '../dependencies.ts'

const streamLimits = {
  /** A further stream replaces the oldest, which is usually one that the phone lost when it left the network. */
  perPager: 4,
  /** A stream with more unsent bytes is cut. The phone then resumes from its cursor. */
  bufferedBytes: 256 * 1024,
  /** The app gives up after 77 s of silence. */
  keepaliveMs: 45_000,
  sweepMs: 1000,
} as const

/** A chunked HTTP response or a WebSocket. */
export interface Transport extends Confirmer {
  send(events: readonly string[]): void
  bufferedBytes(): number
  /** Ends it so that the app reconnects as soon as possible. */
  end(): void
  /** Cuts it, upon which the app waits before it reconnects. */
  destroy(): void
  onClose(listener: () => void): void
}

export interface StreamRequest {
  pager: Pager
  origin: string
  client: Origin
  since: Since
}

interface Stream {
  close(how: 'end' | 'destroy'): void
  keepalive(): void
  /** Monotonic, like `sentAt`. */
  openedAt: number
  sentAt: number
}

export class PagerStreams {
  readonly #feed: PagerFeed
  readonly #o: Pick<HttpDependencies, 'clock' | 'closed' | 'logger'>
  readonly #byDevice = new Map<string, Set<Stream>>()
  /** A time slice first builds its events, then writes once per stream. Alternating the 2 steps costs more CPU time. */
  readonly #writes: (() => void)[] = []
  readonly #writeAll = () => {
    for (const write of this.#writes.splice(0)) write()
  }
  #timer: NodeJS.Timeout | null = null

  constructor(feed: PagerFeed, options: Pick<HttpDependencies, 'clock' | 'closed' | 'logger'>) {
    this.#feed = feed
    this.#o = options
  }

  open({ pager, origin, client, since }: StreamRequest, transport: Transport): void {
    const own = this.#byDevice.get(pager.deviceId) ?? new Set<Stream>()
    let unsent: string[] | null = null
    const write = () => {
      if (unsent === null) return
      if (transport.bufferedBytes() > streamLimits.bufferedBytes) transport.destroy()
      else transport.send(unsent)
      unsent = null
    }
    const send = (event: string) => {
      if (unsent !== null) return void unsent.push(event)
      unsent = [event]
      if (this.#writes.push(write) === 1) queueMicrotask(this.#writeAll)
    }
    const connection: Confirmer = {
      confirm: (onConfirmed) => !own.has(stream) || (unsent === null && transport.confirm(onConfirmed)),
    }
    const subscription = this.#feed.subscribe({ pager, origin, send, connection }, since)
    const stream: Stream = {
      openedAt: this.#o.clock.monotonic(),
      sentAt: this.#o.clock.monotonic(),
      keepalive: subscription.keepalive,
      close: (how) => {
        if (!own.delete(stream)) return
        if (own.size === 0) this.#byDevice.delete(pager.deviceId)
        subscription.close()
        release()
        unsent = null
        transport[how]()
      },
    }
    this.#byDevice.set(pager.deviceId, own.add(stream))
    const presence = { remote: client.remote, client: client.userAgent }
    const release = this.#feed.registry.connected(pager, presence, () => stream.close('end'))
    transport.onClose(() => stream.close('destroy'))
    subscription.caughtUp.catch((error) => {
      this.#o.logger.warn(
        { err: error, device: pager.deviceId },
        "a pager's missed messages could not be read",
      )
      stream.close('destroy')
    })
    const [oldest] = own
    if (own.size > streamLimits.perPager) oldest?.close('destroy')
    this.#timer ??= setInterval(() => this.#sweep(), streamLimits.sweepMs).unref()
  }

  has({ deviceId }: Pager): boolean {
    return this.#byDevice.has(deviceId)
  }

  closeAll(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#timer = null
    for (const own of this.#byDevice.values()) for (const stream of own) stream.close('end')
  }

  #sweep(): void {
    // A node that no longer receives messages must not look connected.
    if (this.#byDevice.size === 0 || this.#o.closed() !== null) return void this.closeAll()
    const now = this.#o.clock.monotonic()
    for (const own of this.#byDevice.values())
      for (const stream of own) {
        if (this.#feed.outage.releases(stream.openedAt)) {
          stream.close('end')
          continue
        }
        if (now - stream.sentAt < streamLimits.keepaliveMs) continue
        stream.sentAt = now
        stream.keepalive()
      }
  }
}
