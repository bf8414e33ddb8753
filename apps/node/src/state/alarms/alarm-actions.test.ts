import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { anna, any, ben, facility, minute, olga, rollCall } from '../../../test/alarm-machine.ts'
import { cases } from '../../../test/effort.ts'
import { seedOr } from '../../../test/seed.ts'
import { idOf } from '../machine-fixture.ts'
import { helpId } from './alarm.ts'
import { AlarmRows } from './alarm-rows.ts'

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
  expect(alarm(first).state).toBe('taken')
})

test('an all-clear covers subkeys, but neither other keys nor later reports', () => {
  const { send, alarm, clear } = facility()
  const sent = ['k', 'k\na', 'k2', 'k\nlater'].map((alarmKey) => send('Fault', { alarmKey }))
  clear({ writtenAt: sent[2].at })
  expect(sent.map((each) => alarm(each).state)).toEqual(['cleared', 'cleared', 'ringing', 'ringing'])
})

test('an all-clear that waited in the log leaves the reports open that its node did not know', () => {
  const { send, alarm, clear } = facility()
  const sent = ['k\nknown', 'k\nlater'].map((alarmKey) => send('Fault', { alarmKey }))
  clear({ intake: { clearsUntil: sent[0].at } })
  expect(sent.map((each) => alarm(each).state)).toEqual(['cleared', 'ringing'])
})

test('an edit reopens a taken alarm, and its previous escalation cannot take it', () => {
  const { send, alarm, answer, perform, escalate, rows } = facility()
  const sent = send('SOUTH exit')
  const outdated = escalate(sent)
  answer(ben, sent)
  perform(anna, { t: 'edit', seq: sent.seq, body: 'SOUTH exit' })
  expect(alarm(sent).state).toBe('taken')
  const { ref } = perform(anna, { t: 'edit', seq: sent.seq, body: 'WEST exit' })
  expect(answer(olga, outdated).code).toBe('conflict')
  // The posted step stays due.
  expect(alarm(sent)).toMatchObject({ closed: null, taken: null, step: 1, timer: `${ref.from} ${ref.id}` })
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

test('a request for help reopens a roll call, and outlasts an edit and an all-clear', () => {
  const { send, alarm, answer, perform, clear, escalate } = facility()
  const sent = send('Evacuate', { ack: rollCall })
  for (const by of [olga, ben]) answer(by, sent, { answer: 'safe' })
  expect(alarm(sent).state).toBe('taken')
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
  expect(alarm(sent).state).toBe('ended')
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

test("a site's queue predicts the state machine", async () => {
  const step = fc.record({
    t: fc.constantFrom('send', 'send', 'clear', 'edit', 'answer', 'answer', 'escalate'),
    body: fc.constantFrom('a', 'b'),
    ack: fc.constantFrom(any, any, rollCall),
    alarmKey: fc.constantFrom('k', 'k\n1', undefined),
    by: fc.constantFrom(olga, ben),
    answer: fc.constantFrom(undefined, 'safe', 'help'),
    of: fc.nat(),
    fault: fc.constantFrom(
      undefined,
      { event: true },
      { readings: true, ringAgainMs: minute },
      { latching: true },
    ),
  })
  const site = facility()
  const comparable = (source, id) => {
    const { alarm, content } = source.withContent(source.get(id))
    return {
      ...alarm,
      seq: 0,
      revisionSeq: 0,
      textSeq: 0,
      earlier: source.textsOf(alarm, content).earlierTexts,
      text: content.body,
      answers: source.countAcknowledged(id),
    }
  }
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 50 }), (steps) => {
    const [core, queue, sent] = [facility(), site.overlay(), []]
    for (const { t, body, ack, alarmKey, by, answer, of, fault } of steps) {
      const pool = sent.filter(({ channelNo }) => t === 'answer' || channelNo === 1)
      const target = pool[of % pool.length]
      const name = target ? t : 'send'
      const done = {
        send: () => core.send(body, { ack, alarmKey, fault }),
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
  await fc.assert(property, { seed: seedOr(7), numRuns: cases(25) })
})

test.each([
  ['ascending', (all: number[]) => all],
  ['descending', (all: number[]) => all.toReversed()],
])('a roll call that is answered in %s order needs a constant number of lookups per answer', (_, inOrder) => {
  const { machine, send, alarm, answer, rows } = facility()
  const ids = Array.from({ length: 100 }, (_, i) => idOf('p', 100 + i))
  const account = { role: 'member', kind: 'person', passwordHash: 'x', mustChange: false }
  for (const [i, id] of ids.entries())
    machine.control('person.add', { ...account, id, name: `user${i}`, displayName: `user${i}` })
  machine.control('channel.addMembers', { id: idOf('c', 1), members: ids, groups: [], byRole: true })
  const sent = send('Evacuate', { ack: rollCall })
  const recipients = inOrder([...rows.recipients(alarm(sent).id)])
  expect(recipients.length).toBeGreaterThan(ids.length)
  using lookups = vi.spyOn(AlarmRows.prototype, 'hasAcknowledged')
  using counts = vi.spyOn(AlarmRows.prototype, 'countAcknowledged')
  for (const personNo of recipients) {
    expect(alarm(sent).closed).toBeNull()
    answer(personNo, sent)
  }
  expect(alarm(sent).closed).toMatchObject({ reason: 'acknowledged' })
  expect(lookups.mock.calls.length).toBeLessThan(6 * recipients.length)
  expect(counts).not.toHaveBeenCalled()
})
