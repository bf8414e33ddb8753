import { expect, test } from 'vitest'
import { allRows } from './all-rows.ts'

test('loads every page, without duplicates when a row is inserted meanwhile', async () => {
  const original = Array.from({ length: 1_200 }, (_, index) => `row ${index}`)
  const rows = await allRows(async ({ offset, limit }) => {
    const list = offset === 0 ? original : ['inserted', ...original]
    return { rows: list.slice(offset, offset + limit), total: list.length }
  }, String)
  expect(rows).toEqual(original)
})

test('stops at an empty page', async () => {
  expect(await allRows(async () => ({ rows: [], total: 3 }), String)).toEqual([])
})
