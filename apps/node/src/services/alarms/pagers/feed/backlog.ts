/** The order in which alarms get a place on a phone. */
import { firstOf } from '../../../../platform/first-of.ts'
import type { Item } from './notifications.ts'
import type { EventHead } from './ntfy-events.ts'

export interface Ask {
  id: string
  /** With `new` and `updated`, the phone has not shown the text yet. */
  cause: 'new' | 'updated' | 'reminder'
  /** The ID and time of its message, if the cursor may move there. */
  head?: EventHead | undefined
}

export interface Listed extends Ask {
  item: Item
}

const subjects = new WeakMap<Item, string>()

/** Equal for texts that differ only in numbers, as those of a storm do. */
export const subjectOf = ({ item }: Listed): string =>
  subjects.get(item) ?? (subjects.set(item, item.message.replaceAll(/\d+/g, '')).get(item) as string)

const senderOf = ({ id }: Ask): string => id.slice(0, id.indexOf(' '))

/** The order of the browser's banner: priority, then roll calls and requests for help, then the earliest deadline. */
function isStricter(a: Item, b: Item): boolean {
  if (a.priority !== b.priority) return a.priority > b.priority
  if (a.isAboutPeople !== b.isAboutPeople) return a.isAboutPeople === true
  return (a.dueAt ?? Infinity) < (b.dueAt ?? Infinity)
}

export const byStrictness = (a: Item, b: Item): number => (isStricter(a, b) ? -1 : Number(isStricter(b, a)))

/** The first of equally strict alarms wins. */
export function strictestOf(...lists: Iterable<Listed>[]): Listed | undefined {
  let strictest: Listed | undefined
  for (const list of lists)
    for (const each of list)
      if (strictest === undefined || isStricter(each.item, strictest.item)) strictest = each
  return strictest
}

/** Yields 1 value of each source in turn. A source is opened at its first turn. */
function* inTurns<S, T>(sources: Iterable<S>, open: (source: S) => Iterator<T>): Generator<T> {
  const remaining: Iterator<T>[] = []
  for (const source of sources) {
    const values = open(source)
    const { done, value } = values.next()
    if (done) continue
    remaining.push(values)
    yield value
  }
  if (remaining.length > 0) yield* inTurns(remaining, (values) => values)
}

/** By sender, subject and alarm ID, each in the order of their turns. */
type Tier = Map<string, Map<string, Map<string, Listed>>>

/**
 * Unseen alarms precede reminders. Among both, senders take turns, and so do each sender's subjects, so that a storm cannot
 * bury another fault. The limit on open alarms limits its size.
 */
export class Backlog {
  readonly byId = new Map<string, Listed>()
  readonly #unseen: Tier = new Map()
  readonly #reminders: Tier = new Map()

  /** @param alarm must not be in the backlog */
  add(alarm: Listed): void {
    const [tier, sender, subject] = [this.#tierOf(alarm), senderOf(alarm), subjectOf(alarm)]
    const bySubject = tier.get(sender) ?? new Map()
    tier.set(sender, bySubject.set(subject, (bySubject.get(subject) ?? new Map()).set(alarm.id, alarm)))
    this.byId.set(alarm.id, alarm)
  }

  /** Also ends the turn of the alarm's sender and subject. */
  delete(id: string): void {
    const alarm = this.byId.get(id)
    if (alarm === undefined) return
    const [tier, sender, subject] = [this.#tierOf(alarm), senderOf(alarm), subjectOf(alarm)]
    const bySubject = tier.get(sender)
    this.byId.delete(id)
    bySubject?.get(subject)?.delete(id)
    if (bySubject) endTurn(bySubject, subject)
    endTurn(tier, sender)
  }

  /** @param leader goes first, if it is in this backlog */
  next(count: number, leader: Listed | undefined): Listed[] {
    const first = this.byId.get(leader?.id ?? '')
    const inOrder = [this.#unseen, this.#reminders].flatMap((tier) =>
      firstOf(
        inTurns(tier.values(), (bySubject) => inTurns(bySubject.values(), (byId) => byId.values())),
        count,
      ),
    )
    return [...new Set(first ? [first, ...inOrder] : inOrder)].slice(0, count)
  }

  #tierOf({ cause }: Ask): Tier {
    return cause === 'reminder' ? this.#reminders : this.#unseen
  }
}

function endTurn<T extends { size: number }>(queues: Map<string, T>, key: string): void {
  const queue = queues.get(key)
  queues.delete(key)
  if (queue?.size) queues.set(key, queue)
}
