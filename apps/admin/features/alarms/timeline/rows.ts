/** Selects and groups the events that the panel shows. */
import {
  type AlarmTimeline,
  isAboutRecipient,
  type TimelineEvent,
} from '@holdfast/api/contract/alarm-timeline'

/** Equal events within this time share a row, so that the answers to a roll call take 1 row per minute. */
const groupMs = 60_000
/** With fewer people, each event keeps its own row and time. */
const groupFromPeople = 12

export interface Row {
  event: TimelineEvent
  /** The time of the latest event in the row. */
  lastAt: number
}

/** The events of the whole alarm stay, because they explain those of a person. */
export function eventsFor({ events }: AlarmTimeline, isWanted: (index: number) => boolean): TimelineEvent[] {
  return events.flatMap((each) => {
    if (!isAboutRecipient(each)) return each
    const people = each.people.filter(isWanted)
    return people.length === 0 ? [] : { ...each, people }
  })
}

export function rowsOf(events: readonly TimelineEvent[]): Row[] {
  const isLarge =
    new Set(events.filter(isAboutRecipient).flatMap(({ people }) => people)).size >= groupFromPeople
  const rows: Row[] = []
  const open = new Map<string, Row>()
  for (const event of events) {
    const { at, people, times, lastAt, ...kind } = event
    const key = JSON.stringify(kind)
    const row = open.get(key)
    // A row does not reach across an event of the whole alarm.
    if (!isAboutRecipient(event)) open.clear()
    if (isLarge && isAboutRecipient(event) && row !== undefined && at - row.event.at < groupMs) {
      row.event.people.push(...people)
      row.lastAt = at
      // The people of a row have different counts, which a search for 1 person shows.
      if (row.event.times !== times) delete row.event.times
      else if (lastAt !== undefined) row.event.lastAt = Math.max(lastAt, row.event.lastAt ?? 0)
      continue
    }
    const added = { event: { ...event, people: [...people] }, lastAt: at }
    open.set(key, added)
    rows.push(added)
  }
  return rows
}
