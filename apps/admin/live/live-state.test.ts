import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { emptyConversation } from './channels/conversation.ts'
import { allUnread } from './channels/counts.ts'
import { unreadText } from './channels/unread.ts'
import {
  expireTyping,
  initialState,
  type LiveState,
  onChannel,
  onChannels,
  onEntry,
  onLink,
  onOwnRead,
  onPending,
  onReceipts,
  onTimeline,
  onTyping,
  setConversation,
  typingMs,
} from './live-state.ts'

const id = 'ch_00000000000000000001'
const channel = (more: Partial<ChannelState> = {}): ChannelState => ({
  id,
  name: 'watch',
  kind: 'group',
  topic: '',
  head: 4,
  floor: 1,
  delivered: 4,
  read: 4,
  unread: 0,
  archived: false,
  mayPost: true,
  ...more,
})
const entry = (seq: number, from: string, kind: Entry['kind'] = 'text'): Entry => ({
  channel: id,
  seq,
  id: `m${seq}`,
  from,
  at: seq,
  kind,
  body: 'text',
})
const ready = (more: Partial<ChannelState> = {}): LiveState =>
  onChannels(initialState(0), { id: 'me', name: 'me', displayName: 'Me', role: 'member' }, [channel(more)])
const unread = (state: LiveState) => state.channels.get(id)?.unread

test('after a restore the node is believed, also where it has less than this page had', () => {
  const before = setConversation(onEntry(ready(), entry(5, 'ana')), id, emptyConversation)
  const after = onChannels(
    onTimeline(before, [{ channel: id, from: 3, to: 4 }]),
    { id: 'me', name: 'me', displayName: 'Me', role: 'member' },
    [channel({ head: 2, read: 1, unread: 1 })],
  )
  expect(after.channels.get(id)).toMatchObject({ head: 2, read: 1, unread: 1 })
  expect(after.conversations.size).toBe(0)
  expect(after.lost).toEqual([{ channel: id, from: 3, to: 4 }])
  expect(onTimeline(before, [])).toBe(before)
})

test('a message of somebody else is unread until it is read, my own never is', () => {
  let state = onEntry(ready(), entry(5, 'ana'))
  expect(unread(state)).toBe(1)
  expect(state.news?.seq).toBe(5)
  state = onEntry(state, entry(6, 'me'))
  expect(unread(state)).toBe(1)
  state = onOwnRead(state, id, 6)
  expect(unread(state)).toBe(0)
  state = onEntry(state, entry(7, 'me'))
  expect(unread(state)).toBe(0)
  state = onEntry(state, entry(8, 'ana', 'edit'))
  expect(unread(state)).toBe(0)
  expect(state.news?.seq).toBe(5)
})

test('regression: edits, deletions and own messages are not counted', () => {
  let state = ready({ head: 5, unread: 1 })
  for (const each of [entry(6, 'ana', 'edit'), entry(7, 'ana', 'delete'), entry(8, 'me'), entry(9, 'ana')])
    state = onEntry(state, each)
  expect(unread(state)).toBe(2)
  // An entry that the node has counted comes again with the page of what was missed.
  state = onEntry(state, entry(5, 'ana'))
  expect(unread(state)).toBe(2)
})

test('what is read in part is counted exactly, also where no entries are loaded', () => {
  const unreadRanges: ChannelState['unreadRanges'] = [
    [5, 6],
    [9, 9],
  ]
  expect(unread(onOwnRead(ready({ head: 9, unread: 3, unreadRanges }), id, 6))).toBe(1)
  // A node of release 0.5 names no ranges.
  expect(unread(onOwnRead(ready({ head: 9, unread: 4 }), id, 6))).toBe(3)
})

test('what the node repeats keeps what has come and been read here since', () => {
  const told = (state: LiveState, more: Partial<ChannelState>) =>
    unread(onChannel(state, { t: 'channel', change: 'updated', channel: channel(more) }))
  const state = onEntry(onEntry(ready(), entry(5, 'ana')), entry(6, 'ana'))
  expect(told(state, { head: 5, unread: 1 })).toBe(2)
  expect(told(state, { head: 8, unread: 4 })).toBe(4)
  expect(told(state, { head: 6, read: 5, unread: 1 })).toBe(1)
  const done = onOwnRead(state, id, 6)
  expect(told(done, { head: 6, unread: 2 })).toBe(0)
  expect(told(done, { head: 7, unread: 3 })).toBe(1)
})

test('many unread messages are not counted to the end', () => {
  expect([0, 1, 99, 100, 2000].map(unreadText)).toEqual([null, '1', '99', '99+', '99+'])
})

test('marks never go back, and my own from another device count here', () => {
  let state = onReceipts(ready({ head: 9, unread: 5 }), {
    t: 'marks',
    channel: id,
    person: 'ana',
    delivered: 6,
    read: 5,
  })
  state = onReceipts(state, { t: 'marks', channel: id, person: 'ana', delivered: 5, read: 4 })
  expect(state.receipts.get(id)?.get('ana')).toEqual({ delivered: 6, read: 5 })
  expect(unread(state)).toBe(5)
  state = onReceipts(state, { t: 'marks', channel: id, person: 'me', delivered: 9, read: 8 })
  expect(unread(state)).toBe(1)
})

test('somebody types until the sign is over or the message is there', () => {
  const typing = onTyping(ready(), { t: 'typing', channel: id, person: 'ana' }, 1000)
  expect(expireTyping(typing, 1000 + typingMs - 1)).toBe(typing)
  expect(expireTyping(typing, 1000 + typingMs).typing.size).toBe(0)
  expect(onEntry(typing, entry(5, 'ana')).typing.get(id)?.size).toBe(0)
  expect(onTyping(ready(), { t: 'typing', channel: id, person: 'me' }, 1000).typing.size).toBe(0)
})

test('a channel that the person left takes its conversation with it', () => {
  const state = setConversation(ready(), id, emptyConversation)
  const left = onChannel(state, { t: 'channel', change: 'removed', channel: { id } })
  expect(left.channels.has(id)).toBe(false)
  expect(left.conversations.has(id)).toBe(false)
})

test('the loss of the connection is counted from its beginning, through every attempt', () => {
  expect(onLink(initialState(0), { state: 'waiting', reason: null, now: 5 }).link.since).toBe(0)
  const live = onLink(initialState(0), { state: 'live', reason: null, now: 1 })
  const lost = onLink(live, { state: 'waiting', reason: null, now: 5 })
  const trying = onLink(lost, { state: 'connecting', reason: null, now: 9 })
  const again = onLink(trying, { state: 'waiting', reason: { code: '', message: 'gone' }, now: 12 })
  expect(again.link).toEqual({ state: 'waiting', since: 5, reason: { code: '', message: 'gone' } })
  expect(onLink(again, { state: 'live', reason: null, now: 20 }).link.since).toBe(20)
})

test('what is unread is counted over all channels but the archived', () => {
  const other = { ...channel({ unread: 2 }), id: 'ch_00000000000000000002' }
  const old = { ...channel({ unread: 5, archived: true }), id: 'ch_00000000000000000003' }
  const me = { id: 'me', name: 'me', displayName: 'Me', role: 'member' } as const
  expect(allUnread(onChannels(initialState(0), me, [channel({ unread: 1 }), other, old]))).toBe(3)
  const muted = { ...other, preferences: { notify: 'none' } } as const
  const marked = channel({ unread: 0, preferences: { unreadFrom: 1 } })
  expect(allUnread(onChannels(initialState(0), me, [marked, muted]))).toBe(1)
})

test('a message waits at a site that is cut off until it comes, or is refused', () => {
  const { seq: _, ...about } = entry(5, 'ana')
  const waits = { t: 'pending', ...about } as const
  const bodies = (state: LiveState) => state.waiting.get(id)?.map(({ body }) => body)
  let state = onPending(onPending(ready(), waits), { ...waits, id: 'm6', body: 'other' })
  expect(bodies(state)).toEqual(['text', 'other'])
  state = onEntry(state, entry(5, 'ana'))
  expect(bodies(state)).toEqual(['other'])
  state = onPending(state, { ...waits, id: 'm6', refused: true })
  expect(bodies(state)).toBeUndefined()
})

test('an operation that the edge node announces twice is listed once', () => {
  const { seq: _, ...about } = entry(5, 'me')
  const state = onPending(onPending(ready(), { t: 'pending', ...about }), { t: 'pending', ...about })
  expect(state.waiting.get(id)).toHaveLength(1)
})

test('regression: an operation that precedes the edge node’s list is shown in its place', () => {
  const queued = (at: number) => ({ ...entry(5, 'ana'), t: 'pending', id: `m${at}`, at }) as const
  const state = [3, 1, 2, 3].map(queued).reduce(onPending, initialState(0))
  expect(state.waiting.get(id)?.map(({ at }) => at)).toEqual([1, 2, 3])
})
