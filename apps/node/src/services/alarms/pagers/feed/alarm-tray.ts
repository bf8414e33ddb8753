/** The alarm notifications on 1 phone. Each open alarm is due, visible or in the backlog; its text is read when it is sent. */
import { firstOf } from '../../../../platform/first-of.ts'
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
import type { PagerAlarms } from './pager-alarms.ts'
import { RingBudget } from './ring-budget.ts'

export const alarmTrayLimits = { visible: 8, burst: 5, groupsPerRing: 3 } as const
/** With 3 times as many sequence IDs as notifications, an ID is not reused in the ring that cleared it. */
const slots = Array.from({ length: 3 * alarmTrayLimits.visible }, (_, n) => `alarm${n}`)

const prefixes = { new: '', updated: 'Updated: ', reminder: 'Reminder: ' } as const

export interface Ask {
  id: string
  cause: keyof typeof prefixes
  /** The ID and time of its message, if the cursor may move there. */
  head?: EventHead | undefined
}

type Listed = Ask & { item: Item }
type Queue = Map<string, Ask>
type Level = 'urgent' | 'other'
const levels = ['urgent', 'other'] as const
const levelOf = ({ priority }: Pick<Item, 'priority'>): Level => (priority === 5 ? 'urgent' : 'other')

interface Card {
  slot: string
  level: Level
  /** Its alarms that are still open. */
  ids: string[]
}

const lane = () => ({ due: new Map() as Queue, budget: new RingBudget(alarmTrayLimits.burst) })

export class AlarmTray {
  readonly #writer: EventWriter
  readonly #alarms: Pick<PagerAlarms, 'item' | 'notifies'>
  readonly #personNo: number
  /** Each has its own budget, so that a storm delays neither a correction nor a higher priority. */
  readonly #lanes = { replacement: lane(), urgent: lane(), other: lane() }
  readonly #allLanes = Object.values(this.#lanes)
  readonly #backlog: Record<Level, Queue> = { urgent: new Map(), other: new Map() }
  readonly #backlogBudget = new RingBudget(1)
  /** Oldest first. */
  readonly #cards: Card[] = []
  readonly #freeSlots = [...slots]
  /** False: all queues are empty, so a fan-out need not read them. */
  #mayHaveQueued = false

  constructor(writer: EventWriter, alarms: Pick<PagerAlarms, 'item' | 'notifies'>, personNo: number) {
    this.#writer = writer
    this.#alarms = alarms
    this.#personNo = personNo
  }

  /** Whether a later `flush` may have something to send. */
  get isPending(): boolean {
    return (
      this.#mayHaveQueued &&
      (this.#allLanes.some(({ due }) => due.size > 0) || (this.#backlogSize > 0 && this.#room > 0))
    )
  }

  get #backlogSize(): number {
    return this.#backlog.urgent.size + this.#backlog.other.size
  }

  get #room(): number {
    return alarmTrayLimits.visible - this.#cards.length
  }

  /** Clears the alarms of earlier connections, whichever node sent them. */
  clearAll(): void {
    for (const slot of slots) this.#writer.clear(slot)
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
    this.#add([id], alarmNotification([item], prefixes[cause], 0), head)
    return true
  }

  ask(ask: Ask): void {
    const item = this.#alarms.item(ask.id, this.#personNo)
    if (item === null) return
    this.#dequeue(ask.id)
    this.#mayHaveQueued = true
    this.#lanes[this.isVisible(ask.id) ? 'replacement' : levelOf(item)].due.set(ask.id, ask)
  }

  /** @returns whether the alarm was on the phone, or on its way there */
  end(id: string): boolean {
    const wasQueued = this.isDue(id) || this.#backlog.urgent.has(id)
    this.#dequeue(id)
    const card = this.#cardOf(id)
    if (card === undefined) return wasQueued
    card.ids = card.ids.filter((each) => each !== id)
    if (card.ids.length === 0) this.#remove(card)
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
      if (granted < asks.length) this.#showStorm(asks)
      else for (const listed of this.#audible(asks)) this.#show([listed])
    }
    if (this.#backlogSize > 0 && this.#room > 0 && this.#backlogBudget.take(now) > 0) this.fill()
    this.#mayHaveQueued = this.#backlogSize > 0 || this.isPending
  }

  fill(): void {
    for (const level of levels) this.#showBacklog(level, Math.min(this.#room, alarmTrayLimits.groupsPerRing))
  }

  /** Rings the alarms that have waited longest, so that repeats rotate over all of them. */
  repeat(): void {
    for (const level of levels) {
      if (this.#showBacklog(level, 1)) continue
      for (const card of this.#cards.filter((each) => each.level === level)) {
        const [group] = groupAlarms(this.#audible(card.ids.map((id) => ({ id, cause: 'reminder' }))), 1)
        if (group === undefined) continue
        this.#show(group)
        break
      }
    }
  }

  test(): void {
    this.#makeRoom()
    this.#add([], testAlarm)
  }

  /** Senders take turns, newest alarm first, so that 1 device's storm cannot bury another's fault. */
  #showStorm(asks: readonly Ask[]): void {
    const counts = new Map<string, number>()
    const ranked = asks.toReversed().map((ask) => {
      const sender = ask.id.slice(0, ask.id.indexOf(' '))
      const rank = counts.get(sender) ?? 0
      counts.set(sender, rank + 1)
      return { ask, rank }
    })
    const { groupsPerRing } = alarmTrayLimits
    const first = ranked.sort((a, b) => a.rank - b.rank).slice(0, groupsPerRing * alarmsPerGroup)
    for (const ask of asks) {
      this.#remove(this.#cardOf(ask.id))
      this.#defer(ask)
    }
    for (const group of groupAlarms(this.#audible(first.map(({ ask }) => ask)), groupsPerRing))
      this.#show(group.reverse())
  }

  #showBacklog(level: Level, limit: number): boolean {
    const asks = firstOf(this.#backlog[level].values(), limit * alarmsPerGroup)
    const groups = groupAlarms(this.#audible(asks), limit)
    for (const group of groups) this.#show(group)
    return groups.length > 0
  }

  /** Adds the current texts. A silenced alarm moves to the end of the backlog. */
  #audible(asks: readonly Ask[]): Listed[] {
    const listed: Listed[] = []
    for (const ask of asks) {
      const { id, cause, head } = ask
      const item = this.#alarms.item(id, this.#personNo)
      if (item && (item.priority === 5 || this.#alarms.notifies(id, this.#personNo)))
        listed.push({ id, cause, head, item })
      else this.#defer(ask)
    }
    return listed
  }

  #defer({ id, cause }: Ask): void {
    this.#dequeue(id)
    this.#mayHaveQueued = true
    const item = this.#alarms.item(id, this.#personNo)
    if (item !== null) this.#backlog[levelOf(item)].set(id, { id, cause })
  }

  #dequeue(id: string): void {
    for (const { due } of this.#allLanes) due.delete(id)
    for (const level of levels) this.#backlog[level].delete(id)
  }

  /** The app is silent when a visible notification is updated, so the previous one is cleared and a new one is added. */
  #show(group: readonly Listed[]): void {
    const ids = group.map(({ id }) => id)
    for (const id of ids) this.#remove(this.#cardOf(id))
    for (const id of ids) this.#dequeue(id)
    this.#makeRoom()
    const { cause = 'new', head } = group[0] ?? {}
    const prefix = group.every((each) => each.cause === cause) ? prefixes[cause] : ''
    const notification = alarmNotification(
      group.map(({ item }) => item),
      prefix,
      this.#backlogSize,
    )
    this.#add(ids, notification, group.length === 1 ? head : undefined)
  }

  #add(ids: string[], notification: Notification, head?: EventHead): void {
    const slot = this.#freeSlots.shift() as string
    this.#cards.push({ slot, level: levelOf(notification), ids })
    this.#writer.show(slot, notification, head)
  }

  #makeRoom(): void {
    if (this.#room === 0) this.#remove(this.#cards[0])
  }

  #remove(card: Card | undefined): void {
    if (card === undefined) return
    this.#cards.splice(this.#cards.indexOf(card), 1)
    this.#freeSlots.push(card.slot)
    this.#writer.clear(card.slot)
    for (const id of card.ids) if (!this.isDue(id)) this.#defer({ id, cause: 'reminder' })
  }

  #cardOf(id: string): Card | undefined {
    return this.#cards.find(({ ids }) => ids.includes(id))
  }
}
