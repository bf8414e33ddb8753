import { expect, test } from 'vitest'
import { ben, facility, minute } from '../../../test/alarm-machine.ts'
import { stateOf } from './alarm-states.ts'

const readings = { ringAgainMs: 60 * minute, readings: true }
const timed = (time, names) => names.map((name) => [name, time])
const whole = (reporter, resolved = []) => ({ isWholeGroup: true, reporter, resolved: timed('t2', resolved) })
const group = (reporter, members, resolved = []) => ({
  fault: { ...readings, ...whole(reporter, resolved), members: timed('t1', members) },
})

function setUp() {
  const tools = facility()
  const { alarm, overlay, text } = tools
  return {
    ...tools,
    state: (sent) => stateOf(alarm(sent)),
    texts: (sent) => [text(sent), ...overlay().textsOf(alarm(sent), { body: text(sent) }).earlierTexts],
  }
}

test('a member that its monitor no longer lists holds no alarm', () => {
  const { send, state, texts, clear } = setUp()
  const sent = send('warning', group('north', ['warning']))
  send('critical', group('north', ['critical']))
  expect(texts(sent)).toEqual(['critical'])
  clear({ fault: whole('north', ['critical']) })
  expect(state(sent)).toBe('cleared')
})

test('a core of 0.5.0 still waits for the recovery of each member', () => {
  const { send, state, clear, sql } = setUp()
  sql(`INSERT INTO setting (key, value, updatedAt) VALUES ('followed', '"0.5.0"', 0)`)
  const sent = send('a, b', group('north', ['a', 'b']))
  clear({ fault: whole('north', ['b']) })
  expect(state(sent)).toBe('ringing')
})

test("a monitor ends another monitor's member only by naming it", () => {
  const { send, state, texts, clear } = setUp()
  const sent = send('a', group('north', ['a']))
  send('b', group('south', ['b']))
  clear({ fault: whole('south', ['b']) })
  expect([state(sent), texts(sent)]).toEqual(['ringing', ['b', 'a']])
  clear({ fault: whole('south') })
  expect(state(sent)).toBe('ringing')
  clear({ fault: whole('south', ['a']) })
  expect(state(sent)).toBe('cleared')
})

test.each([
  ['resolves only members that the alarm never had', whole('north', ['x'])],
  ['is not whole', { reporter: 'north', resolved: timed('t2', ['b']) }],
  ['ended before a member started again', { ...whole('north'), resolved: timed('t0', ['a', 'b']) }],
])('an all-clear that %s leaves the group active', (_, fault) => {
  const { send, state, clear } = setUp()
  const sent = send('a, b', group('north', ['a', 'b']))
  clear({ fault })
  expect(state(sent)).toBe('ringing')
})

test.each([
  ['north', 'cleared'],
  ['south', 'ringing'],
])('a list without ringing members from %s leaves a truncated group %s', (reporter, expected) => {
  const { send, state, clear } = setUp()
  const sent = send('many', { fault: { ...readings, reporter: 'north', members: [['', 'many']] } })
  clear({ occurrence: 'watchdog', fault: whole(reporter) })
  expect(state(sent)).toBe(expected)
})

test.each([
  [0, 1, 60, 'taken'],
  [0, 10, 595, 'taken'],
  [0, 1, 0, 'taken'],
  [600, 0, 0, 'ringing'],
  [302, 1, 1, 'ringing'],
  [0, 10, 0, 'ringing'],
  [0, 10, 61, 'ringing'],
])('a taken fault of %i s that %i min later is %i s old is %s', (first, minutes, second, expected) => {
  const { send, state, answer, wait } = setUp()
  const report = (activeS) => send(`On battery for ${activeS} s`, { fault: { ...readings, activeS } })
  answer(ben, report(first))
  wait(minutes * minute)
  expect(state(report(second))).toBe(expected)
})
