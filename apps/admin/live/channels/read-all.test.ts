import { expect, test, vi } from 'vitest'
import { initialState, onChannels, onEntry } from '../live-state.ts'
import { allUnread } from './preferences.ts'
import { ReadAll } from './read-all.ts'
import { ReadReceipts } from './read-receipts.ts'

const unread = (id: string, more = {}) => ({ id, head: 5, read: 0, floor: 1, unread: 5, ...more })

function setUp(channels, { urgent = [], stored = new Map(), link = 'live' } = {}) {
  let state = onChannels(initialState(0), { id: 'me' }, channels)
  const update = (change) => {
    state = change(state)
  }
  const client = {
    state: link,
    channels: new Map(channels.map((channel) => [channel.id, channel])),
    history: async (id) => ({ entries: urgent.filter(({ channel }) => channel === id), more: false }),
    markRead: vi.fn(),
    perform: vi.fn(async () => ({})),
  }
  const readAll = new ReadAll({
    client,
    reading: new ReadReceipts(client, () => state, update),
    state: () => state,
    update,
    storage: { read: (key) => stored.get(key) ?? null, write: (key, value) => stored.set(key, value) },
  })
  const done = () => expect.poll(() => [...stored.values()]).toEqual([null])
  return { readAll, client, stored, update, done, state: () => state }
}

test('500 conversations lose their badges at once, and a later message stays unread', async () => {
  const { readAll, client, state, update, done } = setUp(
    Array.from({ length: 500 }, (_, n) => unread(`c${n}`)),
  )
  readAll.request()
  expect(allUnread(state())).toBe(0)
  update((now) => onEntry(now, { channel: 'c499', seq: 6, kind: 'text', from: 'ben', body: 'Late' }))
  await done()
  expect(client.markRead).toHaveBeenCalledTimes(500)
  expect(client.markRead).toHaveBeenLastCalledWith('c499', 5)
  expect(allUnread(state())).toBe(1)
})

test('it stops before an unseen urgent message, and passes alarms and their repeats without answering', async () => {
  const urgent = [
    { channel: 'gate', seq: 4 },
    { channel: 'pumps', seq: 1, data: { ack: {} } },
    { channel: 'pumps', seq: 2, data: { repeats: true } },
    { channel: 'pumps', seq: 3, data: { silenced: true } },
  ]
  const { readAll, client, state, done } = setUp([unread('gate', { mentions: [5] }), unread('pumps')], {
    urgent,
  })
  readAll.request()
  await done()
  expect(client.markRead.mock.calls).toEqual([
    ['gate', 3],
    ['pumps', 5],
  ])
  expect(state().channels.get('gate')).toMatchObject({ unread: 2, mentions: [5] })
  expect(client.perform).not.toHaveBeenCalled()
})

test('an offline request survives a reload, and covers only the messages and threads of its time', async () => {
  const preferences = { unreadFrom: 1, unreadThreads: [{ root: 1, first: 2, last: 2, mention: 2 }] }
  const offline = setUp([unread('c', { preferences, mentions: [3] })], { link: 'waiting' })
  offline.readAll.request()
  expect(allUnread(offline.state())).toBe(0)
  expect(offline.state().channels.get('c')).toMatchObject({ read: 0, mentions: [] })

  const later = unread('c', { head: 7, unread: 7, preferences, mentions: [3, 7] })
  const { readAll, client, state, done } = setUp([later], { stored: offline.stored })
  await readAll.resume()
  await done()
  expect(state().channels.get('c')).toMatchObject({ read: 5, unread: 2, mentions: [7] })
  expect(client.perform.mock.calls.flat()).toEqual([
    { t: 'prefer', channel: 'c', threadRead: 2 },
    { t: 'prefer', channel: 'c', unreadFrom: 0 },
  ])
})
