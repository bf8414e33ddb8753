import { infoSlot } from './message-tray.ts'
import type { Notification } from './notifications.ts'
import type { Subscription } from './subscription.ts'

/** A shorter outage is not reported. */
const noticeAfterMs = 60_000

const notice: Notification = {
  title: 'This site is disconnected',
  message:
    'Alarms from other sites do not ring, and your answers reach only this site until the link returns.',
  priority: 3,
}

type Stream = Pick<Subscription, 'writer'>

/** Tells the pagers at an edge node that its link is down, because they still look connected. */
export class OutageNotice {
  /** Monotonic; null: the link is up. */
  #downSince: number | null = null
  #told = new WeakSet<Stream>()

  update(isLive: boolean, now: number, streams: () => readonly Stream[]): void {
    const isReported = this.#downSince !== null && now - this.#downSince >= noticeAfterMs
    this.#downSince = isLive ? null : (this.#downSince ?? now)
    if (!isReported) return
    for (const stream of streams()) {
      if (isLive) stream.writer.clear(infoSlot)
      else if (!this.#told.has(stream)) {
        this.#told.add(stream)
        stream.writer.show(infoSlot, notice)
      }
    }
    if (isLive) this.#told = new WeakSet()
  }
}
