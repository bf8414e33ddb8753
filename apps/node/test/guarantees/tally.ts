/** Counts the outcomes in a ledger: `sent` = `rung` + `read` + `withdrawn` + `missed`. */
import { contains, type Fault, type History } from './history.ts'
import { needlessRings } from './needless.ts'
import { lastedAt, type Period } from './periods.ts'

export interface Tally {
  /** The reports and edits that must ring, including refused ones. */
  sent: number
  /** Its own whole text rang at least 1 device. A ring that only counts it ("5 more") is not enough. */
  rung: number
  /** It did not ring, but a person acknowledged a silent display of its whole text, such as the alarm list. */
  read: number
  /** It did not ring, and was edited, cancelled, or cleared during maintenance, before any recipient was reachable for `graceMs`. */
  withdrawn: number
  /** All others, even if an alert reported them. */
  missed: number
  /** The rings, not texts, that the table of alarm states forbids. */
  needless: number
  /** An escalation carried its whole text. */
  escalated: number
  /** The reports that are only counted. */
  repeats: number
  /** The sender got an error. */
  refused: number
}

/** The time at which the same text was sent as another fault. Later displays count for that one. */
const reusedAt = (fault: Fault, { faults }: History): number =>
  faults.find(({ sent }) => sent.at > fault.sent.at && sent.marker === fault.sent.marker)?.sent.at ?? Infinity

export function outcomeOf(
  fault: Fault,
  history: History,
  graceMs: number,
): 'rung' | 'read' | 'withdrawn' | 'missed' {
  const { sent, displays, presses, withdrawn, isRetracted } = fault
  const outcomeBy = (end: number) => {
    if (displays.some(({ rings, person, at }) => rings && person !== sent.sender && at < end)) return 'rung'
    return presses.some(({ display }) => display.at < end) ? 'read' : undefined
  }
  const outcome = outcomeBy(reusedAt(fault, history))
  if (outcome !== undefined) return outcome
  if (withdrawn === undefined || couldRing(fault, history, withdrawn.at, graceMs)) return 'missed'
  // A fault that returns before it could ring is still the same alarm.
  return outcomeBy(Infinity) ?? (isRetracted ? 'withdrawn' : 'missed')
}

/** Whether a recipient was reachable for `graceMs` before `end`. */
export const couldRing = (fault: Fault, history: History, end: number, graceMs: number): boolean =>
  history.opportunities(fault, end).some(({ periods }) => lastedAt(periods, graceMs) < Infinity)

export const isEscalated = ({ sent }: Fault, { escalations }: History, { start, end }: Period): boolean =>
  escalations.some(
    ({ at, text }) => at >= start && at <= end && text.includes(sent.marker) && contains(text, sent.text),
  )

export function tallyOf(history: History, graceMs: number): Tally {
  const tally = sumTallies([])
  tally.refused = history.ledger.all('sent').filter(({ told }) => told === 'refused').length
  tally.needless = needlessRings(history, graceMs).length
  for (const fault of history.faults) {
    tally.sent++
    tally[outcomeOf(fault, history, graceMs)]++
    tally.repeats += fault.repeats.length
    if (isEscalated(fault, history, { start: fault.sent.at, end: reusedAt(fault, history) }))
      tally.escalated++
  }
  return tally
}

export function sumTallies(tallies: readonly Tally[]): Tally {
  const sum = {
    sent: 0,
    rung: 0,
    read: 0,
    withdrawn: 0,
    missed: 0,
    needless: 0,
    escalated: 0,
    repeats: 0,
    refused: 0,
  }
  for (const tally of tallies)
    for (const name of Object.keys(sum) as (keyof Tally)[]) sum[name] += tally[name]
  return sum
}

export const formatTally = (tally: Tally): string =>
  Object.entries(tally)
    .map(([name, count]) => `${name} ${count}`)
    .join(', ')
