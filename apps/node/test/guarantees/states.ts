/** The table of alarm states in docs/concepts/alarms.md, restated without the product's code. */
import type { Priority, Sent } from './ledger.ts'

export const rank: Record<Priority, number> = { normal: 0, high: 1, urgent: 2 }

export type State = 'ringing' | 'taken' | 'cleared' | 'ended'

/**
 * - `same`: the same report again, or a new reading.
 * - `known`: it is also known to be the same fault, because it names the occurrence or its source repeats while active.
 * - `changed`: another text, or stricter terms.
 */
type Report = 'known' | 'same' | 'changed'

// biome-ignore format: a table
const mustRing: Record<State, Record<Report, boolean>> = {
  ringing: { known: false, same: false, changed: true },
  taken:   { known: false, same: true,  changed: true },
  cleared: { known: true,  same: true,  changed: true },
  ended:   { known: true,  same: true,  changed: true },
}

/** The times at which things happened to an alarm. Infinity: never. */
export interface Events {
  takenAt: number
  clearedAt: number
  cancelledAt: number
}

function stateAt(at: number, { takenAt, clearedAt, cancelledAt }: Events): State {
  if (cancelledAt <= at) return 'ended'
  if (clearedAt <= at) return takenAt <= at ? 'ended' : 'cleared'
  return takenAt <= at ? 'taken' : 'ringing'
}

function reportOf(next: Sent, first: Sent, takenForMs: number): Report {
  const isStricter = rank[next.priority] > rank[first.priority] || next.withinMs < first.withinMs
  const isOtherText = next.text !== first.text && !next.isReading
  // A person who asks everyone again wants new answers.
  if (isStricter || isOtherText || next.occurrence !== first.occurrence || next.from === 'all')
    return 'changed'
  return next.occurrence !== undefined || takenForMs < (next.ringAgainMs ?? 0) ? 'known' : 'same'
}

/** Whether a further report about the fault of `first` must ring. Otherwise it must not. */
export function ringsAgain(next: Sent & { at: number }, first: Sent, events: Events): boolean {
  const state = stateAt(next.at, events)
  const isStillRinging = state === 'cleared' && first.isLatching
  return mustRing[isStillRinging ? 'ringing' : state][reportOf(next, first, next.at - events.takenAt)]
}
