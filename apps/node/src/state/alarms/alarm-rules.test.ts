import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { cases } from '../../../test/effort.ts'
import { seedOr } from '../../../test/seed.ts'
import { QueuedAlarms } from '../../services/alarms/runtime/queued-alarms.ts'
import { awaitsClearing } from '../../services/alarms/runtime/reopening/reopen-time.ts'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'
import { helpId, reopenId, timerOf } from './alarm.ts'
import { lifecycleLimits, stateOf } from './alarm-lifecycle.ts'
import { AlarmRows } from './alarm-rows.ts'
import { clearingFields } from './alarm-view.ts'

// Channels 1 and 2 have all 4. Anna is the equipment, and cara the alarm program.
const [olga, anna, ben, cara] = [1, 2, 3, 4]
const minute = 60_000
const any = { withinMs: minute, from: 'any' }
const rollCall = { ...any, from: 'all', rollCall: true }

function facility() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  const sql = (text) => {
    machine.db.exec(text)
    machine.machine.load()
  }
  sql(`INSERT INTO setting (key, value, updatedAt) VALUES ('alarms.sender', '"${idOf('p', cara)}"', 0);
    UPDATE person SET kind = 'service' WHERE no IN (${anna}, ${cara})`)
  const rows = AlarmRows.of(machine.db)
  const overlay = () =>
    new QueuedAlarms({
      rows,
      directory: machine.machine.directory,
      conversations: { sentBefore: () => null },
    })
  let now = minute
  const perform = (personNo, { channelNo = 1, writtenAt, seen, ...frame }) => {
    const ref = { channel: idOf('c', channelNo), from: idOf('p', personNo), id: `op${++now}` }
    const operation = {
      ...operationOf({ ...frame, channel: ref.channel, id: ref.id }, channelNo, personNo),
      writtenAt,
      seen,
    }
    const [{ value, refused }] = machine.apply([JSON.parse(operationText(operation))], now).outcomes
    return { ref, operation, channelNo, at: now, seq: value?.seq, code: refused?.[0] }
  }
  const send = (body, frame = {}, by = anna) =>
    perform(by, { t: 'send', body, ack: any, alarmKey: 'k', ...frame })
  const alarm = ({ channelNo, seq }) => rows.ofMessage(channelNo, seq)
  return {
    ...{ machine, rows, overlay, sql, perform, send, alarm },
    wait: (ms) => {
      now += ms
    },
    clear: (frame) => send('OK', { ack: undefined, allClear: true, ...frame }),
    answer: (by, { channelNo, seq, ref }, frame) =>
      perform(by, { t: 'acknowledge', channelNo, seq, shown: ref.id, ...frame }),
    escalate: ({ ref }, more) =>
      send('Copy', { channelNo: 2, alarmKey: undefined, escalates: { ...ref, step: 1, ...more } }, cara),
    text: (sent) => overlay().withContent(alarm(sent)).content.body,
  }
}

test('a joining message updates the text, only tightens the terms, and needs its own acknowledgement', () => {
  const { send, alarm, answer, text, perform } = facility()
  const first = send('72 C', { ack: { ...any, withinMs: 60 * minute } })
  const second = send('118 C', { priority: 'urgent' })
  const third = send('110 C', { ack: { ...any, withinMs: 5 * minute } })
  expect(alarm(third)).toMatchObject({ seq: first.seq, priority: 2, ack: any, grouped: 2, timer: null })
  expect(text(first)).toBe('110 C')
  expect(answer(ben, second).code).toBe('conflict')
  expect(answer(ben, first, { shown: undefined, seen: second.seq }).code).toBe('conflict')
  perform(anna, { t: 'delete', seq: third.seq })
  expect(text(first)).toBe('118 C')
  answer(ben, first, { shown: undefined })
  expect(stateOf(alarm(first))).toBe('taken')
})

test.each([
  ['an unchanged repeat', 29, {}, {}, true],
  ['a repeat after the timeout', 31, {}, {}, false],
  ['a late repeat of the same occurrence', 240, { occurrence: 'a' }, { occurrence: 'a' }, true],
  ['another occurrence', 0, { occurrence: 'a' }, { occurrence: 'b' }, false],
  ['another text', 0, {}, { body: 'Pump 2' }, false],
  ['a higher priority', 0, {}, { priority: 'urgent' }, false],
])('a taken alarm and %s', (_, minutes, before, after, isSilent) => {
  const { send, alarm, answer, wait, rows } = facility()
  answer(ben, send('Pump 1', before))
  wait(minutes * minute)
  const next = send('Pump 1', after)
  expect([stateOf(alarm(next)), rows.message(1, next.seq).data.repeats]).toEqual(
    isSilent ? ['taken', true] : ['open', undefined],
  )
})

test('a fault that returns keeps its deadline only if it was cleared recently and unacknowledged', () => {
  const { send, alarm, answer, clear, wait } = facility()
  const returns = (afterMs) => {
    clear()
    wait(afterMs)
    return send('Pump 1')
  }
  const sent = [send('Pump 1'), returns(1000), returns(1000), returns(2 * minute)]
  answer(ben, sent[3])
  sent.push(returns(1000))
  const alarms = sent.map(alarm)
  expect(alarms.map(timerOf)).toEqual([0, 0, 0, 3, 4].map((n) => alarms[n].id))
  expect(alarms.map(stateOf)).toEqual(['missed', 'missed', 'missed', 'ended', 'open'])
})

test('an all-clear covers subkeys, but neither other keys nor later reports', () => {
  const { send, alarm, clear } = facility()
  const sent = ['k', 'k\na', 'k2', 'k\nlater'].map((alarmKey) => send('Fault', { alarmKey }))
  clear({ writtenAt: sent[2].at })
  expect(sent.map((each) => stateOf(alarm(each)))).toEqual(['missed', 'missed', 'open', 'open'])
})

test('an all-clear that waited in the log leaves the reports open that its node did not know', () => {
  const { send, alarm, clear } = facility()
  const sent = ['k\nknown', 'k\nlater'].map((alarmKey) => send('Fault', { alarmKey }))
  clear({ intake: { clearsUntil: sent[0].at } })
  expect(sent.map((each) => stateOf(alarm(each)))).toEqual(['missed', 'open'])
})

test('in a storm, different faults stay separate, and the limit expires the least urgent', () => {
  const { send, alarm, rows, sql } = facility()
  const sent = Array.from({ length: 30 }, (_, n) =>
    send(`Fault ${n}`, { alarmKey: undefined, priority: n === 5 ? 'normal' : 'urgent' }),
  )
  expect(alarm(send('Fault 3', { alarmKey: undefined })).seq).toBe(sent[3].seq)
  expect(rows.open()).toHaveLength(30)
  const columns = 'channelNo, senderNo, priority, at, withinMs, ackFrom, step, grouped, isMixed, reminders'
  sql(`WITH RECURSIVE n(i) AS (SELECT 31 UNION ALL SELECT i + 1 FROM n WHERE i < ${lifecycleLimits.openAlarms})
    INSERT INTO alarm (id, seq, ${columns}) SELECT i, 1000 + i, ${columns} FROM n, alarm WHERE seq = ${sent[0].seq}`)
  expect([send('Ammonia'), sent[0], sent[5]].map((each) => alarm(each).closed?.reason)).toEqual([
    undefined,
    undefined,
    'expired',
  ])
})

test('an edit reopens a taken alarm, and its previous escalation cannot take it', () => {
  const { send, alarm, answer, perform, escalate, rows } = facility()
  const sent = send('SOUTH exit')
  const outdated = escalate(sent)
  answer(ben, sent)
  perform(anna, { t: 'edit', seq: sent.seq, body: 'SOUTH exit' })
  expect(stateOf(alarm(sent))).toBe('taken')
  const { ref } = perform(anna, { t: 'edit', seq: sent.seq, body: 'WEST exit' })
  expect(answer(olga, outdated).code).toBe('conflict')
  expect(alarm(sent)).toMatchObject({ closed: null, taken: null, step: 0, timer: `${ref.from} ${ref.id}` })
  expect(rows.acknowledgements(alarm(sent).id)).toEqual([])
  answer(olga, escalate(sent, { revision: ref.id }))
  expect(alarm(sent).closed).toMatchObject({ reason: 'acknowledged', by: olga })
})

test('the earliest taker is named in the alarm and its escalation', () => {
  const { send, alarm, answer, escalate } = facility()
  const sent = send('Pump 1')
  const copy = escalate(sent)
  answer(olga, copy)
  answer(ben, sent, { writtenAt: sent.at })
  for (const each of [sent, copy])
    expect(alarm(each)).toMatchObject({ taken: { personNo: ben }, closed: { by: ben } })
})

test('the next shift takes an alarm that precedes its history', () => {
  const { send, alarm, answer, machine, sql, rows } = facility()
  const change = { id: idOf('c', 1), members: [idOf('p', ben)], groups: [], byRole: false }
  machine.control('channel.removeMembers', change)
  const [sent, forAll] = [send('Pump 1'), send('Order', { ack: rollCall, alarmKey: 'other' })]
  sql(`INSERT INTO channel_member (channelId, personId, role, addedAt) VALUES ('${change.id}', '${change.members}', 'member', 0);
    INSERT INTO reads_from VALUES ('${change.id}', '${change.members}', 100)`)
  expect([answer(ben, sent).code, answer(ben, forAll).code]).toEqual([undefined, 'forbidden'])
  expect(rows.recipients(alarm(sent).id)).toEqual([olga, ben])
})

test("a drill's answers do not count for the next roll call, but survive a panel's steady repeats", () => {
  const { send, alarm, answer, wait, rows } = facility()
  const drill = send('Evacuate', { ack: rollCall })
  answer(ben, drill)
  const answersAfter = (ms) => {
    wait(ms)
    return rows.countAcknowledged(alarm(send('Evacuate', { ack: rollCall })).id)
  }
  expect([40_000, 40_000, 5 * minute].map(answersAfter)).toEqual([1, 1, 0])
})

test('a request for help reopens a roll call, and outlasts an edit and an all-clear', () => {
  const { send, alarm, answer, perform, clear, escalate } = facility()
  const sent = send('Evacuate', { ack: rollCall })
  for (const by of [olga, ben]) answer(by, sent, { answer: 'safe' })
  expect(stateOf(alarm(sent))).toBe('taken')
  answer(ben, sent, { answer: 'help' })
  const help = helpId(alarm(sent).help[0])
  const outdated = escalate(sent, { help })
  const edit = perform(anna, { t: 'edit', seq: sent.seq, body: 'Evacuate west' })
  expect(alarm(outdated).closed.reason).toBe('cancelled')
  const call = escalate(sent, { help, revision: edit.ref.id })
  clear()
  expect([alarm(sent), alarm(call)]).toMatchObject([
    { closed: null, help: [{ personNo: ben }] },
    { closed: null },
  ])
  for (const by of [olga, ben]) answer(by, sent, { answer: 'safe', shown: edit.ref.id })
  expect([alarm(sent).closed.reason, alarm(call).closed.reason]).toEqual(['acknowledged', 'all-clear'])
})

test("a program's all-clear leaves a roll call open for the missing people, and a person's ends it", () => {
  const { send, alarm, answer, clear } = facility()
  const sent = send('Evacuate', { ack: rollCall })
  const { at } = clear()
  answer(ben, sent, { answer: 'safe' })
  expect(alarm(sent)).toMatchObject({ closed: null, clearedAt: at })
  answer(olga, sent, { answer: 'safe' })
  expect(stateOf(alarm(sent))).toBe('ended')
  const drill = send('Drill', { ack: rollCall }, olga)
  send('Over', { ack: undefined, allClear: true }, olga)
  expect(alarm(drill).closed.reason).toBe('all-clear')
})

test("a roll call's escalation outlasts the first answer, and taking it reports nobody as safe", () => {
  const { send, alarm, answer, escalate, rows } = facility()
  const sent = send('Evacuate', { ack: rollCall })
  const copy = escalate(sent)
  answer(ben, sent)
  expect(alarm(copy).closed).toBeNull()
  answer(olga, copy)
  expect(alarm(sent)).toMatchObject({ closed: null, isEscalationTaken: true })
  expect(rows.hasAcknowledged(alarm(sent).id, olga)).toBe(false)
})

test('the list of missing people stops ringing once everyone has answered, even with a request for help', () => {
  const { send, alarm, answer, escalate } = facility()
  const sent = send('Evacuate', { ack: rollCall })
  const copy = escalate(sent)
  answer(ben, sent, { answer: 'help' })
  expect(alarm(copy).closed).toBeNull()
  answer(olga, sent, { answer: 'safe' })
  expect([alarm(sent).closed, alarm(copy).closed.reason]).toEqual([null, 'acknowledged'])
})

test('an alarm that 0.3.0 grouped shows all its faults, and follows the new rules after the update', () => {
  const { send, alarm, answer, text, sql } = facility()
  sql("UPDATE node SET version = '0.3.0'")
  const [sent] = [send('Filter'), send('Ammonia', { ack: rollCall }), send('Ammonia')]
  expect(alarm(sent)).toMatchObject({ ack: any, revision: null, digest: null, reportedAt: null })
  sql("UPDATE node SET version = '0.4.0'")
  expect(text(sent)).toBe('Ammonia\n\nFilter')
  const next = send('Ammonia rising')
  expect([answer(ben, sent).code, answer(ben, next).code]).toEqual(['conflict', undefined])
})

test('an alarm that 0.3.0 closed has ended, also after a node of 0.4.0 has reopened it', () => {
  const { send, alarm, answer, clear, sql, rows, machine } = facility()
  const isUncleared = (sent) => [
    awaitsClearing(rows, alarm(sent)),
    clearingFields(machine.machine.directory, { alarm: alarm(sent) }, ben).canClear === true,
  ]
  sql("UPDATE node SET version = '0.3.0'")
  const old = send('Pump 1')
  answer(ben, old)
  clear()
  sql("UPDATE node SET version = '0.4.0'")
  const current = send('Pump 2', { alarmKey: 'other' })
  answer(ben, current)
  expect([old, current].map(isUncleared)).toEqual([
    [false, false],
    [true, true],
  ])

  // Replicas of both versions must apply this command of a leader that runs 0.4.0.
  const id = reopenId(alarm(old))
  const frame = { t: 'reopenAlarm', channel: old.ref.channel, id, seq: old.seq }
  machine.apply([JSON.parse(operationText(operationOf(frame, 1, cara)))], 2 * minute)
  expect(stateOf(alarm(old))).toBe('open')
  answer(ben, old, { shown: id })
  expect([alarm(old).closed.reason, ...isUncleared(old)]).toEqual(['acknowledged', false, false])
})

test("a site's queue predicts the state machine", () => {
  const step = fc.record({
    t: fc.constantFrom('send', 'send', 'clear', 'edit', 'answer', 'answer', 'escalate'),
    body: fc.constantFrom('a', 'b'),
    ack: fc.constantFrom(any, any, rollCall),
    alarmKey: fc.constantFrom('k', 'k\n1', undefined),
    by: fc.constantFrom(olga, ben),
    answer: fc.constantFrom(undefined, 'safe', 'help'),
    of: fc.nat(),
  })
  const site = facility()
  const comparable = (source, id) => {
    const { alarm, content } = source.withContent(source.get(id))
    return {
      ...alarm,
      seq: 0,
      revisionSeq: 0,
      textSeq: 0,
      text: content.body,
      answers: source.countAcknowledged(id),
    }
  }
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 50 }), (steps) => {
    const [core, queue, sent] = [facility(), site.overlay(), []]
    for (const { t, body, ack, alarmKey, by, answer, of } of steps) {
      const pool = sent.filter(({ channelNo }) => t === 'answer' || channelNo === 1)
      const target = pool[of % pool.length]
      const name = target ? t : 'send'
      const done = {
        send: () => core.send(body, { ack, alarmKey }),
        clear: () => core.clear({ alarmKey }),
        edit: () => core.perform(anna, { t, queued: target.ref, body }),
        answer: () => core.answer(by, target, { queued: target.ref, answer }),
        escalate: () => core.escalate(target),
      }[name]()
      if (name === 'send' || name === 'escalate') sent.push(done)
      queue.apply({ ...done.operation, at: done.at })
    }
    expect(core.machine.db.prepare('SELECT count(*) FROM alarm').pluck().get()).toBe(queue.alarms.size)
    for (const id of queue.alarms.keys())
      expect(comparable(queue, id)).toEqual(comparable(core.overlay(), id))
  })
  fc.assert(property, { seed: seedOr(7), numRuns: cases(25) })
})
