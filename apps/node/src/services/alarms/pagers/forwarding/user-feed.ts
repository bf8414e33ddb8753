import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { RingCause } from '../../runtime/alarm-feed.ts'
import { type Ask, byStrictness } from '../feed/backlog.ts'
import { type CatchUpOptions, missedPages } from '../feed/catch-up.ts'
import { type Lane, laneOf } from '../feed/message-tray.ts'
import { messageBytes } from '../feed/notifications.ts'
import { keepNewest, type Page } from '../feed/pages.ts'
import { type SubscriptionContext, splitMissed } from '../feed/subscription.ts'
import type { Pager } from '../pager-registry.ts'
import { type AlarmUpdate, forwardedItem, forwardedPage, type Missed, type Update } from './updates.ts'

/** Beyond `queued` pages of a lane, or `missedBytes` of a lane in a catch-up, the oldest are only counted. */
const limits = { queued: 500, missedBytes: 128 * 1024, perUpdate: 10, notices: 20 } as const

/** An update ends after a long text, so that it does not block a slow link. */
const isLong = (text = ''): boolean => Buffer.byteLength(text) > messageBytes

function withinMissedBytes(pages: Page[]): Page[] {
  let bytes = 0
  const lastDropped = pages.findLastIndex((page) => {
    bytes += Buffer.byteLength(JSON.stringify(page))
    return bytes > limits.missedBytes
  })
  return keepNewest(pages, pages.length - lastDropped - 1)
}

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
      // The edge node has unstored alarms on its own board.
      if (alarm.unstored || !this.#o.isForwarded(alarm.channel)) continue
      const id = alarmId(alarm)
      if (cause !== 'repeat') this.#change(id, { id, cause: 'reminder' })
      else {
        this.#isRepeatDue = true
        // Its channel may have left the scope.
        if (!this.#open.has(id)) this.#change(id, null)
      }
    }
    if (this.#isRepeatDue) this.#o.wake('urgent')
  }

  page(page: Page): void {
    const queue = this.#pages[laneOf(page)]
    if (queue.push(page) > limits.queued) queue.unshift(...keepNewest(queue.splice(0, 2), 1))
    this.#o.wake(laneOf(page) === 'chat' ? 'text' : 'urgent')
  }

  /** The next changes of a class; null: there are none. */
  take(kind: PageClass, pager: Pager): Update | null {
    const { sources } = this.#o
    const alarms: AlarmUpdate[] = []
    for (const [id, ask] of kind === 'urgent' ? this.#changed : []) {
      const update = this.#takeAlarm(id, ask)
      const item = update.item === null ? update.notice : update.item
      if (alarms.push(update) === limits.perUpdate || isLong(item?.message)) break
    }
    const { urgent, chat, allClear } = this.#pages
    const queue = kind === 'text' ? chat : urgent.length > 0 ? urgent : allClear
    const last = queue.findIndex(({ entry }, n) => n + 1 === limits.perUpdate || isLong(entry.body))
    const pages = queue.splice(0, last + 1 || queue.length)
    const isRepeatDue = this.#isRepeatDue
    if (alarms.length + pages.length === 0 && !isRepeatDue) return null
    this.#isRepeatDue = false
    return {
      person: pager.personId,
      alarms,
      pages: pages.filter((page) => sources.rules.rings(page, pager)).map((page) => this.#forwarded(page)),
      isRepeatDue,
      resumeFrom: this.#resumeFrom(),
    }
  }

  async missed(pager: Pager, from: number): Promise<Missed> {
    const { context, sources, isForwarded } = this.#o
    const resumeFrom = this.#resumeFrom()
    const own = await missedPages({ ...sources, includes: isForwarded }, pager, { from })
    const { messages, open } = splitMissed(own, context.alarms, pager.personNo)
    const { urgent = [], chat = [], allClear = [] } = Object.groupBy(messages, laneOf)
    const unread = chat.filter(({ entry }) => !context.isRead(entry, pager.personNo))
    const lanes = [urgent, unread, allClear].map((list) => list.map((page) => this.#forwarded(page)))
    // A stream gets all open alarms as updates. A poll needs the strictest.
    const alarms = [...open]
      .sort(([, a], [, b]) => byStrictness(b.item, a.item))
      .map(([id, { page, item }]) => forwardedPage(page, item, id))
    const pages = [...lanes, alarms].flatMap(withinMissedBytes)
    return { pages: pages.sort((a, b) => a.entry.at - b.entry.at || a.entry.seq - b.entry.seq), resumeFrom }
  }

  #forwarded(page: Page): Page {
    const { items } = this.#o.context
    return forwardedPage(page, items.of(page, items.sayTo(this.#personNo)))
  }

  #change(id: string, ask: Ask | null): void {
    this.#changed.set(id, ask ?? this.#changed.get(id) ?? null)
    this.#o.wake('urgent')
  }

  #takeAlarm(id: string, ask: Ask | null): AlarmUpdate {
    const { alarms } = this.#o.context
    const item = alarms.item(id, this.#personNo)
    this.#changed.delete(id)
    if (item === null) {
      if (this.#open.delete(id)) this.#ended = [...this.#ended, id].slice(-limits.notices)
      const notice = alarms.notices(id)(this.#personNo)
      return { id, item, notice: notice && forwardedItem(notice) }
    }
    this.#open.add(id)
    return { id, item: forwardedItem(item), ask }
  }

  #resumeFrom(): number {
    let time = 0
    for (const { lastAt } of this.#o.sources.directory.channelsOf(this.#personNo))
      time = Math.max(time, lastAt + 1)
    for (const [oldest] of Object.values(this.#pages)) time = Math.min(time, oldest?.entry.at ?? time)
    return time
  }
}
