/** When recipients asked for help, and when their requests ended. An alarm keeps only open requests, so its timeline supplies the others. */
import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'
import type { Alarm } from '../../../state/alarms/alarm.ts'
import type { TimelineRecord } from '../../../state/alarms/timeline-spans.ts'

export const helpEvents = ['help-requested', 'help-withdrawn', 'seen-safe', 'seen-safe-undone'] as const

type HelpTimes = Pick<AlarmRecipient, 'helpRequestedAt' | 'helpEndedAt'>

/** @param records those of `helpEvents`; an edge node has none */
export function helpTimes(
  { help, seenSafe }: Alarm,
  records: readonly TimelineRecord[],
): Map<number, HelpTimes> {
  const events = [
    ...help.map(({ personNo, at }) => ({ personNo, at, event: 'help-requested' })),
    ...seenSafe.flatMap(({ personNo, at, help: ended }) =>
      ended
        ? [
            { personNo, at: ended.at, event: 'help-requested' },
            { personNo, at, event: 'seen-safe' },
          ]
        : [],
    ),
    ...records.flatMap(({ event, spans }) =>
      spans.flatMap(([firstAt, lastAt, , people]) =>
        people.flatMap((personNo) => [firstAt, lastAt].map((at) => ({ personNo, at, event }))),
      ),
    ),
  ].sort((a, b) => a.at - b.at)
  const times = new Map<number, HelpTimes>()
  const open = new Set(help.map(({ personNo }) => personNo))
  for (const [personNo, own] of Map.groupBy(events, (each) => each.personNo)) {
    const request = own.find(({ event }) => event === 'help-requested')
    if (request === undefined) continue
    // Undoing a mark restores the request that it ended.
    const start =
      own.findLast(({ event }) => event === 'help-requested' || event === 'seen-safe-undone') ?? request
    const end = own.find(
      ({ event, at }) => (event === 'help-withdrawn' || event === 'seen-safe') && at >= start.at,
    )
    times.set(personNo, {
      helpRequestedAt: request.at,
      ...(end && !open.has(personNo) && { helpEndedAt: end.at }),
    })
  }
  return times
}
