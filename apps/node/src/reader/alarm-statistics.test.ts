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
function count(stored: Alarm[], question: Partial<AlarmStatisticsQuestion> = {}): AlarmStatistics | null {
  using machine = new TestMachine()
  for (const row of stored.map(alarmRowOf)) {
    const names = Object.keys(row)
    machine.db.prepare(`INSERT INTO alarm (${names}) VALUES (${names.map((name) => `@${name}`)})`).run(row)
  }
  const defaults = {
    firstSeqs: new Map([[1, 5]]),
    boundaries: [1000, 2000, 2500, 4000],
    queued: [],
    maxAlarms: 100,
  }
  return alarmStatistics(machine.db, { ...defaults, ...question })
}

const places = [
  { name: 'stored', of: (alarms: Alarm[]) => count(alarms) },
  { name: 'queued', of: (queued: Alarm[]) => count([], { queued }) },
  { name: 'stored and queued', of: (queued: Alarm[]) => count(queued, { queued }) },
]

test.each(places)(
  '$name: the first acknowledgement counts, and copies only mark their original',
  ({ of }) => {
    const reopened = alarm({ ...takenAfter(9000), firstTakenAt: 1020 })
    const copies = [1, 2].map((channelNo) =>
      alarm({ channelNo, escalates: reopened.id, step: 1, ...takenAfter(1) }),
    )
    const others = [takenAfter(-5), takenAfter(100), { ...takenAfter(300), step: 1 }, { grouped: 7 }].map(
      alarm,
    )
    expect(of([reopened, ...copies, ...others])?.total).toEqual({
      alarms: 5,
      repeats: 7,
      acknowledged: 4,
      escalated: 2,
      escalatedShare: 0.4,
      ackMedianMs: 60,
      ackP90Ms: 240,
    })
  },
)

test.each(places)('$name: only readable alarms in the period count', ({ of }) => {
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
