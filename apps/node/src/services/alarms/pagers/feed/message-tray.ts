/** The message notifications on 1 phone. A notification's sequence ID is the ID of its newest page, so any node can clear it. */

import type { Entry } from '@holdfast/api/contract/frames'
import type { Say } from '../pager-languages.ts'
import { groupId, timeOf } from './event-ids.ts'
import type { EventWriter } from './event-writer.ts'
import type { Items } from './items.ts'
import { earlierMessages, groupMessages, type Notification, notificationOf } from './notifications.ts'
import { countOf, type Page } from './pages.ts'
import { RingBudget } from './ring-budget.ts'

/** Urgent messages have their own limits, so that chat can neither delay nor replace them. All-clears share chat's places. */
const laneLimits = {
  urgent: { visible: 5, burst: 5, groups: 4 },
  chat: { visible: 3, burst: 10, groups: 1 },
  allClear: { visible: 3, burst: 5, groups: 1 },
} as const
export type Lane = keyof typeof laneLimits
const lanes = ['urgent', 'chat', 'allClear'] as const
/** A notification is cleared after this many newer pages of its lane, which limits the search for it after a reconnection. */
export const recentPages = 32
/** More held pages are sent without waiting for the budget. */
const maxHeld = 500
/** The app does not report dismissals, so the count of replaced messages restarts after this long without one. */
const replacedResetMs = 3_600_000
/** The sequence ID of the welcome and the note on earlier messages. */
export const infoSlot = 'info'

export const laneOf = ({ entry, outcome, isAllClear }: Page): Lane =>
  entry.priority === 'urgent' && outcome === undefined ? 'urgent' : isAllClear ? 'allClear' : 'chat'

const sharesSlots = (a: Lane, b: Lane): boolean => (a === 'urgent') === (b === 'urgent')

export interface Delivery {
  /** Oldest first; never empty. */
  pages: readonly Page[]
  notification: Notification
}

export const newestOf = ({ pages }: Pick<Delivery, 'pages'>): Page => pages.at(-1) as Page

/** Groups the pages of each lane that has more than the phone keeps. */
export function messageDeliveries(
  say: Say,
  pages: readonly Page[],
  items: Pick<Items, 'of'>,
  isStorm = false,
): Delivery[] {
  return lanes.flatMap((lane) => {
    const own = pages
      .filter((page) => laneOf(page) === lane)
      .map((page) => ({ page, item: items.of(page, say) }))
    const { visible, groups: limit } = laneLimits[lane]
    const count = pages.filter((page) => sharesSlots(laneOf(page), lane)).length
    const groups = isStorm || count > visible ? groupMessages(own, limit) : own.map((each) => [each])
    const omitted = own.slice(0, own.length - groups.flat().length)
    return groups.map((group, n) => {
      const all = n === 0 ? [...omitted, ...group] : group
      const covered = all.map(({ page }) => page)
      const notification = notificationOf(
        say,
        group.map(({ item }) => item),
        'messages',
        countOf(covered) - group.length,
        covered.some(({ forwarded }) => forwarded),
      )
      // The link leads to the first omitted message, if its conversation has all the others too.
      const isOneChannel = new Set(covered.map(({ entry }) => entry.channel)).size === 1
      const path = isOneChannel ? all[0]?.item.path : notification.path
      return {
        pages: covered,
        notification: all.length > group.length ? { ...notification, path } : notification,
      }
    })
  })
}

/** Sends in the order of `pages`, because the last ID becomes the cursor. */
export function deliver(writer: EventWriter, deliveries: readonly Delivery[], pages: readonly Page[]): void {
  const place = (delivery: Delivery) => pages.findIndex(({ id }) => id === newestOf(delivery).id)
  for (const delivery of deliveries.toSorted((a, b) => place(a) - place(b))) {
    const { id, entry } = newestOf(delivery)
    const count = delivery.pages.length
    writer.position = id
    writer.show(id, delivery.notification, { id: count === 1 ? id : groupId(id, count), at: entry.at })
  }
}

export interface MessageCard {
  id: string
  lane: Lane
  /** Its newest message in each channel. */
  entries: Entry[]
  /** The number of its pages. */
  count: number
  /** The number of newer pages in its lane. */
  newer: number
}

function cardOf(delivery: Pick<Delivery, 'pages'>): MessageCard {
  const entries = [...new Map(delivery.pages.map(({ entry }) => [entry.channel, entry])).values()]
  return {
    id: newestOf(delivery).id,
    lane: laneOf(newestOf(delivery)),
    entries,
    count: delivery.pages.length,
    newer: 0,
  }
}

export class MessageTray {
  /** Oldest first. */
  cards: MessageCard[] = []
  readonly #writer: EventWriter
  readonly #items: Pick<Items, 'of'>
  readonly #isRead: (entry: Entry) => boolean
  readonly #budgets = {
    urgent: new RingBudget(laneLimits.urgent.burst),
    chat: new RingBudget(laneLimits.chat.burst),
    allClear: new RingBudget(laneLimits.allClear.burst),
  }
  readonly #heldLanes = new Set<Lane>()
  #held: Page[] = []
  #replaced = { count: 0, at: 0 }

  constructor(writer: EventWriter, items: Pick<Items, 'of'>, isRead: (entry: Entry) => boolean) {
    this.#writer = writer
    this.#items = items
    this.#isRead = isRead
  }

  get isPending(): boolean {
    return this.#held.length > 0
  }

  /**
   * Takes over the notifications of earlier connections, and sends the missed pages.
   * @param earlier pages that may be on the phone in addition to `cards`
   */
  resume(earlier: readonly Page[], missed: readonly Page[]): void {
    const all = [...earlier.map((page) => cardOf({ pages: [page] })), ...this.cards]
    this.cards = [...new Map(all.map((card) => [card.id, card])).values()].sort(
      (a, b) => timeOf(a.id) - timeOf(b.id),
    )
    this.clearRead()
    // Most of these left the phone long ago.
    const unread = this.#trim([]).filter(({ entries }) => !entries.every(this.#isRead))
    this.#announce(unread, this.cards)
    this.#send(
      missed.filter((page) => laneOf(page) !== 'chat' || !this.#isRead(page.entry)),
      false,
    )
  }

  add(page: Page, now: number): void {
    this.#held.push(page)
    this.#heldLanes.add(laneOf(page))
    this.flush(now)
  }

  /** All held pages go together, because the cursor must not pass any of them. */
  flush(now: number): void {
    if (!this.isPending) return
    const mayRing = [...this.#heldLanes].some((lane) => this.#budgets[lane].take(now) > 0)
    if (!mayRing && this.#held.length < maxHeld) return
    const held = this.#held
    this.#held = []
    this.#heldLanes.clear()
    this.#send(held, held.length > 1)
  }

  /** Urgent messages and all-clears stay, because an unattended browser also marks them as read. */
  clearRead(): void {
    for (const card of this.cards)
      if (card.lane === 'chat' && card.entries.every(this.#isRead)) this.#clear(card)
    this.#held = this.#held.filter((page) => laneOf(page) !== 'chat' || !this.#isRead(page.entry))
  }

  #send(pages: readonly Page[], isStorm: boolean): void {
    const deliveries = messageDeliveries(this.#writer.say, pages, this.#items, isStorm)
    const added = deliveries.map(cardOf)
    this.cards = this.cards.filter(({ id }) => !added.some((card) => card.id === id))
    for (const page of pages) for (const card of this.cards) if (card.lane === laneOf(page)) card.newer += 1
    this.#announce(this.#trim(added), added)
    this.cards.push(...added)
    deliver(this.#writer, deliveries, pages)
  }

  /** Replaced messages stay in the app's topic, which a tap on the note opens. */
  #announce(replaced: readonly MessageCard[], by: readonly MessageCard[]): void {
    if (replaced.length === 0) return
    const at = Math.max(this.#replaced.at, ...by.map(({ id }) => timeOf(id)))
    const earlier = at - this.#replaced.at < replacedResetMs ? this.#replaced.count : 0
    this.#replaced = { count: replaced.reduce((sum, { count }) => sum + count, earlier), at }
    this.#writer.show(infoSlot, earlierMessages(this.#writer.say, this.#replaced.count))
  }

  /**
   * Makes room for new notifications. Earlier all-clears go first, so a flapping source takes only 1 place from chat.
   * @returns the cleared ones
   */
  #trim(added: readonly MessageCard[]): MessageCard[] {
    const latest = [...this.cards, ...added].findLast(({ lane }) => lane === 'allClear')
    const rank = (card: MessageCard) => (card.lane === 'allClear' && card !== latest ? 0 : 1)
    const cleared = (['urgent', 'chat'] as const).flatMap((lane) => {
      const isOwn = (card: MessageCard) => sharesSlots(card.lane, lane)
      const own = this.cards.filter(isOwn).sort((a, b) => rank(a) - rank(b))
      const excess = own.length + added.filter(isOwn).length - laneLimits[lane].visible
      return own.filter(({ newer }, n) => n < excess || newer >= recentPages)
    })
    for (const card of cleared) this.#clear(card)
    return cleared
  }

  #clear(card: MessageCard): void {
    this.cards = this.cards.filter((each) => each !== card)
    this.#writer.clear(card.id)
  }
}
