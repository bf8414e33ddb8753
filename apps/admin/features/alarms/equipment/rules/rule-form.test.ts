import { pairKeyOf } from '@holdfast/api/contract/rule-pair'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { changeOf, formOf, ruleSchema, withRule } from './rule-form.ts'
import { ruleDetails, ruleSentence } from './rule-text.ts'

const channel = 'c_00000000000000000000'
const full: SourceRule = {
  when: {
    contains: ['on battery'],
    fields: [{ name: 'host', values: ['a, b', 'c'] }],
    minSeverity: 'normal',
    maxSeverity: 'high',
  },
  do: 'ring',
  key: 'power {host}',
  priority: 'urgent',
  ack: { withinMs: 90_000, from: 'all', rollCall: true, onShift: true },
  channel,
  delayMs: 120_000,
  readings: true,
  ringAgainMs: 7_200_000,
  latching: true,
}

test('a rule is unchanged by its form, and loses its ring options with another action', () => {
  expect(ruleSchema.parse(formOf(full, 2))).toEqual({ rule: full, position: 2 })
  const { rule } = ruleSchema.parse({ ...formOf(full, 1), action: 'clear', deadline: 'soon' })
  expect(rule).toEqual({ when: full.when, do: 'clear', key: full.key, channel })
  const eachRole: SourceRule = {
    when: {},
    do: 'ring',
    ack: { withinMs: 60_000, from: 'all', eachRole: true },
  }
  expect(ruleSchema.parse(formOf(eachRole, 1)).rule).toEqual(eachRole)
})

test.each([
  { phrases: 'a\nb\nc\nd\ne' },
  { fields: [{ name: '', values: 'a' }] },
  { key: 'power {host' },
  { deadline: '10' },
  { deadline: '' },
  { delay: 'soon' },
  { maxSeverity: 'low' },
  { ringAgain: '8d' },
])('%j is refused at its field', (change) => {
  const { error } = ruleSchema.safeParse({ ...formOf(full, 1), ...change })
  expect(error?.issues.map(({ path }) => path)).toEqual([Object.keys(change)])
})

test('a rule from an input keeps its text as an example, and confirms the wording only if it quiets by words', () => {
  const input = {
    text: 'ups1: Test 4 passed',
    body: 'Test 4 passed',
    severity: 'low',
    fields: {},
    key: null,
  } as const
  const examples = [{ text: input.body, severity: input.severity }]
  const saved = (rule: SourceRule, view = {}) => {
    const { rules: _, ...rest } = changeOf({ rules: [], ...view }, null, { rule, position: 1 }, input)
    return rest
  }
  const when = { contains: ['passed'] }
  const confirm = [{ position: 1, text: input.body }]
  expect(saved({ when, do: 'ignore' })).toEqual({ confirm, examples })
  expect(saved({ when, do: 'ring', readings: true }, { examples })).toEqual({})
  expect(saved({ when, do: 'ring' })).toEqual({ examples })
  expect(saved({ when: { fields: [{ name: 'trap', values: ['x'] }] }, do: 'post' })).toEqual({
    examples: [{ ...examples[0], fields: { trap: 'x' } }],
  })
})

test('an all-clear gives its key to the rule whose fault it ends', () => {
  const rules: SourceRule[] = [{ when: { contains: ['Pump 11 tripped'] }, do: 'ring' }]
  const rule: SourceRule = { when: { contains: ['Pump 11 running'] }, do: 'clear', key: pairKeyOf(rules[0]) }
  const changed = changeOf({ rules }, null, { rule, position: 1, ends: 1 }, null).rules
  expect(changed?.map(({ key }) => key)).toEqual(['Pump 11 tripped', 'Pump 11 tripped'])
})

test('the rule that rings takes the phrases of a proposed pair only with its key', () => {
  const rules: SourceRule[] = [{ when: { contains: ['Pump 11 tripped'] }, do: 'ring' }]
  const example = { text: 'Pump 11 running', body: 'Pump 11 running', severity: 'normal', fields: {} }
  const ringing = (key) =>
    changeOf({ rules }, null, { rule: { when: {}, do: 'clear', key }, position: 1, ends: 1 }, example)
      .rules[1]
  expect(ringing('{before} tripped').when.contains).toEqual(['tripped', 'Pump'])
  expect(ringing('pump')).toEqual({ ...rules[0], key: 'pump' })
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
    /^Ring if the text contains “on battery”, the field host is “a, b” or “c”, the severity is at least normal,? and the severity is at most high\.$/,
  )
  const details = ruleDetails(full, [{ id: channel, name: 'ward-3' }])
  expect(details).toContain('The channel is ward-3. It rings only if the fault is still active after 2 min.')
  expect(details).toMatch(/It is a roll call .* Only those on shift are asked/)
  expect(details).toContain('A repeat rings again 2 h after the acknowledgement.')
  expect(ruleSentence({ when: {}, do: 'ignore' })).toBe('Ignore all input.')
})
