import { expect, test } from 'vitest'
import { type Alarm, newAlarm } from '../state/alarms/alarm.ts'
import { alarmRowOf } from '../state/alarms/alarm-rows.ts'
import { TestMachine } from '../state/machine-fixture.ts'
import { type AlarmStatistics, type AlarmStatisticsQuestion, alarmStatistics } from './alarm-statistics.ts'

let lastId = 0
function alarm(fields: Partial<Alarm> = {}): Alarm {
  const message = { id: `p ${++lastId}`, channelNo: 1, senderNo: 1, seq: 5, priority: 2, at: 1000 }
  const content = { clientId: '', position: 5, digest: '', isFromPerson: false }
  return { ...newAlarm({ ...message, ...content }, { withinMs: 60_000, from: 'any' }), ...fields }
}
const takenAfter = (ms: number): Partial<Alarm> => ({ taken: { personNo: 2, at: 1000 + ms } })

/** The reader has channel 1 from sequence 5 on. */
function count(
  stored: Alarm[],
  question: Partial<AlarmStatisticsQuestion> = {},
  events: [Alarm, string, string, number][] = [],
): AlarmStatistics | null {
  using machine = new TestMachine()
  for (const [{ id }, event, detail, at] of events)
    machine.db
      .prepare('INSERT INTO alarm_event VALUES (?, ?, ?, ?, ?)')
      .run(id, event, detail, at, `[[${at},${at},1,[0]]]`)
  for (const row of stored.map(alarmRowOf)) {
    const names = Object.keys(row)
    machine.db.prepare(`INSERT INTO alarm (${names}) VALUES (${names.map((name) => `@${name}`)})`).run(row)
  }
  const defaults = {
    firstSeqs: new Map([[1, 5]]),
    boundaries: [1000, 2000, 2500, 4000],
    queued: [],
    maxAlarms: 100,
    now: 4000,
  }
  return alarmStatistics(machine.db, { ...defaults, ...question })
}

const positions = [
  { name: 'stored', of: (alarms: Alarm[]) => count(alarms) },
  { name: 'queued', of: (queued: Alarm[]) => count([], { queued }) },
  { name: 'stored and queued', of: (queued: Alarm[]) => count(queued, { queued }) },
]

test.each(positions)(
  '$name: the first acknowledgement counts, and copies only mark their original',
  ({ of }) => {
    const reopened = alarm({ ...takenAfter(9000), firstTakenAt: 1020 })
    const copies = [1, 2].map((channelNo) =>
      alarm({ channelNo, escalates: reopened.id, step: 1, ...takenAfter(1) }),
    )
    const others = [
      takenAfter(-5),
      takenAfter(100),
      { ...takenAfter(300), step: 1 },
      { grouped: 7, priority: 0 },
    ].map(alarm)
    expect(of([reopened, ...copies, ...others])?.total).toEqual({
      alarms: 5,
      repeats: 7,
      acknowledged: 4,
      escalated: 2,
      escalatedShare: 0.4,
      ackMedianMs: 60,
      ackP90Ms: 240,
      priorities: {
        urgent: { alarms: 4, share: 0.8 },
        high: { alarms: 0, share: 0 },
        normal: { alarms: 1, share: 0.2 },
      },
    })
  },
)

test.each(positions)('$name: only readable alarms in the period count', ({ of }) => {
  const timed = [999, 1000, 1999, 2500, 3000, 3999, 4000].map((at) => alarm({ at }))
  expect(of([...timed, alarm({ seq: 4 }), alarm({ channelNo: 2 })])).toMatchObject({
    total: { alarms: 5 },
    days: [
      { alarms: 2 },
      { alarms: 0, escalatedShare: null, ackMedianMs: null, ackP90Ms: null },
      { alarms: 3 },
    ],
  })
})

test('queued and stored rows complete each other', () => {
  const [answered, escalatedHere] = [alarm(), alarm()]
  const stored = [answered, escalatedHere, alarm({ escalates: answered.id })]
  const queued = [
    { ...answered, ...takenAfter(40) },
    ...[{ channelNo: 2, escalates: escalatedHere.id }, { channelNo: 2 }, {}].map((each) =>
      alarm({ ...each, seq: 0 }),
    ),
  ]
  expect(count(stored, { queued })?.total).toMatchObject({
    alarms: 3,
    escalated: 2,
    ackMedianMs: 40,
    ackP90Ms: 40,
  })
})

test('the 10 noisiest sources are ranked by alarms, then repeats', () => {
  const once = Array.from({ length: 12 }, (_, senderNo) =>
    alarm({ senderNo, grouped: senderNo === 10 ? 9 : 0 }),
  )
  const sources = count([...once, alarm({ senderNo: 11 })])?.sources
  expect(sources?.map(({ senderNo }) => senderNo)).toEqual([11, 10, 0, 1, 2, 3, 4, 5, 6, 7])
})

test('too many alarms give no figures', () => {
  expect(count([alarm(), alarm()], { maxAlarms: 2 })?.total.alarms).toBe(2)
  expect(count([alarm(), alarm()], { maxAlarms: 1 })).toBeNull()
})

test('the time to acknowledge includes the wait in a spool, but not that of a later report', () => {
  const [delayed, joined] = [alarm(takenAfter(77)), alarm(takenAfter(77))]
  const median = (each: Alarm, at: number) =>
    count([each], {}, [[each, 'spooled', '{}', at]])?.total.ackMedianMs
  expect([median(delayed, 914), median(joined, 1050)]).toEqual([163, 77])
})

const [minute, hour] = [60_000, 3_600_000]

test('a flood has more than 10 alarms in any 10 minutes, and overlapping windows are 1 flood', () => {
  const burst = (start: number, alarms: number, everyMs: number, fields = {}) =>
    Array.from({ length: alarms }, (_, n) => alarm({ at: start + n * everyMs, ...fields }))
  const alarms = [
    ...burst(hour, 10, 1000),
    ...burst(2 * hour, 11, minute),
    ...burst(3 * hour - 5000, 11, 1000),
    ...burst(4 * hour, 30, 50_000),
    ...burst(5 * hour, 20, 1000, { wasSilenced: true }),
  ]
  expect(count(alarms, { boundaries: [0, 24 * hour] })?.floods).toEqual({
    count: 2,
    alarms: 41,
    largest: [
      { from: 4 * hour, to: 4 * hour + 29 * 50_000, alarms: 30, peak: 12 },
      { from: 3 * hour - 5000, to: 3 * hour + 5000, alarms: 11, peak: 11 },
    ],
  })
})

test('a fault is long-standing after 24 hours, also if it began before the period or rang again meanwhile', () => {
  const closed = { reason: 'acknowledged', at: 0, by: 2 } as const
  const fault = (seq: number, alarmKey: string | null, atHour: number, fields: Partial<Alarm> = {}) =>
    alarm({ seq, alarmKey, at: atHour * hour, closed, state: 'taken', ...fields })
  const clearedAt = (atHour: number) => ({ state: 'ended', clearedAt: atHour * hour }) as const
  const replaced = [
    fault(10, 'repeats', 60, clearedAt(90)),
    fault(11, 'repeats', 70, clearedAt(90)),
    fault(13, 'returns', 10, clearedAt(11)),
  ]
  const alarms = [
    ...replaced,
    fault(12, 'repeats', 80, clearedAt(90)),
    fault(14, 'returns', 90),
    fault(4, 'unreadable', 0),
    fault(5, 'dead sensor', 1),
    fault(6, 'fixed before the period', 2, clearedAt(47)),
    fault(7, 'exactly 24 hours', 76),
    fault(8, null, 50, { closed: null, state: 'ringing' }),
  ]
  const events = replaced.map((each) => [each, 'ended', '{"reason":"replaced"}', 0])
  expect(
    count(alarms, { boundaries: [48 * hour, 120 * hour], now: 100 * hour }, events)?.longStanding,
  ).toMatchObject({
    count: 2,
    longest: [
      { seq: 5, since: hour, clearedAt: null, durationMs: 99 * hour },
      { seq: 12, since: 60 * hour, clearedAt: 90 * hour, durationMs: 30 * hour },
    ],
  })
})
