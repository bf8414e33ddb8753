/** The events of one connection or poll of a pager. */
import { type AlarmRef, type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Clock } from '../../../../platform/clock.ts'
import type { AlarmFeed } from '../../runtime/alarm-feed.ts'
import type { Pager } from '../pager-registry.ts'
import { eventId, groupId, isRepeatId, uniqueId } from './event-ids.ts'
import { type Notification, type Notifications, testAlarm, welcome } from './notifications.ts'
import { clearEvent, controlEvent, messageEvent } from './ntfy-events.ts'
import type { Page } from './pages.ts'
import { addToGroup, type PageGroup, StormLimiter } from './storm-limiter.ts'

/** Up to `single` missed pages are sent one by one. Of more, only the `newest` are, after one group for the rest. */
const catchUpLimits = { single: 20, newest: 4 } as const
/** Notifications with an Acknowledge button that are remembered for clearing. */
const maxShown = 50

export interface Subscriber {
  pager: Pager
  /** The address at which the phone reached this node, for links. */
  origin: string
  /** Sends one event as JSON text. */
  send(event: string): void
}

/** A phone's notifications that have an Acknowledge button: by sequence ID, the `alarmId`, or null if it is unknown. */
export type Shown = Map<string, string | null>

export interface SubscriptionContext {
  clock: Clock
  notifications: Notifications
  alarms: Pick<AlarmFeed, 'waitingFor'>
}

export class Subscription {
  readonly pager: Pager
  readonly shown: Shown
  readonly #subscriber: Subscriber
  readonly #context: SubscriptionContext
  readonly #storm: StormLimiter
  /** The ID of the last message that was delivered. */
  #position: string
  /** Live pages wait here during the catch-up. */
  #waiting: Page[] | null = []
  #isClosed = false

  constructor(
    context: SubscriptionContext,
    subscriber: Subscriber,
    start: { position: string; shown: Shown },
  ) {
    this.pager = subscriber.pager
    this.#subscriber = subscriber
    this.#context = context
    this.#position = start.position
    this.shown = start.shown
    this.#storm = new StormLimiter(context.clock, (group, wasHeld) => {
      const { top, topMessage } = group
      const isOpen = !top.hasEnded && (!wasHeld || this.#openAlarms().size > 0)
      this.#deliver(isOpen ? group : { ...group, top: topMessage ?? top }, isOpen)
    })
  }

  control(name: 'open' | 'keepalive'): void {
    this.#send(controlEvent(this.#head('control'), name, this.pager.topic))
  }

  /** Gives the app its first cursor. Without one it asks for no missed messages when it reconnects. */
  welcome(): void {
    const { createdAt, deviceId } = this.pager
    this.#position = eventId(createdAt, deviceId)
    this.#notify(this.#position, createdAt, welcome)
  }

  /** Sends the missed pages, then those that arrived meanwhile. */
  catchUp(missed: readonly Page[]): void {
    const open = this.#openAlarms()
    const isOpen = (page: Page) => page.isAlarm && open.has(alarmId(page.entry))
    const split = missed.length > catchUpLimits.single ? missed.length - catchUpLimits.newest : 0
    const group = missed.slice(0, split).reduce<PageGroup | null>(addToGroup, null)
    if (group !== null) {
      const current = missed.slice(0, split).filter((page) => !page.isAlarm || isOpen(page))
      const { top } = current.reduce<PageGroup | null>(addToGroup, null) ?? group
      this.#deliver({ ...group, top }, isOpen(top))
    }
    for (const page of missed.slice(split)) this.#deliver(addToGroup(null, page), isOpen(page))
    this.#clear((_, alarm) => (alarm === null ? open.size === 0 : !open.has(alarm)))
    const sent = new Set(missed.map(({ id }) => id))
    const waiting = this.#waiting ?? []
    this.#waiting = null
    for (const page of waiting) if (!sent.has(page.id)) this.page(page)
  }

  page(page: Page): void {
    if (this.#isClosed) return
    if (this.#waiting === null) this.#storm.add(page)
    else this.#waiting.push(page)
  }

  /** The app is silent when a visible notification is updated, so a repeat is a new one that replaces the previous. */
  repeat(alarms: readonly AlarmView[]): void {
    const alarm = alarms.find(({ priority }) => priority === 'urgent') ?? alarms[0]
    if (alarm === undefined) return
    this.#clear((id, shown) => isRepeatId(id) || shown === alarmId(alarm))
    const { id, at } = this.#head('repeat')
    this.#notify(id, at, this.#context.notifications.repeat(alarm, alarms.length - 1))
  }

  ended(alarm: AlarmRef): void {
    if (this.shown.size === 0) return
    const open = this.#openAlarms()
    open.delete(alarmId(alarm))
    // A message that was grouped into an alarm has no end of its own.
    this.#clear((_, shown) => shown === null || !open.has(shown))
  }

  test(): void {
    const { id, at } = this.#head('test')
    this.#notify(id, at, testAlarm)
  }

  close(): void {
    this.#isClosed = true
    this.#storm.stop()
  }

  #deliver({ count, top, newest }: PageGroup, isOpen: boolean): void {
    const { notifications } = this.#context
    let notification = count === 1 ? notifications.of(top) : notifications.group(top, count)
    if (top.isAlarm && !isOpen) {
      // An alarm that has ended need not wake anybody.
      const { alarm: _, ...rest } = notification
      notification = { ...rest, priority: 3 }
    }
    this.#position = newest.id
    this.#notify(count === 1 ? newest.id : groupId(newest.id, count), newest.entry.at, notification)
  }

  #notify(id: string, at: number, notification: Notification): void {
    this.#send(messageEvent({ id, at }, notification, this.pager, this.#subscriber.origin))
    if (notification.alarm === undefined || this.#isClosed) return
    this.shown.set(id, alarmId(notification.alarm))
    const [oldest] = this.shown.size > maxShown ? this.shown.keys() : []
    if (oldest !== undefined) this.shown.delete(oldest)
  }

  #clear(isOver: (sequenceId: string, alarm: string | null) => boolean): void {
    if (this.#isClosed) return
    for (const [sequenceId, alarm] of this.shown) {
      if (!isOver(sequenceId, alarm)) continue
      this.shown.delete(sequenceId)
      this.#send(clearEvent(this.#head('clear'), this.pager.topic, sequenceId))
    }
  }

  #openAlarms(): Set<string> {
    return new Set(this.#context.alarms.waitingFor(this.pager.personNo).map(alarmId))
  }

  #head(kind: Parameters<typeof uniqueId>[1]) {
    return { id: uniqueId(this.#position, kind), at: this.#context.clock.now() }
  }

  #send(event: string): void {
    if (!this.#isClosed) this.#subscriber.send(event)
  }
}
