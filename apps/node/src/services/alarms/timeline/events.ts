/** Turns the records of 1 alarm into its events. `people` still has person numbers here. */
import { type TimelineEvent, timelineEvents } from '@holdfast/api/contract/alarm-timeline'
import { detailText, mergeSpans, type TimelineRecord } from '../../../state/alarms/timeline-spans.ts'

/** Nodes that are cut off from each other ring a spooled alarm within this time, and a step posts its copies within it. */
const sameMomentMs = 2000

const rank = new Map(timelineEvents.map((name, index) => [name, index]))

export const inOrder = (a: TimelineEvent, b: TimelineEvent): number =>
  a.at - b.at || (rank.get(a.event) ?? 0) - (rank.get(b.event) ?? 0)

/** @param records may overlap, because a pending record may just have been stored */
export function eventsOf(records: readonly TimelineRecord[]): TimelineEvent[] {
  const kinds = Map.groupBy(records, ({ event, detail }) => `${event} ${detailText(detail)}`)
  const events = [...kinds.values()].flatMap(([first, ...others]) => {
    const { event, detail } = first as TimelineRecord
    const spans = mergeSpans(
      first as TimelineRecord,
      others.flatMap((other) => other.spans),
    )
    return spans.map(
      ([at, lastAt, times, people]) =>
        ({
          ...{ at, event, reason: null, ...detail },
          // `repeated` counts the further reports.
          ...(times > 1 && event !== 'received' && { times, lastAt }),
          people: people.filter((personNo) => personNo !== 0),
        }) as TimelineEvent,
    )
  })
  return withoutRestatements(withoutRungElsewhere(withoutSightings(events).sort(inOrder)))
}

/** "Seen safe" is stored as an acknowledgement too, but the person has not answered. */
function withoutSightings(events: TimelineEvent[]): TimelineEvent[] {
  const sightings = events.filter(({ event }) => event === 'seen-safe')
  const seen = new Set(sightings.flatMap(({ at, people }) => people.map((personNo) => `${at} ${personNo}`)))
  return events.flatMap((each) =>
    each.event === 'acknowledged'
      ? withPeople(each, (personNo) => !seen.has(`${each.at} ${personNo}`))
      : each,
  )
}

/** A node that was cut off cannot know whom the others rang, and they learn of its recovery after it has rung again. */
function withoutRungElsewhere(events: TimelineEvent[]): TimelineEvent[] {
  return events.flatMap((skip) => {
    if (skip.event !== 'skipped' || (skip.reason !== 'outage' && skip.reason !== 'no-quorum')) return skip
    const rings = events.filter(({ event, at }) => event === 'sent' && Math.abs(at - skip.at) <= sameMomentMs)
    const rung = new Set(rings.flatMap(({ people }) => people))
    return withPeople(skip, (personNo) => !rung.has(personNo))
  })
}

/** Nodes record the whole routing at each change, restart and failover. Only the differences are events. */
function withoutRestatements(events: TimelineEvent[]): TimelineEvent[] {
  const latest = new Map<string | number, string>()
  const isNews = (subject: string | number, state: string) =>
    latest.get(subject) !== state && Boolean(latest.set(subject, state))
  return events.flatMap((each) => {
    switch (each.event) {
      case 'revised':
      case 'reopened':
      case 'handed-back':
        latest.clear()
        return each
      case 'sent':
        for (const personNo of each.people) latest.delete(personNo)
        return each
      case 'skipped':
        return withPeople(each, (personNo) => isNews(personNo, each.reason))
      case 'on-duty':
        return isNews(`role ${each.role}`, each.people.toSorted().join()) ? each : []
      case 'silenced':
      case 'silence-ended':
      case 'fallback':
        return isNews('routing', `${each.event} ${each.reason} ${each.endsAt}`) ? each : []
      default:
        return each
    }
  })
}

/** A step posts 1 copy for each target. Those without a channel's name become 1 event, with all the people that they name. */
export function withMergedTargets(events: readonly TimelineEvent[]): TimelineEvent[] {
  const merged: TimelineEvent[] = []
  const latest = new Map<string, TimelineEvent>()
  for (const each of events) {
    const key = each.event === 'escalated' && !each.channel ? `${each.step} ${each.reason}` : null
    const first = key === null ? undefined : latest.get(key)
    if (first !== undefined && Math.abs(each.at - first.at) <= sameMomentMs) first.people.push(...each.people)
    else if (key === null) merged.push(each)
    else {
      const copy = { ...each, people: [...each.people] }
      latest.set(key, copy)
      merged.push(copy)
    }
  }
  return merged
}

/** The event for those of its people who pass the test; none if nobody does. */
export function withPeople(event: TimelineEvent, test: (personNo: number) => boolean): TimelineEvent[] {
  const people = event.people.filter(test)
  return people.length === 0 ? [] : [{ ...event, people }]
}
