import { setImmediate } from 'node:timers/promises'
import type { Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { followRecent, pagesMax, type RecentMessages } from './recent-messages.ts'

const entry = (seq: number, more: Partial<Entry> = {}): Entry => ({
  ...{ channel: 'c', seq, id: `m${seq}`, from: 'ben', at: seq, kind: 'text', body: `Text ${seq}` },
  ...more,
})

/** Follows the messages after the first, in a history with pages of 2 entries. */
function follow(history: Entry[]) {
  const seen: { recent?: RecentMessages; receive?: (entry: Entry) => void } = {}
  followRecent(
    {
      read: async ({ before = Infinity }) => {
        const earlier = history.filter(({ seq }) => seq < before)
        return { entries: earlier.slice(-2), more: earlier.length > 2 }
      },
      onEntry: (receive) => {
        seen.receive = receive
        return () => {}
      },
    },
    { isRecent: ({ seq }) => seq > 1, onChange: (recent) => Object.assign(seen, { recent }), onError() {} },
  )
  return seen
}

test('the messages since an alarm include thread replies, and follow changes during and after the read', async () => {
  const seen = follow([entry(1), entry(2), entry(3, { target: 1, data: { threadOnly: true } }), entry(4)])
  const bodies = () => seen.recent?.messages.map(({ body }) => body)
  seen.receive?.(entry(4))
  seen.receive?.(entry(5, { kind: 'edit', target: 2, body: 'Pump room' }))
  await setImmediate()
  expect(bodies()).toEqual(['Pump room', 'Text 3', 'Text 4'])
  seen.receive?.(entry(6, { kind: 'delete', target: 4, body: '' }))
  seen.receive?.(entry(7))
  expect(bodies()).toEqual(['Pump room', 'Text 3', '', 'Text 7'])
  expect(seen.recent?.isTruncated).toBe(false)
})

test('a history beyond the limit is marked as truncated', async () => {
  const seen = follow(Array.from({ length: 2 * pagesMax + 3 }, (_, index) => entry(index + 1)))
  await setImmediate()
  expect(seen.recent?.isTruncated).toBe(true)
})
