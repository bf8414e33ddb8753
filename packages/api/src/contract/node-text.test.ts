import { expect, test } from 'vitest'
import { durationValue, inEnglish, joinTexts, msg, personValue } from './node-text.ts'

test('a text keeps its values apart from its ID', () => {
  const deputy = personValue({ id: 'p_1', displayName: 'Stellv. Schichtleiter' })
  const text = msg`${deputy} has not answered for ${durationValue(600_000, '10m')}.`
  expect(text).toEqual({
    id: '{0} has not answered for {1}.',
    values: [
      { person: 'p_1', english: 'Stellv. Schichtleiter' },
      { durationMs: 600_000, english: '10m' },
    ],
  })
  expect(inEnglish(text)).toBe('Stellv. Schichtleiter has not answered for 10m.')
})

test('texts nest, and a value that looks like a placeholder stays text', () => {
  const text = joinTexts([msg`Disk ${'{1}'} failed: ${msg`it is full`}.`, msg`Free ${0} bytes.`], '\n')
  expect(text.id).toBe('{0}\n{1}')
  expect(inEnglish(text)).toBe('Disk {1} failed: it is full.\nFree 0 bytes.')
})
