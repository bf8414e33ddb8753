import type { Item } from '../feed/notifications.ts'
import type { Subscription } from '../feed/subscription.ts'
import type { AlarmUpdate } from './updates.ts'

const maxNotices = 10

/** At an edge node: 1 user's alarms in unreplicated channels, in memory only. The core's limit on open alarms applies. */
export class ForwardedAlarms {
  readonly open = new Map<string, { item: Item }>()
  #ended: { id: string; notice: Item | null; at: number }[] = []

  /** @returns the change to each of the user's streams */
  apply(update: AlarmUpdate, now: number): (subscription: Subscription) => void {
    const { id } = update
    const previous = this.open.get(id)?.item
    if (update.item === null) {
      const { notice } = update
      if (this.open.delete(id)) this.#ended = [...this.#ended, { id, notice, at: now }].slice(-maxNotices)
      return ({ alarms, notices }) => {
        if (alarms.end(id)) notices.add(id, notice)
        else if (notices.has(id)) notices.update(id, notice)
      }
    }
    const { item, ask } = update
    this.open.set(id, update)
    const isKnown = previous?.message === item.message && previous.alarm?.shown === item.alarm?.shown
    return (subscription) => {
      if (isKnown && ask?.cause === 'reminder') subscription.remind(id)
      else if (ask !== null || !isKnown) subscription.ask(ask ?? { id, cause: previous ? 'updated' : 'new' })
    }
  }

  /** Replaces the alarms that ended while a phone was away, because they may still sound there. */
  sendNotices({ notices }: Subscription, since: number): void {
    for (const { id, notice, at } of this.#ended)
      if (at > since && !this.open.has(id)) notices.add(id, notice)
  }
}
