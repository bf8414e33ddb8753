import type { Entry } from '@holdfast/api/contract/frames'
import type { ThreadView } from '@holdfast/api/contract/messages'
import { expect, test } from 'vitest'
import { receive, showPage } from '../../../live/channels/conversation.ts'
import { queuedReplyCount, storedSummary } from '../../../live/channels/reply-counts.ts'
import { type Thread, ThreadFeed, threadInWindow } from './thread-feed.ts'

const entry = (seq: number, more: Partial<Entry> = {}): Entry => ({
  ...{ channel: 'c', seq, id: `m${seq}`, from: 'p', at: seq, kind: 'text', body: 'x' },
  ...more,
})
const data = { threadOnly: true } as const
const counted = { replies: 2, lastSeq: 3, lastAt: 3 }
const root = entry(1, { thread: { ...counted, threadOnly: counted } })
const entries = [root, entry(2, { target: 1, data }), entry(3, { target: 2, data }), entry(4)]

test.each([true, false])(
  'the count follows thread-only replies, and no quoted ones (at the head: %s)',
  (isAtHead) => {
    const live = [
      entry(5, { target: 3, data }),
      entry(6, { target: 4, data }),
      entry(7, { kind: 'delete', target: 2 }),
      entry(8, { target: 1 }),
      entry(9, { target: 8, data }),
      entry(10, { kind: 'delete', target: 8 }),
      entry(11, { kind: 'edit', target: 3, data: { mentions: { channel: true } } }),
    ]
    const counts = live.map((_, i) => {
      const window = live.slice(0, i + 1).reduce(receive, showPage({ entries, floor: 1, head: 4 })).entries
      return storedSummary(window, window[0]!, isAtHead)?.replies
    })
    expect(counts).toEqual([3, 3, 2, 2, 3, 3, 2])
    expect(threadInWindow(entries, 3)).toMatchObject({ rootSeq: 1, replies: [{ seq: 2 }, { seq: 3 }] })
  },
)

test('a message with only quoted replies has no count', () => {
  const countOf = (thread: Entry['thread']) => storedSummary([], entry(1, { thread }), false)?.replies
  expect(countOf({ ...counted, threadOnly: null })).toBeUndefined()
})

test('a window far from the end counts each live thread-only reply once', () => {
  const reply = entry(901, { target: 2, data })
  const live = [reply, reply, entry(902, { target: 1 })]
  const window = live.reduce(receive, showPage({ entries, floor: 1, head: 900 })).entries
  expect(storedSummary(window, window[0] ?? root, false)).toEqual({ replies: 3, lastSeq: 901, lastAt: 901 })
})

test('queued replies count until they are withdrawn, except those that the channel shows', () => {
  const first = { kind: 'text', from: 'p', id: 'a', target: 3, data } as const
  const queue = [
    first,
    { ...first, id: 'b', target: 1 },
    { ...first, id: 'other thread', target: 4 },
    { kind: 'text', from: 'p', id: 'quoted', target: 1 } as const,
    { kind: 'text', from: 'p', id: 'to a queued reply', queued: first, data } as const,
  ]
  expect(queuedReplyCount(entries, root, queue)).toBe(2)
  expect(
    queuedReplyCount(entries, root, [...queue, { kind: 'delete', from: 'p', id: 'd', queued: first }]),
  ).toBe(1)
})

test('entries that arrive during a read are applied once, and the node places replies to unloaded messages', async () => {
  const view = (replies: Entry[], more: boolean): ThreadView => ({
    ...{ rootSeq: 1, root, replies, more, head: 20 },
    summary: { replies: 3, lastSeq: 20, lastAt: 20 },
  })
  const shown: Thread[] = []
  const feed = new ThreadFeed(
    async ({ seq, before }) => {
      if (seq === 22) return { ...view([], false), rootSeq: 4 }
      return before === undefined ? view([entry(20, { target: 1 })], true) : view(entries.slice(1, 3), false)
    },
    (thread) => shown.push(thread),
  )
  const live = [
    entry(20, { target: 1 }),
    entry(21, { target: 2 }),
    entry(22, { target: 4 }),
    entry(23, { kind: 'edit', target: 20, body: 'edited' }),
  ]
  await Promise.all([feed.load(1), ...live.map((each) => feed.receive(each))])
  expect(shown.at(-1)).toMatchObject({ olderCount: 2, replies: [{ seq: 20, body: 'edited' }, { seq: 21 }] })
  await feed.loadOlder()
  expect(shown.at(-1)?.replies.map(({ seq }) => seq)).toEqual([2, 3, 20, 21])
  expect(shown.at(-1)).toMatchObject({ hasOlder: false, olderCount: 0 })
})
