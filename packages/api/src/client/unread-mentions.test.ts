import { expect, test } from 'vitest'
import type { ChannelState, Entry } from '../contract/frames.ts'
import { mentionsAfter, mergedMentions, unreadMentions } from './unread-mentions.ts'

const data = { mentions: { people: ['me'] } }

test('the count follows messages, edits, deletions and reading', () => {
  let channel = { read: 0, floor: 1 } as ChannelState
  const counts = [
    { seq: 1, kind: 'text', data },
    { seq: 1, kind: 'text', data },
    { seq: 2, kind: 'text' },
    { seq: 3, kind: 'edit', target: 2, data },
    { seq: 4, kind: 'reaction', target: 2 },
    { seq: 5, kind: 'delete', target: 1 },
  ].map((entry) => {
    channel = { ...channel, ...mentionsAfter(channel, { from: 'other', ...entry } as Entry, { id: 'me' }) }
    return unreadMentions(channel).length
  })
  expect(counts).toEqual([1, 1, 1, 2, 2, 1])
  expect(unreadMentions({ ...channel, read: 2 })).toEqual([])
})

test('a state from a node that lags keeps the later mentions', () => {
  expect(mergedMentions({ mentions: [2, 9] }, { head: 5, mentions: [3] })).toEqual({ mentions: [3, 9] })
})
