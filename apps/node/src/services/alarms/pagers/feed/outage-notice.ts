import type { Clock } from '../../../../platform/clock.ts'
import { infoSlot } from './message-tray.ts'
import type { Notification } from './notifications.ts'
import type { Subscription } from './subscription.ts'

/** A shorter outage is not reported. */
const noticeAfterMs = 60_000

const notices = {
  link: {
    title: 'This site is disconnected',
    message:
      'Alarms from other sites do not ring, and your answers reach only this site until the link returns.',
    priority: 3,
  },
  quorum: {
    title: 'This node cannot receive alarms',
    message:
      'It has no quorum or is read-only. New alarms do not ring, and your answers fail until it recovers.',
    priority: 3,
  },
} satisfies Record<string, Notification>

type Stream = Pick<Subscription, 'writer'>

/** Tells pagers that their edge node's link is down or their cluster node has no quorum, because they still look connected. */
export class OutageNotice {
  readonly #clock: Pick<Clock, 'now' | 'monotonic'>
  readonly #notice: Notification
  /** Monotonic; null: there is no outage. The start counts as one, because the previous process may have left notices. */
  #downSince: number | null
  /** The end of the latest outage, in ms since 1970. */
  #recoveredAt = 0
  /** The streams whose phones may show the notice. `resumed`: from an earlier connection. */
  #shown = new WeakMap<Stream, 'sent' | 'resumed'>()

  constructor(clock: Pick<Clock, 'now' | 'monotonic'>, kind: keyof typeof notices) {
    this.#clock = clock
    this.#notice = notices[kind]
    this.#downSince = clock.monotonic()
  }

  /** @param lastEventAt the time of the phone's last event, or an earlier one */
  resumed(stream: Stream, lastEventAt: number): void {
    if (this.#downSince !== null) this.#shown.set(stream, 'resumed')
    else if (lastEventAt < this.#recoveredAt) stream.writer.clear(infoSlot)
  }

  update(isUp: boolean, streams: () => readonly Stream[]): void {
    if (isUp) {
      if (this.#downSince === null) return
      this.#downSince = null
      this.#recoveredAt = this.#clock.now()
      for (const stream of streams()) if (this.#shown.has(stream)) stream.writer.clear(infoSlot)
      this.#shown = new WeakMap()
      return
    }
    this.#downSince ??= this.#clock.monotonic()
    if (this.#clock.monotonic() - this.#downSince < noticeAfterMs) return
    for (const stream of streams()) {
      if (this.#shown.get(stream) === 'sent') continue
      this.#shown.set(stream, 'sent')
      stream.writer.show(infoSlot, this.#notice)
    }
  }
}
