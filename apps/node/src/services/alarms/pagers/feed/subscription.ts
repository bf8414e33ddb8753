/** The state of 1 stream of a pager. */
import type { Entry } from '@holdfast/api/contract/frames'
import type { Clock } from '../../../../platform/clock.ts'
import type { Pager } from '../pager-registry.ts'
import { AlarmTray } from './alarm-tray.ts'
import type { Ask } from './backlog.ts'
import { sentAt } from './event-ids.ts'
import type { EventWriter } from './event-writer.ts'
import type { Items } from './items.ts'
import { MessageTray } from './message-tray.ts'
import { NoticeTray } from './notice-tray.ts'
import type { Item } from './notifications.ts'
import type { PagerAlarms } from './pager-alarms.ts'
import type { Page } from './pages.ts'

/** The app handles events concurrently, so a clear could remove a notification that follows it with the same sequence ID. */
const clearPauseMs = 250

export interface SubscriptionContext {
  clock: Clock
  items: Items
  alarms: PagerAlarms
  isRead(entry: Entry, personNo: number): boolean
}

/** Separates missed pages into messages and, by alarm ID, the newest page of each alarm that waits for the user. */
export function splitMissed(missed: readonly Page[], alarms: PagerAlarms, personNo: number) {
  const messages: Page[] = []
  const open = new Map<string, { page: Page; item: Item }>()
  for (const page of missed) {
    const alarm = alarms.alarmOf(page)
    const item = alarm && alarms.item(alarm.id, personNo)
    if (page.forwarded?.alarmId) open.set(page.forwarded.alarmId, { page, item: page.forwarded.item })
    else if (alarm === undefined) messages.push(page)
    else if (item) open.set(alarm.id, { page, item })
    else messages.push(...alarms.endedPages(page, alarm, personNo))
  }
  return { messages, open }
}

export class Subscription {
  readonly pager: Pager
  readonly writer: EventWriter
  readonly messages: MessageTray
  readonly alarms: AlarmTray
  readonly notices: NoticeTray
  isClosed = false
  readonly #context: SubscriptionContext
  /** Live pages wait here during the catch-up. */
  #waiting: Page[] | null = []
  /** Monotonic time before which no alarm is sent. */
  #alarmsFrom = Number.NEGATIVE_INFINITY

  constructor(context: SubscriptionContext, pager: Pager, writer: EventWriter) {
    this.pager = pager
    this.writer = writer
    this.#context = context
    this.messages = new MessageTray(writer, context.items, (entry) => context.isRead(entry, pager.personNo))
    this.alarms = new AlarmTray(writer, context.alarms, pager.personNo)
    this.notices = new NoticeTray(writer)
  }

  /** Clears the alarms of earlier connections. `catchUp` sends the open ones again. */
  clearAlarms(kind: 'stored' | 'unstored'): void {
    this.alarms.clearEarlier(kind)
    this.#alarmsFrom = this.#context.clock.monotonic() + clearPauseMs
  }

  /**
   * Handles the alarms among the pages before a cursor: those that have ended since may still sound.
   * @returns the other pages
   */
  review(earlier: readonly Page[], cursor: string, isTrayKnown: boolean): Page[] {
    const { alarms } = this.#context
    return earlier.filter((page) => {
      const alarm = alarms.alarmOf(page)
      if (alarm === undefined) return !isTrayKnown
      // Polls and ended alarms use the ID of the page.
      if (!isTrayKnown) this.writer.clear(page.id)
      if (alarm.closed !== null && alarm.closed.at > sentAt(cursor))
        this.notices.add(alarm.id, alarms.notices(alarm.id)(this.pager.personNo))
      return false
    })
  }

  /** Sends the missed messages, those that arrived meanwhile, and the open alarms. */
  catchUp(missed: readonly Page[], earlier: readonly Page[]): void {
    const { alarms } = this.#context
    const { personNo } = this.pager
    const { messages, open } = splitMissed(missed, alarms, personNo)
    this.messages.resume(earlier, messages)
    this.writer.position = missed.at(-1)?.id ?? this.writer.position
    for (const id of alarms.idsFor(personNo)) if (!open.has(id) && !this.alarms.isVisible(id)) this.remind(id)
    for (const id of open.keys()) if (!this.alarms.isVisible(id)) this.alarms.ask({ id, cause: 'new' })
    const sent = new Set(missed.map(({ id }) => id))
    const waiting = this.#waiting ?? []
    this.#waiting = null
    for (const page of waiting) if (!sent.has(page.id)) this.page(page)
  }

  page(page: Page): void {
    if (this.#waiting === null) this.messages.add(page, this.#context.clock.monotonic())
    else this.#waiting.push(page)
  }

  /** @param item the alarm's content, if the caller has just read it */
  ask(ask: Ask, item?: Item): void {
    if (this.notices.has(ask.id)) this.notices.update(ask.id, null)
    // The cursor must not pass an undelivered message.
    if (this.#waiting !== null || this.messages.isPending)
      return void this.alarms.ask({ ...ask, head: undefined })
    this.writer.position = ask.head?.id ?? this.writer.position
    const now = this.#context.clock.monotonic()
    if (item === undefined || now < this.#alarmsFrom || !this.alarms.showAlone(ask, item, now))
      this.alarms.ask(ask)
  }

  remind(id: string): void {
    if (!this.alarms.isDue(id)) this.alarms.ask({ id, cause: 'reminder' })
  }

  /** @returns whether anything waits for a later call */
  flush(): boolean {
    if (!this.#isPending) return false
    const now = this.#context.clock.monotonic()
    this.messages.flush(now)
    if (now >= this.#alarmsFrom) this.alarms.flush(now)
    this.notices.flush(now)
    return this.#isPending
  }

  get #isPending(): boolean {
    return this.messages.isPending || this.alarms.isPending || this.notices.isPending
  }
}
