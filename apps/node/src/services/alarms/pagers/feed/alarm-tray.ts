/** The alarm notifications on 1 phone. Each open alarm is due, visible or in the backlog; its text is read when it is sent. */
import { type Ask, Backlog, type Listed, strictestOf, subjectOf } from './backlog.ts'
import type { EventWriter } from './event-writer.ts'
import {
  alarmNotification,
  alarmsPerGroup,
  groupAlarms,
  type Item,
  type Notification,
  testAlarm,
} from './notifications.ts'
import type { EventHead } from './ntfy-events.ts'
import { overflowNotification, overflowSlot } from './overflow.ts'
import type { PagerAlarms } from './pager-alarms.ts'
import { RingBudget } from './ring-budget.ts'

/** `carriedOver`: the unseen subjects of a storm that stay due when its ring is full. Further ones join the backlog. */
export const alarmTrayLimits = { visible: 8, burst: 5, groupsPerRing: 3, carriedOver: 50 } as const
/** With 3 times as many sequence IDs as notifications, an ID is not reused in the ring that cleared it. */
const storedSlots = Array.from({ length: 3 * alarmTrayLimits.visible }, (_, n) => `alarm${n}`)
/** The next node of a phone may have to leave these alone, because only an unreachable member knows their alarms. */
const unstoredSlots = Array.from(
  { length: 2 * alarmTrayLimits.visible },
  (_, n) => `unstored-${n % 2}-${n >> 1}`,
)

type TrayAlarms = Pick<PagerAlarms, 'item' | 'omittedFor' | 'sent' | 'deferred' | 'expectReceipt'>
type Queue = Map<string, Ask>
type Level = 'urgent' | 'other'
const levels = ['urgent', 'other'] as const
const levelOf = ({ priority }: Pick<Item, 'priority'>): Level => (priority === 5 ? 'urgent' : 'other')

interface Card {
  slot: string
  /** The free sequence IDs that `slot` was taken from. */
  pool: string[]
  level: Level
  /** Its alarms that are still open. */
  alarms: Listed[]
}

const lane = () => ({ due: new Map() as Queue, budget: new RingBudget(alarmTrayLimits.burst) })

export class AlarmTray {
  readonly #writer: EventWriter
  readonly #alarms: TrayAlarms
  readonly #personNo: number
  /** Each has its own budget, so that a storm delays neither a correction nor a higher priority. */
  readonly #lanes = { replacement: lane(), urgent: lane(), other: lane() }
  readonly #allLanes = Object.values(this.#lanes)
  readonly #backlog: Record<Level, Backlog> = { urgent: new Backlog(), other: new Backlog() }
  readonly #backlogBudget = new RingBudget(1)
  /** Oldest first. */
  readonly #cards: Card[] = []
  readonly #freeSlots = { stored: [...storedSlots], unstored: [...unstoredSlots] }
  /** False: all queues are empty, so a fan-out need not read them. */
  #mayHaveQueued = false
  readonly #overflowBudget = new RingBudget(1)
  #overflow: Notification | null = null
  /** The queues have changed since the overflow notification was built. */
  #isOverflowStale = false

  constructor(writer: EventWriter, alarms: TrayAlarms, personNo: number) {
    this.#writer = writer
    this.#alarms = alarms
    this.#personNo = personNo
  }

  /** Whether a later `flush` may have something to send. */
  get isPending(): boolean {
    return (
      this.#mayHaveQueued &&
      (this.#isOverflowStale ||
        this.#allLanes.some(({ due }) => due.size > 0) ||
        (this.#backlogSize > 0 && this.#room > 0))
    )
  }

  get #backlogSize(): number {
    return this.#backlog.urgent.byId.size + this.#backlog.other.byId.size
  }

  get #omitted(): number {
    return this.#alarms.omittedFor(this.#personNo)
  }

  get #room(): number {
    return alarmTrayLimits.visible - this.#cards.length
  }

  /** Clears the alarms of earlier connections, whichever node sent them. */
  clearEarlier(kind: 'stored' | 'unstored'): void {
    for (const slot of kind === 'stored' ? [...storedSlots, overflowSlot] : unstoredSlots)
      this.#writer.clear(slot)
  }

  isDue(id: string): boolean {
    return this.#allLanes.some(({ due }) => due.has(id))
  }

  isVisible(id: string): boolean {
    return this.#cardOf(id) !== undefined
  }

  /** The usual case, which skips the queues: an urgent alarm for a phone without any other. @returns false if it does not apply */
  showAlone({ id, cause, head }: Ask, item: Item, now: number): boolean {
    const isAlone = item.priority === 5 && this.#cards.length === 0 && !this.isPending
    if (!isAlone || this.#lanes.urgent.budget.take(now) === 0) return false
    this.#add([{ id, cause, item }], alarmNotification(this.#writer.say, [item], cause, 0), head)
    return true
  }

  ask(ask: Ask): void {
    const item = this.#alarms.item(ask.id, this.#personNo)
    if (item === null) return
    // A reminder does not turn an unseen text into a seen one.
    const unseen = ask.cause === 'reminder' ? this.#backlog[levelOf(item)].byId.get(ask.id) : undefined
    this.#dequeue(ask.id)
    this.#mayHaveQueued = true
    this.#lanes[this.isVisible(ask.id) ? 'replacement' : levelOf(item)].due.set(ask.id, unseen ?? ask)
  }

  /** @returns whether the alarm was on the phone, or on its way there */
  end(id: string): boolean {
    const wasQueued = this.isDue(id) || levels.some((level) => this.#backlog[level].byId.has(id))
    this.#dequeue(id)
    const card = this.#cardOf(id)
    if (card === undefined) return wasQueued
    card.alarms = card.alarms.filter((each) => each.id !== id)
    if (card.alarms.length === 0) this.#remove(card)
    return true
  }

  /** Sends the due alarms as far as the budgets allow, then fills free places from the backlog. */
  flush(now: number): void {
    if (!this.#mayHaveQueued) return
    for (const { due, budget } of this.#allLanes) {
      const granted = due.size === 0 ? 0 : budget.take(now, due.size)
      if (granted === 0) continue
      const asks = [...due.values()]
      due.clear()
      if (granted < asks.length) this.#showStorm(asks, due)
      else for (const listed of this.#withItems(asks)) this.#show([listed])
      // A correction may have dissolved the group of the strictest alarm.
      const strictest = this.#strictest()
      if (strictest && !this.isVisible(strictest.id)) this.#showGroups([strictest], 1)
    }
    if (this.#backlogSize > 0 && this.#room > 0 && this.#backlogBudget.take(now) > 0) this.fill()
    if (this.#isOverflowStale) this.#updateOverflow(now)
    this.#mayHaveQueued = this.#backlogSize > 0 || this.isPending
  }

  fill(): void {
    for (const level of levels) this.#showBacklog(level, Math.min(this.#room, alarmTrayLimits.groupsPerRing))
  }

  /** Rings the alarms that have waited longest, so that repeats rotate over all of them, and then the strictest. */
  repeat(): void {
    const strictest = this.#strictest()
    const pinned = this.#cardOf(strictest?.id ?? '')
    for (const level of levels) {
      const others = this.#cards.filter((card) => card.level === level && card !== pinned)
      if (!this.#showBacklog(level, 1)) others.some((card) => this.#ringAgain(card))
      // Eviction has spared this card, so it does not return through the backlog.
      else if (others[0] && others[0] === this.#cards.find((card) => card !== pinned))
        this.#ringAgain(others[0])
    }
    if (pinned && this.#cards.includes(pinned)) this.#ringAgain(pinned)
  }

  test(): void {
    this.#makeRoom()
    this.#add([], testAlarm(this.#writer.say))
  }

  #updateOverflow(now: number): void {
    const isEmpty = this.#backlogSize === 0 && this.#allLanes.every(({ due }) => due.size === 0)
    if (!isEmpty && this.#overflowBudget.take(now) === 0) return
    this.#isOverflowStale = false
    const waiting = isEmpty ? [] : this.#waiting()
    // A holder whose pager is full has been reached, so the others need not wake.
    for (const alarm of waiting) this.#expectReceipt(alarm, true)
    const items = waiting.map(({ item }) => item)
    const next = items.length === 0 ? null : overflowNotification(this.#writer.say, items, this.#omitted)
    if (next?.message === this.#overflow?.message) return
    this.#overflow = next
    if (next === null) this.#writer.clear(overflowSlot)
    else this.#writer.show(overflowSlot, next)
  }

  /** The current texts of the alarms that have no notification. */
  #waiting(): Pick<Listed, 'id' | 'item'>[] {
    const items: Pick<Listed, 'id' | 'item'>[] = []
    for (const level of levels)
      for (const id of this.#backlog[level].byId.keys()) {
        const item = this.#alarms.item(id, this.#personNo)
        if (item) items.push({ id, item })
      }
    for (const { due } of this.#allLanes)
      for (const id of due.keys()) {
        const item = this.#alarms.item(id, this.#personNo)
        if (item && !this.isVisible(id)) items.push({ id, item })
      }
    return items
  }

  #ringAgain({ alarms }: Card): boolean {
    return this.#showGroups(
      alarms.map(({ id }) => ({ id, cause: 'reminder' })),
      1,
    )
  }

  /** Of the alarms that are not due. */
  #strictest(): Listed | undefined {
    return strictestOf(this.#visible(), ...levels.map((level) => this.#backlog[level].byId.values()))
  }

  #visible(): Listed[] {
    return this.#cards.flatMap(({ alarms }) => alarms)
  }

  /** The alarms take turns as in the backlog, but newest first. */
  #showStorm(asks: readonly Ask[], due: Queue): void {
    const { groupsPerRing, carriedOver } = alarmTrayLimits
    for (const { id } of asks) this.#remove(this.#cardOf(id))
    const deferred = asks.flatMap((ask) => this.#defer(ask) ?? [])
    const storm = new Backlog()
    for (const alarm of deferred.toReversed()) storm.add(alarm)
    const count = groupsPerRing * alarmsPerGroup
    const next = storm.next(count + carriedOver, strictestOf(deferred))
    for (const group of groupAlarms(this.#withItems(next.slice(0, count)), groupsPerRing))
      this.#show(group.reverse())
    for (const { id, cause } of deferred)
      if (cause !== 'reminder' && !this.isVisible(id)) this.#alarms.deferred(id, this.#personNo)
    const subjects = new Set(this.#visible().map(subjectOf))
    for (const alarm of next) {
      const isUnseen =
        alarm.cause !== 'reminder' && this.#backlog[levelOf(alarm.item)].byId.get(alarm.id) === alarm
      if (!isUnseen || subjects.has(subjectOf(alarm)) || due.size === carriedOver) continue
      subjects.add(subjectOf(alarm))
      this.#dequeue(alarm.id)
      due.set(alarm.id, alarm)
    }
  }

  #showBacklog(level: Level, limit: number): boolean {
    const backlog = this.#backlog[level]
    if (limit === 0 || backlog.byId.size === 0) return false
    return this.#showGroups(backlog.next(limit * alarmsPerGroup, this.#strictest()), limit)
  }

  #showGroups(asks: readonly Ask[], limit: number): boolean {
    const groups = groupAlarms(this.#withItems(asks), limit)
    for (const group of groups) this.#show(group)
    return groups.length > 0
  }

  /** Adds the current texts, and drops the alarms that no longer wait for the user. */
  #withItems(asks: readonly Ask[]): Listed[] {
    const listed: Listed[] = []
    for (const { id, cause, head } of asks) {
      const item = this.#alarms.item(id, this.#personNo)
      if (item) listed.push({ id, cause, head, item })
      else this.#dequeue(id)
    }
    return listed
  }

  #defer({ id, cause }: Ask): Listed | null {
    this.#dequeue(id)
    this.#mayHaveQueued = true
    const item = this.#alarms.item(id, this.#personNo)
    if (item === null) return null
    const alarm: Listed = { id, cause, item }
    this.#backlog[levelOf(item)].add(alarm)
    return alarm
  }

  /** Every change of a queue begins here. */
  #dequeue(id: string): void {
    this.#isOverflowStale = true
    for (const { due } of this.#allLanes) due.delete(id)
    for (const level of levels) this.#backlog[level].delete(id)
  }

  /** The app is silent when a visible notification is updated, so the previous one is cleared and a new one is added. */
  #show(group: Listed[]): void {
    const ids = group.map(({ id }) => id)
    for (const id of ids) this.#remove(this.#cardOf(id))
    for (const id of ids) this.#dequeue(id)
    this.#makeRoom()
    const { cause = 'new', head } = group[0] ?? {}
    const notification = alarmNotification(
      this.#writer.say,
      group.map(({ item }) => item),
      group.every((each) => each.cause === cause) ? cause : 'new',
      this.#backlogSize + this.#omitted,
    )
    this.#add(group, notification, group.length === 1 ? head : undefined)
  }

  #add(alarms: Listed[], notification: Notification, head?: EventHead): void {
    const pool = this.#freeSlots[alarms[0]?.item.unstored ? 'unstored' : 'stored']
    const slot = pool.shift() as string
    this.#cards.push({ slot, pool, level: levelOf(notification), alarms })
    this.#writer.show(slot, notification, head)
    for (const alarm of alarms) {
      this.#alarms.sent(alarm, this.#personNo)
      this.#expectReceipt(alarm, false)
    }
  }

  #expectReceipt(alarm: Pick<Listed, 'id' | 'item'>, isListed: boolean): void {
    const { connection } = this.#writer
    if (connection) this.#alarms.expectReceipt(connection, alarm, this.#personNo, isListed)
  }

  /** Evicts an old card, but never that of the strictest alarm. It prefers one whose subjects are also on other cards. */
  #makeRoom(): void {
    if (this.#room > 0) return
    const pinned = this.#cardOf(strictestOf(this.#visible())?.id ?? '')
    const old = this.#cards.filter((card) => card !== pinned).slice(0, -alarmTrayLimits.groupsPerRing)
    const isRedundant = (card: Card) =>
      card.alarms.every((alarm) =>
        this.#cards.some(
          (other) => other !== card && other.alarms.some((each) => subjectOf(each) === subjectOf(alarm)),
        ),
      )
    this.#remove(old.find(isRedundant) ?? old[0])
  }

  #remove(card: Card | undefined): void {
    if (card === undefined) return
    this.#cards.splice(this.#cards.indexOf(card), 1)
    card.pool.push(card.slot)
    this.#writer.clear(card.slot)
    for (const { id } of card.alarms) if (!this.isDue(id)) this.#defer({ id, cause: 'reminder' })
  }

  #cardOf(id: string): Card | undefined {
    return this.#cards.find(({ alarms }) => alarms.some((each) => each.id === id))
  }
}
