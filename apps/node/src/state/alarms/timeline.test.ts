import { timelineLimits } from '@holdfast/api/contract/alarm-timeline'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { anna, ben, facility, olga } from '../../../test/alarm-machine.ts'
import { cases } from '../../../test/effort.ts'
import { seedOr } from '../../../test/seed.ts'
import { systemActor } from '../commands.ts'
import { storedRecords } from './timeline-rows.ts'
import { mergeSpans, type Span, spanOf, type TimelineRecord } from './timeline-spans.ts'

const sent = (alarm: string, detail: object, ...spans: Span[]): TimelineRecord => ({
  ...{ alarm, event: 'sent', spans },
  detail: { node: 'node1', ...detail },
})

test('merging keeps every count and the first and last time, ignores a retry, and limits the spans', async () => {
  const rounds = fc.array(fc.uniqueArray(fc.integer({ min: 1, max: 5 }), { minLength: 1 }), { maxLength: 60 })
  await fc.assert(
    fc.property(rounds, fc.boolean(), (people, isRepeat) => {
      const record = sent('a', isRepeat ? { reason: 'repeat' } : {})
      for (const [at, rung] of people.entries())
        for (const _attempt of [1, 2]) record.spans = mergeSpans(record, [spanOf(at, rung)])
      for (const personNo of new Set(people.flat())) {
        const own = record.spans.filter((span) => span[3].includes(personNo))
        const times = [...people.keys()].filter((at) => people[at].includes(personNo))
        expect(own.reduce((sum, span) => sum + span[2], 0)).toBe(times.length)
        expect([own[0][0], own.at(-1)[1]]).toEqual([times[0], times.at(-1)])
        expect(own).toHaveLength(Math.min(times.length, isRepeat ? 1 : timelineLimits.occurrences))
      }
    }),
    { numRuns: cases(100), seed: seedOr(1) },
  )
})

test('repeats to 2,000 people stay 1 span', () => {
  const people = Array.from({ length: 2000 }, (_, index) => index + 1)
  const record = sent('a', { reason: 'repeat' })
  for (let at = 0; at < 30; at++) record.spans = mergeSpans(record, [spanOf(at, people)])
  expect(record.spans).toEqual([[0, 29, 30, people]])
})

function recorded() {
  const alarms = facility()
  const { db } = alarms.machine
  const reader = { all: (sql, ...args) => db.prepare(sql).all(...args) }
  return {
    ...alarms,
    record: (...records) => alarms.machine.control('alarm.record', { records }, systemActor),
    stored: (id) => storedRecords(reader, id),
    count: () => db.prepare('SELECT count(*) FROM alarm_event').pluck().get(),
  }
}

test('nodes can add only a limited number of kinds, which leaves room for the answers', () => {
  const { send, alarm, record, stored, perform } = recorded()
  const first = send('Pump')
  const { id } = alarm(first)
  record(
    ...Array.from({ length: timelineLimits.kinds + 5 }, (_, n) =>
      sent(id, { node: `n${n}` }, spanOf(1, [ben])),
    ),
  )
  perform(olga, { t: 'remind', seq: first.seq })
  expect(stored(id)).toHaveLength(timelineLimits.kinds + 1)
})

test('retention removes a timeline, and a late record does not bring it back', () => {
  const { machine, send, alarm, record, count, answer, clear, ...alarms } = recorded()
  const first = send('Pump')
  const { id } = alarm(first)
  record(sent(id, {}, spanOf(1, [ben])))
  answer(ben, first)
  const { seq, ref } = clear()
  expect(alarms.stored(id).map(({ event, spans }) => [event, spans[0][3]])).toEqual([
    ['all-clear', [anna]],
    ['sent', [ben]],
  ])
  machine.control('channel.expire', { id: ref.channel, floor: seq + 1 }, systemActor)
  record(sent(id, {}, spanOf(2, [ben])))
  expect(count()).toBe(0)
})
