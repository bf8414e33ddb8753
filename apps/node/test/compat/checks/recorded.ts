import type { AlarmTimeline } from '@holdfast/api/contract/alarm-timeline'
import { expect } from 'vitest'
import type { RecordedQuery } from '../fixture.ts'
import type { FixtureNode } from '../fixture-node.ts'
import { storedFields } from '../stored-fields.ts'
import { corrected } from './corrections.ts'

/** A node records whom it rings with a delay, and rings again after its start. Such events are missing from the recorded timeline. */
function withoutLaterRings(recorded: AlarmTimeline, now: AlarmTimeline): AlarmTimeline {
  const isLater = ({ event, at }: AlarmTimeline['events'][number]) =>
    ['sent', 'skipped'].includes(event) && !recorded.events.some((each) => each.at === at)
  return { ...now, events: now.events.filter((each) => !isLater(each)) }
}

/** Compares this version's result of a query with that of the release. It may have new fields. */
export function expectResult(
  version: string,
  { as, procedure, input, result }: RecordedQuery,
  now: unknown,
): void {
  const actual =
    procedure === 'alarms.timeline' ? withoutLaterRings(result as AlarmTimeline, now as AlarmTimeline) : now
  expect
    .soft({ now: storedFields(actual, procedure) }, `${procedure} ${JSON.stringify(input)} as ${as}`)
    .toMatchObject({ now: storedFields(corrected(version, procedure, result), procedure) })
}

/** Repeats a query. */
export async function expectRecorded(
  version: string,
  node: FixtureNode,
  token: string,
  query: RecordedQuery,
): Promise<void> {
  expectResult(version, query, await node.query(token, query.procedure, query.input))
}
