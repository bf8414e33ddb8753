/** Counts the outcomes in a ledger: `sent` = `rung` + `read` + `withdrawn` + `missed`. */
import { contains, type Fault, type History } from './history.ts'
import { lastedAt, type Period } from './periods.ts'

export interface Tally {
  /** Alarms, changed texts and edits that were not refused. Unchanged repeats are not included. */
  sent: number
  /** Its own whole text rang at least 1 device. A ring that only counts it ("5 more") is not enough. */
  rung: number
  /** It did not ring, but a person acknowledged a silent display of its whole text, such as the alarm list. */
  read: number
  /** It did not ring, and its sender replaced, cleared or cancelled it before any recipient was reachable for `graceMs`. */
  withdrawn: number
  /** All others, even if an alert reported them. */
  missed: number
  /** It rang 1 device as a new alarm more often than it was sent or due again, or rang a person `graceMs` after that person took it. */
  doubled: number
  /** An escalation carried its whole text. */
  escalated: number
  /** Unchanged repeats, which need not ring. */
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
  const { sent, displays, presses, withdrawn } = fault
  const end = reusedAt(fault, history)
  if (displays.some(({ rings, person, at }) => rings && person !== sent.sender && at < end)) return 'rung'
  if (presses.some(({ display }) => display.at < end)) return 'read'
  if (withdrawn === undefined) return 'missed'
  const couldRing = history
    .opportunities(fault, withdrawn.at)
    .some(({ periods }) => lastedAt(periods, graceMs) < Infinity)
  return couldRing ? 'missed' : 'withdrawn'
}

export const isEscalated = ({ sent }: Fault, { escalations }: History, { start, end }: Period): boolean =>
  escalations.some(
    ({ at, text }) => at >= start && at <= end && text.includes(sent.marker) && contains(text, sent.text),
  )

export function isDoubled(fault: Fault, history: History, graceMs: number): boolean {
  const end = reusedAt(fault, history)
  const rings = fault.displays.filter(({ rings, at }) => rings && at < end)
  const asNew = Map.groupBy(
    rings.filter(({ kind }) => kind === 'alarm'),
    ({ device }) => device,
  )
  const audiences = history.audiences.get(fault.sent.marker) ?? []
  const allowed = (person = '') =>
    Math.max(1, audiences.filter(({ people }) => people.includes(person)).length) + fault.repeats.length
  if ([...asNew.values()].some((own) => own.length > allowed(own[0]?.person))) return true
  return fault.presses.some(
    ({ told, at, display }) =>
      fault.sent.from === 'any' &&
      told === 'accepted' &&
      rings.some((ring) => ring.person === display.person && ring.at > at + graceMs),
  )
}

export function tallyOf(history: History, graceMs: number): Tally {
  const tally = sumTallies([])
  tally.refused = history.ledger.all('sent').filter(({ told }) => told === 'refused').length
  for (const fault of history.faults) {
    tally.sent++
    tally[outcomeOf(fault, history, graceMs)]++
    tally.repeats += fault.repeats.length
    if (isDoubled(fault, history, graceMs)) tally.doubled++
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
    doubled: 0,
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
