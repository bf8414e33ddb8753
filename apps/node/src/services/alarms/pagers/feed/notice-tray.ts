/** The silent notifications that replace ended alarms. Clearing alone would leave a looping sound and nothing to tap. */
import type { EventWriter } from './event-writer.ts'
import {
  alarmsPerGroup,
  fittingCount,
  type Item,
  listBytes,
  notificationOf,
  soundHint,
} from './notifications.ts'
import { RingBudget } from './ring-budget.ts'

const noticeLimits = { visible: 2, burst: 5 } as const

const looksAlike = (a: Item, b: Item): boolean =>
  a.title === b.title && !a.alarm === !b.alarm && a.offers?.actions.join() === b.offers?.actions.join()

export class NoticeTray {
  readonly #writer: EventWriter
  readonly #budget = new RingBudget(noticeLimits.burst)
  /** By alarm ID. */
  #due = new Map<string, Item>()
  #omitted = 0
  /** The notices in each slot. */
  readonly #visible: Map<string, Item>[] = []
  #nextSlot = 0

  constructor(writer: EventWriter) {
    this.#writer = writer
  }

  get isPending(): boolean {
    return this.#due.size > 0
  }

  add(id: string, item: Item | null): void {
    if (item === null) return
    const [oldest = ''] = this.#due.set(id, item).keys()
    if (this.#due.size > alarmsPerGroup && this.#due.delete(oldest)) this.#omitted += 1
  }

  has(id: string): boolean {
    return this.#due.has(id) || this.#visible.some((items) => items.has(id))
  }

  /** Corrects a notice, as when an earlier taker becomes known. Null removes it, because the alarm asks again. */
  update(id: string, item: Item | null): void {
    if (this.#due.delete(id)) this.add(id, item)
    this.#visible.forEach((items, slot) => {
      const shown = items.get(id)
      if (shown === undefined || (item !== null && looksAlike(shown, item))) return
      if (item === null) items.delete(id)
      else items.set(id, item)
      this.#write(slot, items, 0)
    })
  }

  flush(now: number): void {
    if (!this.isPending || this.#budget.take(now) === 0) return
    this.#visible[this.#nextSlot] = this.#due
    this.#write(this.#nextSlot, this.#due, this.#omitted)
    this.#nextSlot = (this.#nextSlot + 1) % noticeLimits.visible
    this.#due = new Map()
    this.#omitted = 0
  }

  #write(slot: number, items: Map<string, Item>, omitted: number): void {
    const { say } = this.#writer
    const all = [...items.values()]
    const hint = all.some(({ message }) => message.endsWith(soundHint(say))) ? soundHint(say) : ''
    const listed = all.map((item, n) => {
      const message = item.message.replace(soundHint(say), '') + (n === all.length - 1 ? hint : '')
      return message === item.message ? item : { ...item, message }
    })
    const excess = listed.length - Math.max(1, fittingCount(listed.toReversed(), listBytes))
    if (items.size === 0) return void this.#writer.clear(`notice${slot}`)
    const notice = notificationOf(say, listed.slice(excess), 'ended', omitted + excess)
    // The node replaces a notice before it answers a press, so the app would remove the replacement, which stops the sound.
    const buttons = notice.buttons?.map((button) => ({ ...button, keeps: true as const }))
    this.#writer.show(`notice${slot}`, buttons ? { ...notice, buttons } : notice)
  }
}
