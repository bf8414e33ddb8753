import fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { seedOr } from '../../../../test/seed.ts'
import { systemActor } from '../../commands.ts'
import { idOf, TestMachine } from '../../machine-fixture.ts'
import { operationOf, operationText } from '../../operations/codec.ts'
import { audienceOf } from '../alarm-access.ts'
import { alarmMessageOf } from '../alarm-message.ts'
import { AlarmOverlay } from '../alarm-overlay.ts'
import { AlarmRows } from '../alarm-rows.ts'
import { maxOpenAlarms, Rules030 } from './rules-0.3.ts'

// Channels 1 and 2 have olga (manager), anna, ben and cara.
const [olga, anna, ben, cara] = [1, 2, 3, 4] as const
const any = { withinMs: 60_000, from: 'any' }
const all = { ...any, from: 'all' }

/** Cara is the alarm program. */
function facility(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  const sql = 'INSERT INTO setting (key, value, updatedAt) VALUES (?, ?, 0)'
  machine.db.prepare(sql).run('alarms.sender', JSON.stringify(idOf('p', cara)))
  machine.db.exec("UPDATE node SET version = '0.3.0'")
  machine.restart()
  return machine
}

let made = 0
function perform(machine: TestMachine, personNo: number, frame: object, channelNo = 1) {
  const whole = { t: 'send', channel: idOf('c', channelNo), id: `op${made++}`, body: 'Pump 3', ...frame }
  const operation = operationOf(whole as never, channelNo, personNo)
  const { outcomes, at, effects } = machine.apply([JSON.parse(operationText(operation))])
  const { value, refused } = outcomes[0] as { value?: { seq: number; duplicate?: true }; refused?: string[] }
  const ref = { channel: whole.channel, from: idOf('p', personNo), id: whole.id }
  return {
    seq: value?.seq ?? 0,
    isNew: value && !value.duplicate,
    code: refused?.[0],
    ref,
    operation,
    at,
    effects,
  }
}
const alarmAt = (machine: TestMachine, seq: number, channelNo = 1) =>
  AlarmRows.of(machine.db).ofMessage(channelNo, seq)

test('an overlay predicts the state machine, and closing follows the rules', () => {
  const person = fc.constantFrom(olga, anna, ben)
  const key = fc.constantFrom('a', 'b', undefined)
  const step = fc.oneof(
    fc.record({ by: person, ack: fc.constantFrom(any, all), alarmKey: key }),
    fc.record({ by: person, allClear: fc.constant(true), alarmKey: key }),
    fc.record({
      by: fc.constant(cara),
      ack: fc.constant(any),
      step: fc.integer({ min: 1, max: 3 }),
      of: fc.nat(),
    }),
    {
      weight: 3,
      arbitrary: fc.record({
        by: fc.oneof(person, fc.constant(cara)),
        t: fc.constant('acknowledge'),
        of: fc.nat(),
      }),
    },
    fc.record({ by: person, t: fc.constantFrom('remind', 'cancelAlarm'), of: fc.nat() }),
  )
  type Step = { by: number; t?: string; of?: number; step?: number }
  const steps = fc.array(step as fc.Arbitrary<Step>, { minLength: 10, maxLength: 50 })
  using before = facility()
  const stored = AlarmRows.of(before.db)
  fc.assert(
    fc.property(steps, (list) => {
      using machine = facility()
      const rows = AlarmRows.of(machine.db)
      const overlay = new AlarmOverlay(stored)
      const rules = new Rules030(overlay, audienceOf(machine.machine.directory))
      const sent: (ReturnType<typeof perform> & { alarm: string })[] = []
      for (const { by, of = 0, step, ...frame } of list) {
        const pool = step === undefined ? sent : sent.filter(({ operation }) => operation.channelNo === 1)
        const target = pool[of % pool.length]
        if (frame.t === undefined) {
          if (step !== undefined && target === undefined) continue
          const escalates = step === undefined ? undefined : { ...target?.ref, step }
          const done = perform(machine, by, { ...frame, escalates }, escalates ? 2 : 1)
          const message = alarmMessageOf(
            done.operation,
            { seq: done.seq, position: done.seq, at: done.at },
            rows,
            machine.machine.directory,
          )
          const alarm = message && rules.post(message)
          if (alarm) sent.push({ ...done, alarm })
        } else if (target !== undefined) {
          const done = perform(machine, by, { ...frame, seq: target.seq }, target.operation.channelNo)
          const { alarm } = target
          if (done.code !== undefined) expect(['forbidden', 'conflict']).toContain(done.code)
          else if (frame.t === 'remind') rules.remind(alarm, done.ref.id)
          else if (frame.t === 'cancelAlarm') rules.close(alarm, 'cancelled', done.at, by)
          else expect(rules.acknowledge(alarm, { personNo: by, at: done.at, site: null })).toBe(done.isNew)
        }
      }
      expect(machine.db.prepare('SELECT count(*) FROM alarm').pluck().get()).toBe(overlay.alarms.size)
      for (const [id, alarm] of overlay.alarms) {
        expect(rows.get(id)).toEqual(alarm)
        expect(rows.countAcknowledged(id)).toBe(overlay.countAcknowledged(id))
        if (alarm.closed !== null || alarm.taken !== null)
          for (const escalation of rows.escalationsOf(id)) expect(escalation.closed).not.toBeNull()
        const isAnswered =
          alarm.ack.from === 'any'
            ? alarm.taken !== null
            : rows.countAcknowledged(id) === rows.recipients(id).length
        if (isAnswered) expect(alarm.closed).not.toBeNull()
        else if (alarm.escalates === null) expect(alarm.closed?.reason).not.toBe('acknowledged')
      }
    }),
    { seed: seedOr(33), numRuns: cases(25) },
  )
})

test('a storm joins the newest alarm, which an all-clear then leaves open', () => {
  using machine = facility()
  const sent = Array.from({ length: 100 }, (_, n) => perform(machine, anna, { ack: any, alarmKey: `k${n}` }))
  for (const alarmKey of ['k0', `k${maxOpenAlarms - 1}`]) perform(machine, anna, { allClear: true, alarmKey })
  const open = AlarmRows.of(machine.db).open()
  expect(open).toHaveLength(maxOpenAlarms - 1)
  expect(open.at(-1)).toMatchObject({ grouped: 100 - maxOpenAlarms, isMixed: true })
  expect(alarmAt(machine, sent.at(-1)?.seq ?? 0)).toEqual(open.at(-1))
})

test('beyond the limit, a new alarm does not join one that someone has acknowledged', () => {
  using machine = facility()
  for (let n = 0; n < maxOpenAlarms; n++)
    perform(machine, ben, { t: 'acknowledge', seq: perform(machine, anna, { ack: all }).seq })
  const [{ seq }] = [perform(machine, anna, { ack: all }), perform(machine, anna, { ack: all })]
  expect(alarmAt(machine, seq)).toMatchObject({ seq, taken: null, grouped: 1 })
})

test.each([
  ['a lower priority', { ack: all, priority: 'normal' }],
  ['a later deadline', { ack: { ...all, withinMs: 3_600_000 }, priority: 'urgent' }],
  ['fewer required acknowledgements', { ack: any, priority: 'urgent' }],
])('beyond the limit, a new alarm does not join one with %s', (_, lenient) => {
  using machine = facility()
  for (let n = 0; n < maxOpenAlarms; n++) perform(machine, anna, lenient)
  const strict = { ack: all, priority: 'urgent' }
  const [{ seq }] = [perform(machine, anna, strict), perform(machine, anna, strict)]
  expect(alarmAt(machine, seq)).toMatchObject({ seq, grouped: 1 })
})

test('archiving a channel cancels its alarms and their escalations', () => {
  using machine = facility()
  const { ref, seq } = perform(machine, anna, { ack: any })
  const step = perform(machine, cara, { ack: any, escalates: { ...ref, step: 1 } }, 2)
  const other = perform(machine, anna, { ack: any }, 2)
  machine.control('channel.archive', { id: idOf('c', 1), archived: true })
  expect([
    alarmAt(machine, seq),
    alarmAt(machine, step.seq, 2),
    alarmAt(machine, other.seq, 2),
  ]).toMatchObject([
    { closed: { reason: 'cancelled', by: olga } },
    { closed: { reason: 'cancelled' } },
    { closed: null },
  ])
})

test.each(['removed', 'suspended'])('an alarm closes when its last missing recipient is %s', (how) => {
  using machine = facility()
  const lose = (personNo: number) =>
    how === 'suspended'
      ? machine.control('person.suspend', { id: idOf('p', personNo) })
      : machine.control('channel.removeMembers', {
          ...{ id: idOf('c', 1), members: [idOf('p', personNo)] },
          ...{ groups: [], byRole: false },
        })
  const [{ seq }, unanswered] = [perform(machine, olga, { ack: all }), perform(machine, olga, { ack: all })]
  perform(machine, anna, { t: 'acknowledge', seq })
  lose(cara)
  expect(alarmAt(machine, seq)?.closed).toBeNull()
  lose(ben)
  expect(alarmAt(machine, seq)?.closed?.reason).toBe('acknowledged')
  lose(anna)
  expect(alarmAt(machine, unanswered.seq)?.closed).toBeNull()
})

test('only the alarm program escalates, and a step may precede its alarm', () => {
  using machine = facility()
  const escalates = { channel: idOf('c', 1), from: idOf('p', anna), id: 'late', step: 1 }
  expect(perform(machine, ben, { ack: any, escalates }, 2).code).toBe('forbidden')
  const step = perform(machine, cara, { ack: any, escalates }, 2)
  perform(machine, ben, { t: 'acknowledge', seq: step.seq }, 2)
  const { seq } = perform(machine, anna, { id: 'late', ack: any })
  expect(alarmAt(machine, seq)).toMatchObject({
    step: 1,
    taken: { personNo: ben },
    closed: { reason: 'acknowledged' },
  })
})

test('after the first, an acknowledgement changes one record; an erased recipient is not waited for', () => {
  using machine = facility()
  const { seq } = perform(machine, olga, { ack: all })
  perform(machine, anna, { t: 'acknowledge', seq })
  const { effects } = perform(machine, cara, { t: 'acknowledge', seq })
  expect(effects.filter(({ e }) => e !== 'audit')).toMatchObject([{ kind: 'acknowledgement' }])
  const second = perform(machine, olga, { ack: all })
  machine.control('person.suspend', { id: idOf('p', ben) })
  expect(machine.control('person.erase', { id: idOf('p', ben) })).toEqual({ value: null })
  for (const by of [anna, cara]) perform(machine, by, { t: 'acknowledge', seq: second.seq })
  expect(alarmAt(machine, second.seq)?.closed?.reason).toBe('acknowledged')
})

test('a resent or edited message keeps its alarm; deletion, expiry and retention end it', () => {
  using machine = facility()
  const frames = [0, 1, 2].map((n) => ({ id: `alarm${n}`, ack: all, alarmKey: `k${n}` }))
  const [deleted = 0, expired = 0, kept = 0] = frames.map((frame) => perform(machine, anna, frame).seq)
  perform(machine, anna, frames[2] ?? {})
  perform(machine, anna, { t: 'edit', seq: kept, body: 'Pump 4' })
  perform(machine, ben, { t: 'acknowledge', seq: kept })
  perform(machine, anna, { t: 'delete', seq: deleted })
  machine.control('alarm.expire', { ids: [alarmAt(machine, expired)?.id, 'unknown'] }, systemActor)
  expect([deleted, expired, kept].map((seq) => alarmAt(machine, seq))).toMatchObject([
    { closed: { reason: 'cancelled', by: anna } },
    { closed: { reason: 'expired', by: null } },
    { closed: null, grouped: 0, taken: { personNo: ben } },
  ])

  machine.db.exec('UPDATE channel SET retentionDays = 1')
  machine.restart()
  const { effects } = machine.apply(
    [[4, 'channel.expire', systemActor, { id: idOf('c', 1), floor: kept + 1 }]],
    200_000_000,
  )
  expect(effects).toContainEqual({ e: 'changed', kind: 'alarm', id: `${idOf('p', anna)} alarm2` })
  for (const table of [
    'alarm',
    'alarm_recipients',
    'acknowledgement',
    "change WHERE kind = 'acknowledgement'",
  ])
    expect(machine.db.prepare(`SELECT * FROM ${table}`).all()).toEqual([])
})
