/**
 * The storage format of timelines. A record is 1 kind of event of 1 alarm, with all its occurrences. People who share a time share
 * a span, and a person has a limited number of spans, so neither a roll call nor a day of repeats makes a record large.
 */
import {
  type TimelineDetails,
  type TimelineEventName,
  timelineLimits,
} from '@holdfast/api/contract/alarm-timeline'

/** It happened to these people `times` times from `at` to `lastAt`. The number 0 stands for nobody. */
export type Span = [at: number, lastAt: number, times: number, people: number[]]

export type RecordDetail = TimelineDetails & { reason?: string }

export interface TimelineRecord {
  /** `alarmId`; before it is stored, also that of a message that joined the alarm. */
  alarm: string
  event: TimelineEventName
  detail: RecordDetail
  spans: Span[]
}

type Occurrence = [at: number, lastAt: number, times: number]

export const spanOf = (at: number, people: readonly number[]): Span => [
  Math.floor(at),
  Math.floor(at),
  1,
  people.length === 0 ? [0] : [...people],
]

/** Equal details have the same text. */
export const detailText = (detail: RecordDetail): string => JSON.stringify(detail, Object.keys(detail).sort())

/** Adds spans to those of a record. An occurrence within one that the record has is a retry, and is ignored. */
export function mergeSpans({ event, detail, spans }: TimelineRecord, added: readonly Span[]): Span[] {
  const limit = event === 'received' || detail.reason === 'repeat' ? 1 : timelineLimits.occurrences
  const all = [...spans, ...added]
  // The usual case: nobody occurs twice.
  const people = all.flatMap((span) => span[3])
  if (new Set(people).size === people.length) return all.sort((a, b) => a[0] - b[0])
  const byPerson = new Map<number, Occurrence[]>()
  for (const [at, lastAt, times, named] of all)
    for (const personNo of named) {
      const own = byPerson.get(personNo)
      if (own === undefined) byPerson.set(personNo, [[at, lastAt, times]])
      else addOccurrence(own, [at, lastAt, times], limit)
    }
  const merged = new Map<string, Span>()
  for (const [personNo, own] of byPerson)
    for (const [at, lastAt, times] of own) {
      const key = `${at} ${lastAt} ${times}`
      if (merged.get(key)?.[3].push(personNo) === undefined) merged.set(key, [at, lastAt, times, [personNo]])
    }
  return [...merged.values()].sort((a, b) => a[0] - b[0])
}

function addOccurrence(own: Occurrence[], added: Occurrence, limit: number): void {
  if (own.some(([at, lastAt]) => at <= added[0] && added[1] <= lastAt)) return
  own.push(added)
  own.sort((a, b) => a[0] - b[0])
  if (own.length <= limit) return
  const [first, last] = own.splice(-2) as [Occurrence, Occurrence]
  own.push([first[0], Math.max(first[1], last[1]), first[2] + last[2]])
}
