import { expect, test } from 'vitest'
import { anna, any, ben, facility, minute, olga, rollCall } from '../../../test/alarm-machine.ts'
import { idOf } from '../machine-fixture.ts'
import { faultKeyOf, timerOf } from './alarm.ts'
import { alarmLimits, ringsOnce, stateOf } from './alarm-states.ts'
import { isAnnounced } from './roll-call.ts'

const hour = 60 * minute
const repeats = { fault: { ringAgainMs: hour } }
const readings = { fault: { ringAgainMs: hour, readings: true } }
const worded = (wording, severity) => ({ fault: { ...readings.fault, wording, severity } })
const event = { alarmKey: undefined }

function setUp() {
  const tools = facility()
  const { alarm, overlay, text, perform } = tools
  return {
    ...tools,
    state: (sent) => stateOf(alarm(sent)),
    texts: (sent) => [text(sent), ...overlay().textsOf(alarm(sent), { body: text(sent) }).earlierTexts],
    silence: (frame, by = olga) =>
      perform(by, { t: 'silence', source: idOf('p', anna), forMs: hour, reason: 'Work', ...frame }),
  }
}

test.each([
  ['the same report', 0, {}, {}, 'ringing'],
  ['a repeat of a source that repeats', 59, repeats, {}, 'taken'],
  ['a repeat after its time to ring again', 61, repeats, {}, 'ringing'],
  ['another text of a source that repeats', 0, repeats, { body: 'Pump 2' }, 'ringing'],
  ['a reading', 0, readings, { body: 'Pump 1: 92 C' }, 'taken'],
  ['a reading of a higher priority', 0, readings, { body: 'Pump 1: 120 C', priority: 'urgent' }, 'ringing'],
  ['a reading with the same wording', 0, worded('a'), { body: 'Pump 1: 92 C' }, 'taken'],
  ['a text with another wording', 0, worded('a'), { body: 'Pump 1: no power', ...worded('b') }, 'ringing'],
  ['a reading of a higher severity', 0, worded('a', 4), worded('a', 5), 'ringing'],
  ['a reading of a lower severity', 0, worded('a', 4), worded('a', 3), 'taken'],
  ['a report that marks a beginning', 0, repeats, { fault: { ...repeats.fault, begins: true } }, 'ringing'],
  ['the same occurrence a week later', 7 * 24 * 60, { occurrence: 'a' }, {}, 'taken'],
  ['another occurrence', 0, { ...readings, occurrence: 'a' }, { occurrence: 'b' }, 'ringing'],
])('a taken fault and %s', (_, minutes, both, second, expected) => {
  const { send, state, answer, wait, rows, text } = setUp()
  const first = send('Pump 1', { priority: 'high', ...both })
  answer(ben, first)
  wait(minutes * minute)
  const next = send('Pump 1', { priority: 'high', ...both, ...second })
  expect([state(first), state(next)]).toEqual([expected === 'taken' ? 'taken' : 'ended', expected])
  expect(rows.message(1, next.seq).data.repeats).toBe(expected === 'taken' || undefined)
  expect(text(next)).toBe(second.body ?? 'Pump 1')
})

test('an event is counted while it rings, and ends with its acknowledgement unless the channel requires clearing', () => {
  const { send, alarm, state, answer, sql, perform } = setUp()
  const [call, again] = [send('Room 12', event), send('Room 12', event)]
  expect(alarm(again)).toMatchObject({ seq: call.seq, grouped: 1, revision: null })
  answer(ben, call)
  const policy = { senderId: null, steps: [], templates: [], clearing: { withinMs: hour, since: 0 } }
  sql(
    `INSERT INTO setting (key, value, updatedAt) VALUES ('alarms.policy.${idOf('c', 1)}', '${JSON.stringify(policy)}', 0)`,
  )
  const second = send('Room 12', event)
  expect([state(call), state(second)]).toEqual(['ended', 'ringing'])
  answer(ben, second)
  expect(state(second)).toBe('taken')
  perform(ben, { t: 'clearAlarm', seq: second.seq })
  expect(state(second)).toBe('ended')
})

test('a cleared alarm waits for its acknowledgement, and a return keeps its deadline and its text', () => {
  const { send, alarm, state, texts, answer, clear, wait } = setUp()
  const first = send('CO 200 ppm')
  clear()
  expect([state(first), alarm(first).closed.reason, ringsOnce(alarm(first))]).toEqual([
    'cleared',
    'all-clear',
    true,
  ])
  wait(5 * hour)
  const second = send('CO 40 ppm')
  expect([state(first), state(second), timerOf(alarm(second))]).toEqual(['ended', 'ringing', alarm(first).id])
  answer(ben, first)
  expect([state(second), texts(second)]).toEqual(['ringing', ['CO 40 ppm', 'CO 200 ppm']])
  clear()
  answer(ben, second)
  expect([state(second), alarm(send('CO 40 ppm')).timer]).toEqual(['ended', null])
})

test('the button of a flapping fault takes its current return, but not one after the press', () => {
  for (const isLate of [false, true]) {
    const { send, state, answer, clear } = setUp()
    const first = send('Pressure surge')
    const { at } = clear()
    const second = send('Pressure surge')
    answer(ben, first, isLate ? { writtenAt: at } : {})
    expect(state(second)).toBe(isLate ? 'ringing' : 'taken')
  }
})

test('a latching alarm stays open after its all-clear', () => {
  const { send, alarm, state, answer, clear } = setUp()
  const sent = send('Intruder', { fault: { latching: true } })
  clear()
  expect([state(sent), alarm(sent).closed, ringsOnce(alarm(sent))]).toEqual(['cleared', null, false])
  answer(ben, sent)
  expect(state(sent)).toBe('ended')
})

test('unacknowledged texts stay visible, a note replaces none, and any reading can be acknowledged', () => {
  const { send, state, texts, answer, perform } = setUp()
  const leak = send('Gas leak')
  const note = send('Ticket 41', { ack: undefined })
  perform(anna, { t: 'edit', seq: note.seq, body: 'Ticket 42' })
  for (const body of ['Valve stuck', 'Gas leak', 'Valve stuck']) send(body)
  expect(texts(leak)).toEqual(['Valve stuck', 'Gas leak'])
  for (let n = 0; n < 30; n++) send(`Zone ${n}`)
  expect(texts(leak)).toHaveLength(alarmLimits.earlierTexts + 2)
  expect(texts(leak).slice(-2)).toEqual(['Gas leak', expect.stringContaining('more messages')])
  const hot = ['91 C', '92 C'].map((body) => send(body, { ...readings, alarmKey: 'b1' }))[0]
  expect(texts(hot)).toEqual(['92 C'])
  expect([answer(ben, hot).code, state(hot)]).toEqual([undefined, 'taken'])
})

test('a reading rings when its priority rises again after a fall', () => {
  const { send, state, answer } = setUp()
  const reading = (body, priority) => send(body, { ...readings, priority })
  answer(ben, reading('CO 200 ppm', 'urgent'))
  expect([reading('CO 35 ppm', 'normal'), reading('CO 36 ppm', 'normal')].map(state)).toEqual([
    'taken',
    'taken',
  ])
  const risen = reading('CO 400 ppm', 'urgent')
  expect(state(risen)).toBe('ringing')
  answer(ben, risen)
  expect(state(reading('CO 410 ppm', 'urgent'))).toBe('taken')
})

const timed = (time, names) => names.map((name) => [name, time])
const group = (members, resolved = []) => ({
  fault: { ...readings.fault, members: timed('t1', members), resolved: timed('t2', resolved) },
})

test('a group rings only for a new member, and an all-clear ends only the members that it names', () => {
  const { send, state, texts, answer, clear } = setUp()
  const both = send('a, b', group(['a', 'b']))
  answer(ben, both)
  expect(state(send('b; a is resolved', group(['b'], ['a'])))).toBe('taken')
  const added = send('b, c', group(['b', 'c']))
  send('d of another monitor', group(['d']))
  clear({ fault: { resolved: timed('', ['d']) } })
  expect([state(added), texts(added)]).toEqual(['ringing', ['d of another monitor', 'b, c']])
  // This recovery ended before the members started again.
  clear({ fault: { resolved: timed('t0', ['b', 'c']) } })
  expect(state(added)).toBe('ringing')
  clear({ fault: { resolved: timed('t2', ['b', 'c']) } })
  expect(state(added)).toBe('cleared')
})

test("a source's further reports join its roll call, until it has been silent for an hour", () => {
  const { send, alarm, texts, answer, wait, rows } = setUp()
  const fire = send('Detector 11', { ack: rollCall, alarmKey: 'd11' })
  answer(ben, fire, { answer: 'safe' })
  const next = send('Detector 12', { ack: rollCall, alarmKey: 'd12' })
  expect([alarm(next).seq, rows.countAcknowledged(alarm(fire).id)]).toEqual([fire.seq, 1])
  expect(texts(fire)).toEqual(['Detector 12', 'Detector 11'])
  wait(alarmLimits.rollCallPauseMs)
  send('Detector 12', { ack: rollCall, alarmKey: 'd12' })
  expect([rows.open().length, rows.countAcknowledged(alarm(fire).id)]).toEqual([1, 0])
})

test('a silence keeps active faults, ends tested ones, and lists its events in 1 alarm', () => {
  const { send, alarm, state, texts, clear, silence, wait } = setUp()
  silence()
  const [active, tested] = [send('Seal leaks', { alarmKey: 'seal' }), send('Fire', { ack: rollCall })]
  clear()
  const events = [
    send('Cover removed', event),
    send('Detector 3', { ...event, ack: rollCall }),
    send('Overload', { ...event, ack: undefined, priority: 'urgent' }),
  ]
  expect([active, tested, ...events].map(state)).toEqual([
    'ringing',
    'ended',
    'ringing',
    'ringing',
    'ringing',
  ])
  expect([texts(events[0]), alarm(events[0]).ack]).toEqual([['Overload', 'Detector 3', 'Cover removed'], any])
  wait(hour)
  expect([state(send('Overload', event)), ringsOnce(alarm(events[0]))]).toEqual(['ringing', false])
})

test('shelving covers 1 fault: its text, or the members that its group has', () => {
  const { send, alarm, silence, rows } = setUp()
  for (const sent of [send('Door ajar', event), send('a', group(['a']))])
    expect(silence({ key: faultKeyOf(alarm(sent)) }, ben).code).toBeUndefined()
  const later = [
    send('Door ajar', event),
    send('Door forced', event),
    send('a', group(['a'])),
    send('a, b', group(['a', 'b'])),
    send('Door ajar', { ...event, ack: rollCall }),
  ]
  expect(later.map(({ seq }) => rows.message(1, seq).data.silenced)).toEqual([
    true,
    undefined,
    true,
    undefined,
    undefined,
  ])
})

test("a member may shelve for 12 hours, unless the channel forbids it, and cannot touch a manager's maintenance", () => {
  const { silence, perform, sql } = setUp()
  const end = ({ ref }) => perform(ben, { t: 'endSilence', silence: ref.id }).code
  const maintenance = silence({ key: 'long', forMs: 24 * hour })
  const refused = [{}, { key: 'k', forMs: 13 * hour }, { key: 'long' }].map(
    (frame) => silence(frame, ben).code,
  )
  expect([...refused, end(maintenance)]).toEqual(Array(4).fill('forbidden'))
  expect(end(silence({ key: 'k', forMs: 12 * hour }, ben))).toBeUndefined()
  const policy = { senderId: null, steps: [], templates: [], forbidsShelving: true }
  sql(
    `INSERT INTO setting (key, value, updatedAt) VALUES ('alarms.policy.${idOf('c', 1)}', '${JSON.stringify(policy)}', 0)`,
  )
  expect([silence({ key: 'k' }, ben).code, silence({ key: 'k' }).code]).toEqual(['forbidden', undefined])
})

test('the alarms of 0.4.0 carry over, and those that it cleared stay ended', () => {
  const { send, state, answer, clear, dropStates } = setUp()
  const [open, taken, missed] = ['open', 'taken', 'k'].map((alarmKey) =>
    send('Fault', { alarmKey, occurrence: 'a' }),
  )
  answer(ben, taken)
  clear()
  dropStates()
  expect([open, taken, missed].map(state)).toEqual(['ringing', 'taken', 'ended'])
  expect(state(send('Fault', { alarmKey: 'taken', occurrence: 'a' }))).toBe('taken')
  for (const alarmKey of ['open', 'taken', 'k']) clear({ alarmKey })
  expect([open, taken, missed].map(state)).toEqual(['cleared', 'ended', 'ended'])
})

test('a shelved fault rings when its priority rises', () => {
  const { send, silence, rows } = setUp()
  send('Tank 80 %', { priority: 'normal' })
  silence({ key: 'k' }, ben)
  const later = ['normal', 'urgent'].map((priority) => send('Tank full', { priority }))
  expect(later.map(({ seq }) => rows.message(1, seq).data.silenced)).toEqual([true, undefined])
})

test('the all-clear of another occurrence ends nothing, and is marked so', () => {
  const { send, clear, state, answer, rows } = setUp()
  answer(ben, send('Pump 1', { occurrence: '1' }))
  const sent = send('Pump 1', { occurrence: '2' })
  const results = ['1', '2', '2'].map((occurrence) => {
    const { seq } = clear({ occurrence })
    const { stillActive, noFault } = rows.message(1, seq).data
    return [state(sent), stillActive, noFault]
  })
  expect(results).toEqual([
    ['ringing', true, undefined],
    ['cleared', undefined, undefined],
    ['cleared', undefined, true],
  ])
})

test('in a storm, different faults stay separate, and the limit expires the least urgent', () => {
  const { send, alarm, rows, sql } = facility()
  const sent = Array.from({ length: 30 }, (_, n) =>
    send(`Fault ${n}`, { alarmKey: undefined, priority: n === 5 ? 'normal' : 'urgent' }),
  )
  expect(alarm(send('Fault 3', { alarmKey: undefined })).seq).toBe(sent[3].seq)
  expect(rows.open()).toHaveLength(30)
  const columns = 'channelNo, senderNo, priority, at, withinMs, ackFrom, step, grouped, isMixed, reminders'
  sql(`WITH RECURSIVE n(i) AS (SELECT 31 UNION ALL SELECT i + 1 FROM n WHERE i < ${alarmLimits.openAlarms})
    INSERT INTO alarm (id, seq, ${columns}) SELECT i, 1000 + i, ${columns} FROM n, alarm WHERE seq = ${sent[0].seq}`)
  expect([send('Ammonia'), sent[0], sent[5]].map((each) => alarm(each).closed?.reason)).toEqual([
    undefined,
    undefined,
    'expired',
  ])
})

test.each([
  ['pump 3\nplc', 'Pump 3\nPLC', 'PUMP 3'],
  ['kühlraum süd', 'KÜHLRAUM SÜD', 'Kühlraum Süd'],
  ['αντλίας', 'ΑΝΤΛΊΑΣ', 'Αντλίας'],
])('the key %j is the same fault in any case, also in a queue', (first, second, third) => {
  const { send, alarm, state, clear, overlay, perform } = setUp()
  const others = ['Pump 30', 'pump 2', 'Kühlraum'].map((alarmKey) => send('Other', { alarmKey }))
  const sent = send('Fault', { alarmKey: first })
  expect(alarm(send('Fault', { alarmKey: second }))).toMatchObject({ seq: sent.seq, alarmKey: first })
  const site = overlay()
  perform(anna, { t: 'send', body: 'OK', alarmKey: third, allClear: true }, (entry) => site.apply(entry))
  expect([site.alarms.get(alarm(sent).id).state, state(sent)]).toEqual(['cleared', 'cleared'])
  const returned = send('Fault', { alarmKey: second })
  expect(alarm(returned)).toMatchObject({ alarmKey: second, timer: alarm(sent).id })
  clear({ alarmKey: third })
  expect([returned, ...others].map(state)).toEqual(['cleared', 'ringing', 'ringing', 'ringing'])
})

test('texts that repeat in turn under 1 key ring once each, until the fault clears', () => {
  const { send, alarm, state, texts, answer, clear } = setUp()
  const [reserve, pressure] = ['Reserve in use', 'Pressure low'].map((body) => () => send(body, repeats))
  answer(ben, reserve())
  const second = pressure()
  expect([alarm(reserve()).revision, texts(second)]).toEqual([null, ['Pressure low']])
  answer(ben, second)
  expect([reserve(), pressure(), reserve()].map(state)).toEqual(['taken', 'taken', 'taken'])
  clear()
  answer(ben, reserve())
  expect(state(pressure())).toBe('ringing')
})

test('a text with another wording does not replace an unacknowledged reading', () => {
  const { send, texts } = setUp()
  const first = send('Fridge 9 C', worded('a'))
  send('Fridge 11 C', worded('a'))
  send('Fridge: mains failure', worded('b'))
  expect(texts(first)).toEqual(['Fridge: mains failure', 'Fridge 11 C'])
})

test('a roll call announces each new fault or text, counts repeats, and keeps its answers', () => {
  const { send, alarm, texts, answer, clear, rows } = setUp()
  const report = (body, alarmKey, more) => send(body, { ack: rollCall, alarmKey, ...more })
  const drill = report('Fire: boiler room', 'boiler')
  answer(ben, drill, { answer: 'safe' })
  const rings = (...args) => {
    const { ref } = report(...args)
    return isAnnounced(alarm(drill), ref.id)
  }
  expect([
    rings('Fire: ICU', 'icu'),
    rings('Fire: boiler room', 'Boiler'),
    rings('Fire: ICU', 'icu'),
    rings('Fire: ICU', 'icu 2'),
    rings('Fire: ICU', 'icu', { priority: 'urgent' }),
    rings('Fire: ICU', 'icu', { fault: { begins: true } }),
  ]).toEqual([true, false, false, true, true, true])
  clear({ alarmKey: 'icu' })
  expect([rings('Fire: ICU', 'icu 2'), rings('Fire: ICU', 'icu')]).toEqual([false, true])
  expect([rows.countAcknowledged(alarm(drill).id), texts(drill)]).toEqual([
    1,
    ['Fire: ICU', 'Fire: boiler room'],
  ])
  expect(answer(olga, drill, { answer: 'safe' }).code).toBeUndefined()
})

const delayed = (more) => ({ fault: { delayMs: minute, severity: 4, ...more } })

test('a fault that clears within its delay ends, unless it is latching, and notifies nobody', () => {
  const { send, state, clear, wait, rows } = setUp()
  const play = (activeMs, more) => {
    const sent = send('Door open', { ...delayed(more), alarmKey: `${activeMs}` })
    wait(activeMs)
    const cleared = clear({ alarmKey: `${activeMs}` })
    return [state(sent), ...[sent, cleared].map(({ seq }) => rows.message(1, seq).data.silenced)]
  }
  expect([play(59_000), play(61_000), play(1000, { latching: true })]).toEqual([
    ['ended', true, true],
    ['cleared', true, undefined],
    ['cleared', true, undefined],
  ])
})

test('further reports keep the end of a delay, unless they are worse or have none', () => {
  const { send, alarm, wait, answer } = setUp()
  const ends = [delayed(), delayed({ severity: 5 }), {}].map((second, n) => {
    const first = send('Door open', { ...delayed(), alarmKey: `${n}` })
    wait(1000)
    send('Door still open', { ...second, alarmKey: `${n}` })
    return alarm(first).fault.delayedUntil === first.at + minute
  })
  expect(ends).toEqual([true, false, false])
  answer(ben, send('Door open', delayed()))
  expect(alarm(send('Door open', delayed({ severity: 5 }))).fault.delayedUntil).toBeUndefined()
})

test('a brief return does not end a cleared alarm that nobody has acknowledged', () => {
  const { send, state, clear, wait } = setUp()
  const first = send('Door open', delayed())
  wait(2 * minute)
  clear()
  const brief = send('Door open', delayed())
  clear()
  expect([first, brief].map(state)).toEqual(['cleared', 'ended'])
})
