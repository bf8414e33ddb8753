import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { RingCause } from '../../runtime/alarm-feed.ts'
import type { Ask } from '../feed/backlog.ts'
import { type CatchUpOptions, missedPages } from '../feed/catch-up.ts'
import { type Lane, laneOf } from '../feed/message-tray.ts'
import { messageBytes } from '../feed/notifications.ts'
import type { Page } from '../feed/pages.ts'
import { type SubscriptionContext, splitMissed } from '../feed/subscription.ts'
import type { Pager } from '../pager-registry.ts'
import { type AlarmUpdate, forwardedItem, forwardedPage, type Missed, type Update } from './updates.ts'

/** Beyond `queued` pages of a lane, or `missed` in a catch-up, the oldest are dropped. Open alarms are not pages here. */
const limits = { queued: 500, missed: 50, perUpdate: 10, notices: 20 } as const

export type PageClass = 'urgent' | 'text'

export interface UserFeedOptions {
  context: SubscriptionContext
  sources: CatchUpOptions
  /** Whether a channel is outside the edge node's scope. */
  isForwarded(channelId: string): boolean
  /** There is something to send. */
  wake(kind: PageClass): void
}

/** On the core: the changes that an edge node lacks for 1 user. Texts and access are read when an update can be sent. */
export class UserFeed {
  readonly #o: UserFeedOptions
  readonly #personNo: number
  /** The alarms that the edge node has as open. */
  readonly #open = new Set<string>()
  /** Those that it must not ring, because of the notification rules. */
  readonly #silenced = new Set<string>()
  /** The newest ended alarms, whose notices may still be corrected. */
  #ended: string[] = []
  readonly #changed = new Map<string, Ask | null>()
  readonly #pages: Record<Lane, Page[]> = { urgent: [], chat: [], allClear: [] }
  #isRepeatDue = false

  constructor(options: UserFeedOptions, personNo: number, known: readonly string[]) {
    this.#o = options
    this.#personNo = personNo
    for (const id of known) this.#change(id, null)
    for (const id of options.context.alarms.idsFor(personNo)) this.alarmChanged(id, null)
  }

  /** @param ask null if the change does not ask this user again */
  alarmChanged(id: string, ask: Ask | null): void {
    const { alarms } = this.#o.context
    const isOpen = this.#open.has(id)
    if (alarms.item(id, this.#personNo) === null) {
      if (isOpen || (this.#ended.includes(id) && alarms.channelOf(id) === '')) this.#change(id, null)
    } else if (isOpen ? ask !== null : this.#o.isForwarded(alarms.channelOf(id))) this.#change(id, ask)
  }

  ring(alarms: readonly AlarmView[], cause: RingCause): void {
    for (const alarm of alarms) {
      if (!this.#o.isForwarded(alarm.channel)) continue
      const id = alarmId(alarm)
      if (cause !== 'repeat') this.#change(id, { id, cause: 'reminder' })
      else {
        this.#isRepeatDue = true
        // Its channel may have left the scope, or the user's quiet hours may have ended.
        if (!this.#open.has(id) || this.#silenced.has(id)) this.#change(id, null)
      }
    }
    if (this.#isRepeatDue) this.#o.wake('urgent')
  }

  page(page: Page): void {
    const queue = this.#pages[laneOf(page)]
    if (queue.push(page) > limits.queued) queue.shift()
    this.#o.wake(laneOf(page) === 'chat' ? 'text' : 'urgent')
  }

  /** The next changes of a class; null: there are none. */
  take(kind: PageClass, pager: Pager): Update | null {
    const { context, sources } = this.#o
    const alarms: AlarmUpdate[] = []
    for (const [id, ask] of kind === 'urgent' ? this.#changed : []) {
      const update = this.#takeAlarm(id, ask)
      const isLong = Buffer.byteLength(update.item?.message ?? '') > messageBytes
      if (alarms.push(update) === limits.perUpdate || isLong) break
    }
    const { urgent, chat, allClear } = this.#pages
    const pages = (kind === 'text' ? chat : urgent.length > 0 ? urgent : allClear).splice(0, limits.perUpdate)
    const isRepeatDue = this.#isRepeatDue
    if (alarms.length + pages.length === 0 && !isRepeatDue) return null
    this.#isRepeatDue = false
    return {
      person: pager.personId,
      alarms,
      pages: pages
        .filter((page) => sources.rules.rings(page, pager))
        .map((page) => forwardedPage(page, context.items.of(page, context.items.sayTo(pager.personNo)))),
      isRepeatDue,
      resumeFrom: this.#resumeFrom(),
    }
  }

  async missed(pager: Pager, from: number): Promise<Missed> {
    const { context, sources, isForwarded } = this.#o
    const resumeFrom = this.#resumeFrom()
    const all = await missedPages(sources, pager, { from })
    const own = all.filter(({ entry }) => isForwarded(entry.channel))
    const { messages, open } = splitMissed(own, context.alarms, pager.personNo)
    const { urgent = [], chat = [], allClear = [] } = Object.groupBy(messages, laneOf)
    const unread = chat.filter(({ entry }) => !context.isRead(entry, pager.personNo))
    const pages = [urgent, unread, allClear]
      .flatMap((list) => list.slice(-limits.missed))
      .map((page) => forwardedPage(page, context.items.of(page, context.items.sayTo(pager.personNo))))
    for (const [id, { page, item }] of [...open].slice(-limits.missed))
      pages.push(forwardedPage(page, item, id))
    return { pages: pages.sort((a, b) => a.entry.at - b.entry.at || a.entry.seq - b.entry.seq), resumeFrom }
  }

  #change(id: string, ask: Ask | null): void {
    this.#changed.set(id, ask ?? this.#changed.get(id) ?? null)
    this.#o.wake('urgent')
  }

  #takeAlarm(id: string, ask: Ask | null): AlarmUpdate {
    const { alarms } = this.#o.context
    const item = alarms.item(id, this.#personNo)
    this.#changed.delete(id)
    this.#silenced.delete(id)
    if (item === null) {
      if (this.#open.delete(id)) this.#ended = [...this.#ended, id].slice(-limits.notices)
      const notice = alarms.notices(id)(this.#personNo)
      return { id, item, notice: notice && forwardedItem(notice) }
    }
    const notifies = alarms.notifies(id, this.#personNo)
    this.#open.add(id)
    if (!notifies) this.#silenced.add(id)
    return { id, item: { ...item, path: undefined, isUncut: true }, notifies, ask }
  }

  #resumeFrom(): number {
    let time = 0
    for (const { lastAt } of this.#o.sources.directory.channelsOf(this.#personNo))
      time = Math.max(time, lastAt + 1)
    for (const [oldest] of Object.values(this.#pages)) time = Math.min(time, oldest?.entry.at ?? time)
    return time
  }
}
