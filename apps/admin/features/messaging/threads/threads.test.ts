import type { Entry } from '@holdfast/api/contract/frames'
import type { ThreadView } from '@holdfast/api/contract/messages'
import { expect, test } from 'vitest'
import { receive, showPage } from '../../../live/channels/conversation.ts'
import { queuedReplyCount, storedSummary } from '../../../live/channels/reply-counts.ts'
import { emptyCache, withLiveEntry, withLoaded } from '../../../live/messages/message-cache.ts'
import { threadInCache, threadInWindow, threadPage } from './thread.ts'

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

test('a thread takes its later replies from the cache, and only the node can place a reply to an unloaded message', () => {
  const page = (replies: Entry[], more: boolean) => {
    const summary = { replies: 3, lastSeq: 20, lastAt: 20, threadOnly: counted }
    return threadPage({ rootSeq: 1, root, replies, more, head: 20, summary } satisfies ThreadView)
  }
  const [newest, older] = [page([entry(20, { target: 1 })], true), page(entries.slice(1, 3), false)]
  const cache = [
    entry(20, { target: 1 }),
    entry(21, { target: 2 }),
    entry(22, { target: 4 }),
    entry(23, { kind: 'edit', target: 20, body: 'edited' }),
    entry(24, { target: 3, data: { ...data, thread: { root: 1, participants: [] } } }),
  ].reduce(withLiveEntry, withLoaded(emptyCache, newest.entries))
  expect(threadInCache(cache.messages, [newest])).toMatchObject({
    ...{ olderCount: 2, olderThreadOnly: 2, hasUnplaced: true },
    replies: [{ seq: 20, body: 'edited' }, { seq: 24 }],
  })
  const whole = threadInCache(withLoaded(cache, older.entries).messages, [newest, older])
  expect(whole?.replies.map(({ seq }) => seq)).toEqual([2, 3, 20, 21, 24])
  expect(whole).toMatchObject({ hasOlder: false, olderCount: 0, hasUnplaced: false })
})
