import { proposeRule } from '@holdfast/api/contract/rule-proposal'
import { sourceRule } from '@holdfast/api/contract/source-rules'
import { wordsOf } from '@holdfast/api/contract/wording'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { decide } from './decide.ts'
import { noKnowledge, wordingOf } from './wordings.ts'

const alarmRule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'normal' }
const rule = (phrase, action, key?) => ({ when: { contains: [phrase] }, do: action, key })

/** A source that remembers its faults. @returns the decision for each text in turn */
function sourceWith(rules, confirmed = []) {
  const reports = new Map()
  const known = {
    ...noKnowledge,
    isConfirmed: (id) => confirmed.some(([index, text]) => wordingOf(rules[index], text).id === id),
    hasName: (words) => [...reports.keys()].some((name) => wordsOf(name).join(' ') === words),
    reportsOf: (name) => [reports.get(name) ?? []].flat(),
  }
  return (text, more = {}) => {
    const decision = decide({ rules, presets: [], alarmRule }, { text, priority: 'normal', ...more }, known)
    if (decision.action === 'ring' && decision.key) reports.set(decision.key.name, text)
    return decision
  }
}

const freezers = [rule('alarm', 'ring', '{before}'), rule('OK', 'clear', '{before}')]
const fire = [rule('test', 'post'), rule('FIRE', 'ring', '{after}')]
const oneKey = [rule('normal', 'clear', 'k'), { when: {}, do: 'ring', key: 'k' }]

// biome-ignore format: a table
test.for([
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 OK', 'clear'],
  [freezers, ['Freezer 3 alarm'], 'FREEZER 4 ok.', 'clear'],
  [freezers, ['Freezer 3 alarm'], 'Tue Jan 5 12:03:44 UTC 2027 Freezer 3 OK (-18.5)', 'clear'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 OK at 3:04 pm', 'clear'],
  [freezers, ['Freezer No. 3 alarm'], 'Freezer No. 3 OK', 'clear'],
  [freezers, [], 'Freezer 3 OK', 'ring'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 not OK', 'ring'],
  [freezers, ['Freezer 3 alarm', 'Freezer 3 not OK'], 'Freezer 3 not OK', 'ring'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 ei OK', 'ring'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 != OK', 'ring'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 !OK', 'ring'],
  [freezers, ['Freezer 3 alarm'], '❌ Freezer 3 OK', 'ring'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 OK?', 'ring'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 OK: 0', 'ring'],
  ...['----', '--.-'].map((value) => [freezers, ['Freezer 3 alarm'], `Freezer 3 OK ${value}`, 'ring']),
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 -- OK', 'clear'],
  ...['0.5', '1.0', '1,0,1'].map((text) => [[rule('0', 'post')], [], text, 'ring']),
  [[rule('5', 'post')], [], '-5', 'ring'],
  [[rule('cancelled Room 12', 'clear', 'k')], [], 'cancelled Room 12/2', 'ring'],
  [[rule('cancelled Room 12', 'clear', 'k')], [], 'cancelled Room 12, 10:02:33', 'clear'],
  [freezers, ['Freezer 3 alarm'], 'Freezer 3 OK\nDoor open', 'ring'],
  [freezers, ['Blood fridge 3 alarm'], 'Fridge 3 OK', 'ring'],
  [[rule('cooling', 'ring', '{before}'), freezers[1]], ['Freezer 3 not cooling'], 'Freezer 3 not OK', 'ring'],
  [[rule('警報', 'ring', '{before}'), rule('正常', 'clear', '{before}')], ['冷凍庫3警報'], '冷凍庫3正常', 'clear'],
  [[rule('警報', 'ring', '{before}'), rule('正常', 'clear', '{before}')], ['冷凍庫3警報'], '冷凍庫3正常ではありません', 'ring'],
  [fire, [], 'TEST 12', 'post'],
  [fire, [], 'FIRE in the test room', 'ring'],
  [fire, ['FIRE in the test room'], 'FIRE in the test room', 'ring'],
  [[rule('test', 'post'), rule('FIRE', 'ring', 'fire'), rule('door', 'ring', '{after}')], ['FIRE', 'door room 2'], 'FIRE test room 3', 'ring'],
  [oneKey, ['Fridge 2 temperature high: 9 °C'], 'Fridge 2 temperature normal: 4 °C', 'clear'],
  [oneKey, ['Fridge 2 temperature high: 9 °C'], 'Fridge 2 temperature still outside normal: 9 °C', 'ring'],
  [oneKey, ['Fridge 2 above normal'], 'Fridge 2 above normal', 'ring'],
  [oneKey, ['Fridge 2 not cooling'], 'Fridge 2 not normal', 'ring'],
])('case %#', ([rules, earlier, text, action]) => {
  const send = sourceWith(rules)
  for (const each of earlier) expect(send(each).action).toBe('ring')
  expect(send(text).action, text).toBe(action)
})

test('a new wording names its rule, and is quiet with any numbers once it is confirmed', () => {
  const text = 'TEST FIRE Zone 1 Entrance'
  const { newWording, fault } = sourceWith(fire)(text)
  expect(newWording).toEqual({
    ...wordingOf(fire[0], text, { severity: 'normal' }),
    position: 1,
    action: 'post',
  })
  expect(fault.newWording).toEqual(newWording)
  const send = sourceWith(fire, [[0, text]])
  expect(send('panel-1 fire: Test fire, zone 27 entrance', { envelopeLength: 14 }).action).toBe('post')
  expect(send('FIRE Zone 1 Entrance test').action).toBe('ring')
})

test("other numbers than a rule's are a new wording, which ends no fault once it is confirmed", () => {
  const rules = [rule('Logger heartbeat 1042', 'ignore'), rule('Pump 11 running', 'clear', 'pump-11')]
  const confirmed = new Set([wordingOf(rules[0], 'Logger heartbeat 1042').id])
  const known = { ...noKnowledge, isConfirmed: (id) => confirmed.has(id) }
  const send = (text) => decide({ rules, presets: [], alarmRule }, { text, priority: 'normal' }, known)
  for (const text of ['Logger heartbeat 1043', 'Pump 12 running']) {
    const { action, newWording } = send(text)
    expect(action).toBe('ring')
    confirmed.add(newWording.id)
  }
  expect(send('Logger heartbeat 7').action).toBe('ignore')
  expect(send('Logger heartbeat 7 missed').action).toBe('ring')
  expect(send('Pump 13 running')).toMatchObject({ action: 'post', key: undefined })
  expect(send('Pump 11 running')).toMatchObject({ action: 'clear', key: { name: 'pump-11' } })
})

test('an alarm says that a rule that clears would only post a text without its fault', () => {
  const effectOf = (key, text) =>
    sourceWith([rule('Pump 11 running', 'clear', key)])(text).fault.newWording.action
  expect(effectOf('pump-11', 'Pump 11 running again')).toBe('clear')
  expect(effectOf('pump-11', 'Pump 12 running')).toBe('post')
  expect(effectOf('{host}', 'Pump 11 running again')).toBe('post')
})

test('a rule that rings for part of a number does not give it its key', () => {
  const send = sourceWith([rule('Room 12', 'ring', 'room-12')])
  expect(send('Room 12').key).toEqual({ name: 'room-12' })
  expect(send('Room 12-3')).toMatchObject({ rule: { position: 1 }, key: undefined })
})

test('an attachment is part of the wording', () => {
  const send = sourceWith([rule('Weekly test', 'post')], [[0, 'Weekly test\nreport-1.pdf']])
  expect(send('Weekly test', { fileNames: ['report-2027.pdf'] }).action).toBe('post')
  expect(send('Weekly test', { fileNames: ['faults.txt'] }).action).toBe('ring')
})

test('a proposal has a bare payload as a field, and leaves out a time in seconds', () => {
  const proposed = (body, fields = {}) => proposeRule({ body, severity: 'urgent', fields }, 'post').when
  expect(proposed('0', { payload: '0' })).toEqual({ fields: [{ name: 'payload', values: ['0'] }] })
  expect(proposed('{"alarm":0,"ts":1799435405}')).toEqual({ contains: ['{"alarm":0,"ts":'] })
})

test('a wording that was confirmed at its alarm keeps its severity and its zeros', () => {
  const rules = [rule('scan finished', 'post')]
  const confirmed = new Set()
  const known = { ...noKnowledge, isConfirmed: (id) => confirmed.has(id) }
  const send = (text, severity = 'normal') =>
    decide({ rules, presets: [], alarmRule }, { text, priority: 'normal', severity }, known)
  confirmed.add(send('Scan finished in 12 s: 0 faults').newWording.id)
  expect(send('Scan finished in 30.0 s: 0 faults', 'low').action).toBe('post')
  expect(send('Scan finished in 12 s: 0 faults', 'high').action).toBe('ring')
  expect(send('Scan finished in 12 s: 3 faults').action).toBe('ring')
  confirmed.add(send('Scan finished: 7 files').newWording.id)
  expect(send('Scan finished: 0 files').action).toBe('post')
})

test("a field's value and a sender's own all-clear need no confirmation", () => {
  const byField = [{ when: { fields: [{ name: 'state', values: ['normal'] }] }, do: 'clear', key: 'k' }]
  expect(sourceWith(byField)('Any new text', { fields: { state: 'Normal' } }).action).toBe('clear')
  expect(sourceWith(freezers)('Freezer 3 OK again', { isClear: true }).key.name).toBe('Freezer 3')
})

test('a reading has the wording of the last text only if its numbers alone differ', () => {
  const send = sourceWith([{ ...rule('Fridge', 'ring', 'k'), readings: true }])
  const [first, reading, other] = ['9 °C', '-11.5 °C', 'mains failure'].map(
    (each) => send(`Fridge 2: ${each}`).fault.wording,
  )
  expect(reading).toBe(first)
  expect(other).not.toBe(first)
})

const vocabulary = [
  'Pump',
  'Kühlraum',
  'зона',
  'غرفة',
  '冷凍庫',
  'north',
  'door',
  '3',
  '14',
  '2.5',
  '°C',
  '12:03:44',
  '5 Jan 2027',
]
const phraseOf = (maxLength) =>
  fc.array(fc.constantFrom(...vocabulary), { minLength: 1, maxLength }).map((words) => words.join(' '))
const unsent = fc.oneof(
  fc.constantFrom('not', 'FIRE', 'nicht', 'не', 'غير', '火災', '≠', 'a', 'Z'),
  fc.stringMatching(/^[qxj][a-z]{0,8}$/),
)

test('a word that the source has never sent is never quiet, wherever it stands', async () => {
  const quiet = fc.record({
    action: fc.constantFrom('clear', 'post', 'ignore'),
    reason: fc.constantFrom('phrase', 'name', 'report', 'confirmed'),
    name: phraseOf(3).map((words) => `Unit ${words}`),
    detail: phraseOf(4),
  })
  const property = fc.property(quiet, unsent, fc.nat(), ({ action, reason, name, detail }, word, place) => {
    const texts = { phrase: 'is fine 7', name: `${name} is fine`, report: `${name} is fine ${detail}` }
    const text = texts[reason] ?? `${detail} is fine ${name}`
    const rules = [
      rule('is fine', reason === 'report' ? 'clear' : action, '{before}'),
      rule('failed', 'ring', '{before}'),
    ]
    const send = sourceWith(rules, reason === 'confirmed' ? [[0, text]] : [])
    send(`${name} failed ${detail}`)
    expect(send(text).action, text).not.toBe('ring')
    const at = place % (text.length + 1)
    expect(send(`${text.slice(0, at)} ${word} ${text.slice(at)}`).action).toBe('ring')
  })
  await fc.assert(property, { numRuns: cases(20_000, 2000) })
})

// biome-ignore format: a table
test.for([
  ['%LINK-3-UPDOWN: Interface GigabitEthernet1/0/12, changed state to down', 'GigabitEthernet1/0/12', 'TenGigabitEthernet1/1/1'],
  ['%LINK-3-UPDOWN: Interface GigabitEthernet1/0/12, changed state to down', '1/0/12', '1/0/1'],
  ['Smoke detector 14 fault', '14', '27'],
  ['Self test 12 on unit 20 at 14:10 took 35 s, result: OK', 'OK', 'FAILED safety valve stuck'],
  ['Pump 11 running', '11', '12'],
  ['Pump 11 running', 'running', 'running dry'],
  [`${'Status of the plant. '.repeat(30)}Valve closed`, 'closed', 'stuck'],
])('the rule that is proposed for %j quiets that text, but not with %s changed', ([body, from, to]) => {
  const proposed = sourceRule.parse({ when: proposeRule({ body, severity: 'normal', fields: {} }, 'ignore').when, do: 'ignore' })
  const send = sourceWith([proposed], [[0, body]])
  expect(send(body).action).toBe('ignore')
  expect(send(body.replace('14:10', '09:55')).action).toBe('ignore')
  expect(send(body.replace(from, to)).action).toBe('ring')
  expect(send(body, { priority: 'high' }).action).toBe('ring')
})

test('every text gets a valid proposal, which matches it', async () => {
  const body = fc
    .oneof(phraseOf(60), fc.string({ unit: 'grapheme', minLength: 1, maxLength: 90 }))
    .filter((each) => /[^\s\p{Cc}\p{Cf}]/u.test(each) && !/[\p{Cc}\p{Cf}]/u.test(each))
  const property = fc.property(body, (body) => {
    const proposed = sourceRule.parse({
      when: proposeRule({ body, severity: 'normal', fields: {} }, 'ring').when,
      do: 'ring',
    })
    expect(sourceWith([proposed])(body).rule).toEqual({ origin: 'source', position: 1 })
  })
  await fc.assert(property, { numRuns: cases(5000, 500) })
})
