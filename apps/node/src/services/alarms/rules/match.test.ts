import type { SourceRule } from '@holdfast/api/contract/source-rules'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { Matcher } from './match.ts'
import type { Report } from './report.ts'

const matcher = (text: string, more: Partial<Report> = {}) =>
  new Matcher({ text, priority: 'normal', ...more })
const containing = (phrase: string, key?: string): SourceRule => ({
  when: { contains: [phrase] },
  do: 'ring',
  key,
})

test.for<[text: string, phrase: string, isFound: boolean]>([
  ['Smoke in hall 2', 'ok', false],
  ['Smoke test: OK.', 'ok', true],
  ['Pump 41 failed', 'pump 4', false],
  ['Pump \t 4 failed', 'pump 4', true],
  ['temp_ok', 'ok', true],
  ['[PROBLEM]disk', '[problem]', true],
  ['STÖRUNG Halle 2', 'störung', true],
  ['Sto\u0308rung', 'störung', true],
  ['Entstörung', 'störung', false],
  ['ПОЖАР в цехе', 'пожар', true],
  ['пожарный кран', 'пожар', false],
  ['ΣΥΝΑΓΕΡΜΟΣ', 'συναγερμος', true],
  ['إنذار حريق', 'حريق', true],
  ['आगे', 'आग', false],
  ['𐐨ok', 'ok', false],
  ['三号车间火灾报警', '火灾', true],
  ['ポンプが停止しました', '停止', true],
  ['เกิดไฟไหม้ที่', 'ไฟไหม้', true],
  ['状态OK了', 'ok', true],
  ['ACİL ÇAĞRI', 'acil', true],
  ['화재가 발생했습니다', '화재', true],
  ['CODE\r\nBLUE', 'code blue', true],
  ['abc', 'a.c', false],
  ['x (a+)+$ y', '(a+)+$', true],
])('%j contains %j: %s', ([text, phrase, isFound]) => {
  expect(matcher(text).matches(containing(phrase))).toBe(isFound)
})

// As patterns, the first 2 would backtrack for longer than any test may run.
test.for(['(a+)+$', '(a|aa)*b', 'a'.repeat(100), '\\', '['])(
  'the phrase %j is no pattern, also against 32 KB',
  (phrase) => {
    const text = `${'a'.repeat(32_767)}!`
    expect(matcher(text).matches(containing(phrase))).toBe(false)
    expect(matcher(`${text} ${phrase} 7`).keyOf(containing(phrase, '{after}'))?.name).toBe('7')
  },
)

test('fields match as a whole and in any case, and a key needs all of its fields', () => {
  const report = matcher('x', { fields: { State: 'Down', state: 'Up', host: '$& {State}' } })
  const has = (name: string, ...values: string[]) =>
    report.matches({ when: { fields: [{ name, values }] }, do: 'ring' })
  expect([has('STATE', 'up', 'down'), has('host')]).toEqual([true, true])
  expect([has('state', 'up'), has('state', 'dow'), has('room'), has('constructor')]).not.toContain(true)
  expect(report.keyOf(containing('x', '{host}/{state}'))?.name).toBe('$& {State}/Down')
  expect(report.keyOf(containing('x', '{host}/{room}'))).toBeUndefined()
})

// biome-ignore format: a table
test.for([
  ['first\nPump 4 failed at 10:02\nlast', 0, '{before}', { name: 'Pump 4' }],
  ['nas pumpd[811]: Pump 4 failed', 16, '{before}', { name: 'Pump 4', scope: 'nas pumpd', whole: 'nas pumpd: pump 4' }],
  ['nas pump4[811]: failed', 16, '{before}', { name: 'nas pump4', whole: 'nas pump4:' }],
  ['12:03:44 Pump 4: failed', 0, '{before}', { name: 'Pump 4', whole: '12:03:44 pump 4:' }],
  ['[05.01.2027 12:03] Pump 4 failed', 0, '{before}', { name: 'Pump 4', whole: '[05.01.2027 12:03] pump 4' }],
  ['failed: Pump 4 - Tue, 5 Jan 2027 3:04 PM', 0, '{after}', { name: 'Pump 4', whole: ': pump 4 - tue, 5 jan 2027 3:04 pm' }],
  ['failed Loop 01:12', 0, '{after}', { name: 'Loop 01:12' }],
  ['failed Gi1/0/12', 0, '{after}', { name: 'Gi1/0/12' }],
  ['failed', 0, '{after}', undefined],
])('the key of %j has no envelope or timestamp', ([text, envelopeLength, key, expected]) => {
  expect(matcher(text, { envelopeLength }).keyOf(containing('failed', key))).toEqual(expected)
})

test('a phrase matches exactly where its words occur in a row, and splits the line there', async () => {
  // Each word is part of another one.
  const word = fc.constantFrom('a', 'aa', 'ab', 'ba', '1', '11', 'a1', 'ö', 'öa', 'я', 'яя', '𐐨', '𐐨a')
  const token = fc.record({ word, isUpper: fc.boolean(), gap: fc.constantFrom(' ', '  ', '\t', '\u00a0') })
  const tokens = (maxLength: number) => fc.array(token, { minLength: 1, maxLength })
  const property = fc.property(tokens(30), tokens(2), fc.constantFrom('NFC', 'NFD'), (line, sought, form) => {
    const [text = '', phrase = ''] = [line, sought].map((each) =>
      each
        .map(({ word, isUpper, gap }) => (isUpper ? word.toUpperCase() : word) + gap)
        .join('')
        .trim(),
    )
    const words = line.map((each) => each.word)
    const at = words.findIndex((_, start) =>
      sought.every((each, index) => words[start + index] === each.word),
    )
    const [report, rule] = [matcher(text.normalize(form)), containing(phrase, '{before} / {after}')]
    expect(report.matches(rule)).toBe(at >= 0)
    expect(report.keyOf(rule)?.name.toLowerCase()).toBe(
      at < 0 ? undefined : words.toSpliced(at, sought.length, '/').join(' '),
    )
  })
  await fc.assert(property, { numRuns: cases(2000, 200) })
})

test('any phrase is found between any texts', async () => {
  const any = fc.string({ unit: 'binary' })
  const phrase = fc.string({ unit: 'grapheme', minLength: 1 }).filter((each) => each === each.trim())
  const property = fc.property(any, phrase, any, (before, sought, after) =>
    matcher(`${before} ${sought} ${after}`).matches(containing(sought)),
  )
  await fc.assert(property, { numRuns: cases(2000, 200) })
})

test('a report about several faults on several lines gets no key of one of them', () => {
  const rule = { when: { contains: ['tripped'] }, do: 'ring', key: '{before}' }
  const keyOf = (text) => new Matcher({ text, priority: 'normal' }).keyOf(rule)?.name
  expect(keyOf('Pump 6 tripped\nPump 6 tripped at 10:02')).toBe('Pump 6')
  expect(keyOf('Pump 6 tripped\nPump 7 tripped')).toBeUndefined()
})
