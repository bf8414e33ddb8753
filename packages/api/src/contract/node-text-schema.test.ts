import { expect, test } from 'vitest'
import {
  durationValue,
  inEnglish,
  joinTexts,
  msg,
  type NodeText,
  personValue,
  timeValue,
} from './node-text.ts'
import { nodeTextFor, nodeTextLimits, nodeTextSchema, optionalNodeText } from './node-text-schema.ts'

const nested = (depth: number): NodeText =>
  Array.from({ length: depth - 1 }).reduce<NodeText>((inner) => msg`(${inner})`, msg`core`)

test('a text with every kind of value is valid only for its own English', () => {
  const person = personValue({ id: 'p_1', displayName: 'Ida' })
  const text = msg`${person} ${timeValue(1, 'noon', 'UTC')} ${durationValue(1, '1 ms')} ${2} ${'x'} ${nested(nodeTextLimits.depth - 1)}`
  expect(nodeTextFor(inEnglish(text), text)).toEqual(text)
  expect(nodeTextFor('Another text', text)).toBeUndefined()
})

test.each([
  ['too deep', nested(nodeTextLimits.depth + 1)],
  ['deeper than the stack', nested(100_000)],
  ['too wide', joinTexts(Array.from({ length: nodeTextLimits.values + 1 }, () => 'x'))],
  ['too long', msg`${'x'.repeat(nodeTextLimits.characters)}`],
  ['repeating a value', { id: '{0}{00}', values: ['x'] }],
  ['with an unknown value', { id: '{0}', values: [null] }],
  ['without an ID', { values: [] }],
])('a text that is %s is left out', (_, text) => {
  expect(nodeTextSchema.safeParse(text).success).toBe(false)
  expect(optionalNodeText.parse(text)).toBeUndefined()
})
