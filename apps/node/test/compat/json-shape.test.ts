import { expect, test } from 'vitest'
import { lostFields } from './json-shape.ts'

test('removed fields and changed types are reported at any depth', () => {
  const before = { id: 'a', seq: 1, gone: null, rows: [{ name: 'x' }, { name: 'y', tags: ['t'] }] }
  const after = { id: 'b', seq: '1', rows: [{ tags: [7] }] }
  expect(lostFields(before, after)).toEqual([
    '$.seq was number and is string',
    '$.gone is missing',
    '$.rows[].name is missing',
    '$.rows[].tags[] was string and is number',
  ])
})

test('new fields, other values, null and empty lists are compatible', () => {
  const before = { at: null, until: 5, rows: [{ name: 'x' }], alerts: [{ code: 'disk' }] }
  const after = { at: 5, until: null, rows: [{ more: true }, { name: 'y' }], alerts: [], added: 1 }
  expect(lostFields(before, after)).toEqual([])
})
