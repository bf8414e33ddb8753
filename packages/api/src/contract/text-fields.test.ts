import { expect, test } from 'vitest'
import { msg } from './node-text.ts'
import { textOf, withTexts } from './text-fields.ts'

test('fields keep their English, and their texts survive JSON', () => {
  const reason = msg`The node ${'a.b'} is down.`
  const view = JSON.parse(
    JSON.stringify(withTexts({ reason, notes: [reason, 'EIO'], raw: 'EIO', none: null })),
  )
  expect(view).toMatchObject({
    reason: 'The node a.b is down.',
    notes: ['The node a.b is down.', 'EIO'],
    raw: 'EIO',
    none: null,
  })
  expect(['reason', 'notes', 'raw', 'none'].map((name) => textOf(view, name))).toEqual([
    { id: 'The node {0} is down.', values: ['a.b'] },
    [reason, 'EIO'],
    'EIO',
    null,
  ])
})

test('a result without translatable text has no added field', () => {
  expect(withTexts({ problem: null, warnings: [] })).toStrictEqual({ problem: null, warnings: [] })
})

test('a field that was cleared does not show its earlier text', () => {
  expect(textOf({ ...withTexts({ problem: msg`It failed.` }), problem: null }, 'problem')).toBeNull()
})
