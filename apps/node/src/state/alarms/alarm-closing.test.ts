import { expect, test } from 'vitest'
import { systemActor } from '../commands.ts'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'
import { AlarmRows } from './alarm-rows.ts'

// Channels 1 and 2 have olga (manager), anna, ben and cara.
const [olga, anna, ben, cara] = [1, 2, 3, 4] as const
const any = { withinMs: 60_000, from: 'any' }
const all = { ...any, from: 'all' }

/** Cara is the alarm program. */
function facility(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  const sql = 'INSERT INTO setting (key, value, updatedAt) VALUES (?, ?, 0)'
  machine.db.prepare(sql).run('alarms.sender', JSON.stringify(idOf('p', cara)))
  machine.restart()
  return machine
}

let made = 0
function perform(machine: TestMachine, personNo: number, frame: object, channelNo = 1) {
  const whole = { t: 'send', channel: idOf('c', channelNo), id: `op${made++}`, body: 'Pump 3', ...frame }
  const operation = operationOf(whole as never, channelNo, personNo)
  const { outcomes, effects } = machine.apply([JSON.parse(operationText(operation))])
  const { value, refused } = outcomes[0] as { value?: { seq: number }; refused?: string[] }
  const ref = { channel: whole.channel, from: idOf('p', personNo), id: whole.id }
  return { seq: value?.seq ?? 0, code: refused?.[0], ref, effects }
}
const alarmAt = (machine: TestMachine, seq: number, channelNo = 1) =>
  AlarmRows.of(machine.db).ofMessage(channelNo, seq)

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
  // The alarm program cannot be suspended, so cara is an ordinary user here.
  using machine = new TestMachine().setUp().populate()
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
  expect(machine.control('person.eraseAndKeepName', { id: idOf('p', ben) })).toEqual({ value: null })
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
