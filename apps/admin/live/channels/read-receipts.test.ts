import { expect, onTestFinished, test, vi } from 'vitest'
import { initialState, onChannels, onEntry, onPending, setConversation } from '../live-state.ts'
import { emptyConversation } from './conversation.ts'
import { allUnread, mentionCountOf, unreadOf } from './counts.ts'
import { readingKeys } from './local-reading.ts'
import { ReadReceipts } from './read-receipts.ts'

const unread = (id: string, more = {}) => ({ id, head: 5, read: 0, floor: 1, unread: 5, ...more })
const mentioningMe = { mentions: { people: ['me'] } }

/** A tab. Its channels arrive after the start, as those from the browser's store do. */
function setUp(channels, { urgent = [], stored = new Map(), link = 'live' } = {}) {
  let state = initialState(0)
  const update = (change) => {
    state = change(state)
  }
  const client = {
    state: link,
    history: async (id, { after }) => ({
      entries: urgent.filter(({ channel, seq }) => channel === id && seq > after),
      more: false,
    }),
    markRead: vi.fn(),
  }
  const prefer = vi.fn()
  const storage = { read: (key) => stored.get(key) ?? null, write: (key, value) => stored.set(key, value) }
  const reading = new ReadReceipts({ client, state: () => state, update, prefer, storage })
  onTestFinished(reading.start())
  update((now) => onChannels(now, { id: 'me' }, channels))
  return {
    ...{ reading, client, prefer, stored, update },
    state: () => state,
    counts: (id = 'c') => [unreadOf, mentionCountOf].map((count) => count(state, state.channels.get(id))),
    sent: () => expect.poll(() => stored.get(readingKeys.receipts)).toBeNull(),
    connect: () => {
      client.state = 'live'
      void reading.sendPending()
    },
    receive: (entry) => {
      const whole = { channel: 'c', kind: 'text', from: 'ben', id: `m${entry.seq}`, body: 'x', ...entry }
      update((now) => onEntry(now, whole))
      reading.onStored(whole)
    },
  }
}

test('skipped messages are marked read up to an urgent one, and the rest once it was shown', async () => {
  const { reading, client } = setUp([unread('c', { head: 500, unread: 100 })], {
    urgent: [{ channel: 'c', seq: 250 }],
  })
  await reading.markSkipped('c', 500)
  expect(client.markRead).toHaveBeenLastCalledWith('c', 249)
  reading.markShown('c', [250])
  await expect.poll(() => client.markRead.mock.lastCall).toEqual(['c', 500])
})

test('500 conversations lose their badges at once, and a later message stays unread', async () => {
  const { reading, client, state, receive, sent } = setUp(
    Array.from({ length: 500 }, (_, n) => unread(`c${n}`)),
  )
  reading.markEverythingRead()
  expect(allUnread(state())).toBe(0)
  receive({ channel: 'c499', seq: 6 })
  await sent()
  expect(client.markRead).toHaveBeenCalledTimes(500)
  expect(client.markRead).toHaveBeenLastCalledWith('c499', 5)
  expect(allUnread(state())).toBe(1)
})

test('Mark all as read stops before an unseen urgent message, and passes alarms and their repeats', async () => {
  const urgent = [
    { channel: 'gate', seq: 4 },
    { channel: 'pumps', seq: 1, data: { ack: {} } },
    { channel: 'pumps', seq: 2, data: { repeats: true } },
    { channel: 'pumps', seq: 3, data: { silenced: true } },
  ]
  const tab = setUp([unread('gate', { mentions: [5] }), unread('pumps')], { urgent })
  tab.reading.markEverythingRead()
  await tab.sent()
  expect(tab.client.markRead.mock.calls).toEqual([
    ['gate', 3],
    ['pumps', 5],
  ])
  expect(tab.counts('gate')).toEqual([2, 1])
  expect(tab.prefer).not.toHaveBeenCalled()
})

test('regression: an offline Mark all as read survives a reload, and covers only what was there at its time', async () => {
  const preferences = { unreadFrom: 1, unreadThreads: [{ root: 1, first: 2, last: 2 }] }
  const channel = unread('c', { preferences, mentions: [3] })
  const first = setUp([channel], { link: 'waiting' })
  first.reading.markEverythingRead()
  expect(first.counts()).toEqual([0, 0])
  expect(first.state().channels.get('c').read).toBe(0)
  expect(first.prefer.mock.calls).toEqual([
    ['c', { threadRead: 2 }],
    ['c', { unreadFrom: 0 }],
  ])

  const reloaded = setUp([channel], { link: 'waiting', stored: first.stored })
  expect(reloaded.counts()).toEqual([0, 0])
  reloaded.update((now) =>
    onChannels(now, { id: 'me' }, [unread('c', { head: 7, unread: 7, mentions: [3, 7] })]),
  )
  expect(reloaded.counts()).toEqual([2, 1])
  reloaded.connect()
  await reloaded.sent()
  expect(reloaded.client.markRead.mock.calls).toEqual([['c', 5]])
  expect(reloaded.counts()).toEqual([2, 1])
})

test('what was read offline is read in the other tabs too, and reaches the node after the tab was closed', async () => {
  const window = new EventTarget()
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window))
  onTestFinished(() => void vi.unstubAllGlobals())
  const channel = unread('c', { mentions: [5] })
  const first = setUp([channel], { link: 'waiting' })
  const second = setUp([channel], { link: 'waiting', stored: first.stored })
  first.reading.markShown('c', [1, 2, 5])
  window.dispatchEvent(Object.assign(new Event('storage'), { key: readingKeys.receipts }))
  expect(second.counts()).toEqual([3, 0])
  second.connect()
  await second.sent()
  expect(second.client.markRead.mock.calls).toEqual([['c', 2]])
})

test('regression: a mention that an edit adds to a read message is unread until that message is shown', () => {
  const { reading, client, counts, update, receive } = setUp([unread('c', { read: 5, unread: 0 })])
  const entries = [1, 2, 3, 4, 5].map((seq) => ({ seq, kind: 'text', from: 'ben', body: 'x' }))
  update((now) => setConversation(now, 'c', { ...emptyConversation, entries, head: 5 }))
  receive({ seq: 6, kind: 'edit', target: 1, data: { mentions: { people: ['me'], added: { me: 'm6' } } } })
  reading.markShown('c', [4, 5])
  expect(counts()).toEqual([0, 1])
  reading.markShown('c', [1, 2])
  expect(counts()).toEqual([0, 0])
  expect(client.markRead.mock.calls).toEqual([['c', 6]])
})

test('at a disconnected site, queued messages count until they are shown or withdrawn, also once they are stored', () => {
  const { reading, client, counts, update, receive } = setUp([
    unread('c', { head: 1, unread: 1, unreadRanges: [[1, 1]] }),
  ])
  const queue = (id: string, more = {}) =>
    update((now) => onPending(now, { t: 'pending', channel: 'c', kind: 'text', from: 'ben', id, ...more }))
  queue('m2', { data: mentioningMe })
  queue('mistake')
  queue('own', { from: 'me' })
  expect(counts()).toEqual([3, 1])
  queue('withdrawal', { kind: 'delete', queued: { from: 'ben', id: 'mistake' } })
  queue('deletion', { kind: 'delete', target: 1 })
  expect(counts()).toEqual([1, 1])
  reading.markShown('c', [1])
  reading.markQueuedShown('c')
  expect(counts()).toEqual([0, 0])
  receive({ seq: 2, data: mentioningMe })
  expect(counts()).toEqual([0, 0])
  expect(client.markRead).toHaveBeenLastCalledWith('c', 2)
})
