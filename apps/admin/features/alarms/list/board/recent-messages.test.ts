import type { Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { pagesMax, readRecent } from './recent-messages.ts'

const entry = (seq: number, more: Partial<Entry> = {}): Entry => ({
  ...{ channel: 'c', seq, id: `m${seq}`, from: 'ben', at: seq, kind: 'text', body: `Text ${seq}` },
  ...more,
})

/** Reads the messages after the first, in a history with pages of 2 entries. */
const read = (history: Entry[]) =>
  readRecent(
    async ({ before = Infinity }) => {
      const earlier = history.filter(({ seq }) => seq < before)
      return { entries: earlier.slice(-2), more: earlier.length > 2, head: history.length }
    },
    ({ seq }) => seq > 1,
  )

test('the messages since an alarm include thread replies', async () => {
  const history = [entry(1), entry(2), entry(3, { target: 1, data: { threadOnly: true } }), entry(4)]
  expect(await read(history)).toEqual({ entries: history.slice(1), head: 4, isTruncated: false })
})

test('a history beyond the limit is marked as truncated', async () => {
  const history = Array.from({ length: 2 * pagesMax + 3 }, (_, index) => entry(index + 1))
  expect((await read(history)).isTruncated).toBe(true)
})
