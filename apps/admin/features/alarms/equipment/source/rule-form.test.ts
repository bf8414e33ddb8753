import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { formOf, phrasesOf, ruleSchema, withRule } from './rule-form.ts'
import { ruleDetails, ruleSentence } from './rule-text.ts'

const full: SourceRule = {
  when: { contains: ['on battery'], fields: [{ name: 'host', values: ['a, b', 'c'] }], minSeverity: 'high' },
  do: 'ring',
  key: 'power {host}',
  priority: 'urgent',
  ack: { withinMs: 90_000, from: 'all', rollCall: true },
  readings: true,
  ringAgainMs: 7_200_000,
  latching: true,
}

test('a rule is unchanged by its form, and loses its ring options with another action', () => {
  expect(ruleSchema.parse(formOf(full, 2))).toEqual({ rule: full, position: 2 })
  const { rule } = ruleSchema.parse({ ...formOf(full, 1), action: 'clear', deadline: 'soon' })
  expect(rule).toEqual({ when: full.when, do: 'clear', key: full.key })
})

test.each([
  { phrases: 'a\nb\nc\nd\ne' },
  { fields: [{ name: '', values: 'a' }] },
  { key: 'power {host' },
  { deadline: '10' },
  { ringAgain: '8d' },
])('%j is refused at its field', (change) => {
  const { error } = ruleSchema.safeParse({ ...formOf(full, 1), ...change })
  expect(error?.issues.map(({ path }) => path)).toEqual([Object.keys(change)])
})

test.each([
  ['upsmon[812]: UPS ups1 on battery\nCharge: 97 %', ['UPS ups1 on battery']],
  ['Freezer 2 is at -11.5 °C and rising', ['Freezer 2 is at', '°C and rising']],
  ['E42', ['E42']],
  ['word '.repeat(30), ['word '.repeat(20).trim()]],
])('the phrases of %j', (text, phrases) => {
  expect(phrasesOf({ text })).toEqual(phrases)
})

test('a rule is added or moved to its position', () => {
  const [a, b, c] = (['ring', 'post', 'ignore'] as const).map((action) => ({ when: {}, do: action })) as [
    SourceRule,
    SourceRule,
    SourceRule,
  ]
  expect(withRule([a, b], null, { rule: c, position: 1 })).toEqual([c, a, b])
  expect(withRule([a, b, c], 0, { rule: a, position: 2 })).toEqual([b, a, c])
})

test('a rule reads as sentences', () => {
  expect(ruleSentence(full)).toMatch(
    /^Ring if the text contains “on battery”, the field host is “a, b” or “c”,? and the severity is at least high\.$/,
  )
  expect(ruleDetails(full)).toContain('A repeat rings again 2 h after the acknowledgement.')
  expect(ruleSentence({ when: {}, do: 'ignore' })).toBe('Ignore all input.')
})
