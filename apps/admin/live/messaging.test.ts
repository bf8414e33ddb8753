import type { Client } from '@holdfast/api/client'
import type { Entry } from '@holdfast/api/contract/frames'
import { expect, onTestFinished, test } from 'vitest'
import { Messaging } from './messaging.ts'
import { memoryOutbox } from './outbox/outbox-fixture.ts'
import type { Uploads } from './uploads/uploads.ts'

const channel = 'c_00000000000000000001'
const entry: Entry = { channel, seq: 1, id: 'x', from: 'me', at: 1, kind: 'text', body: 'the first' }

test('regression: a message that is stored while the newest page is read is shown', async () => {
  const listeners = new Map<string, (value: unknown) => void>()
  let stored: Entry[] = []
  /** A connection whose answer crosses the message. */
  const client = {
    person: { id: 'me' },
    channels: new Map([[channel, { id: channel, head: 0, read: 0 }]]),
    on: (name: string, listener: (value: unknown) => void) => {
      listeners.set(name, listener)
      return () => {}
    },
    start: () => {},
    close: () => {},
    markDelivered: () => {},
    history: async () => {
      const page = { entries: stored, head: stored.length, floor: 1 }
      if (stored.length === 0) {
        stored = [entry]
        listeners.get('entry')?.(entry)
      }
      return page
    },
  }
  const messaging = new Messaging(client as unknown as Client, {
    outbox: memoryOutbox(),
    uploads: {} as Uploads,
  })
  messaging.start()
  listeners.get('state')?.({ state: 'live' })
  await messaging.loader.open(channel)
  expect(messaging.state.conversations.get(channel)?.entries).toEqual([entry])
  messaging.stop()
})

test.each([
  ['open', true],
  ['not open', false],
])('regression: replies shown in the thread panel count as read, with the channel %s', async (_, isOpen) => {
  const listeners = new Map<string, (value: unknown) => void>()
  const entries = [1, 2, 3, 4].map((seq) => ({ ...entry, seq, id: `m${seq}`, from: 'ana' }))
  const receipts: number[] = []
  const client = {
    person: { id: 'me' },
    channels: new Map([[channel, { id: channel, head: 4, read: 1, floor: 1, unread: 3 }]]),
    on: (name: string, listener: (value: unknown) => void) => {
      listeners.set(name, listener)
      return () => {}
    },
    start: () => {},
    close: () => {},
    markDelivered: () => {},
    markRead: (_channel: string, seq: number) => receipts.push(seq),
    history: async () => ({ entries, head: 4, floor: 1 }),
  }
  const messaging = new Messaging(client as unknown as Client, {
    outbox: memoryOutbox(),
    uploads: {} as Uploads,
  })
  messaging.start()
  onTestFinished(() => messaging.stop())
  listeners.get('state')?.({ state: 'live' })
  if (isOpen) await messaging.loader.open(channel)
  messaging.reading.markShown(channel, [1, 3, 4])
  expect(receipts).toEqual([])
  messaging.reading.markShown(channel, [2])
  expect(receipts).toEqual([4])
  expect(messaging.state.channels.get(channel)?.unread).toBe(0)
})

/** A channel of 500 unread messages, of which the node returns `entries`. */
function unreadChannel(entries: Entry[]) {
  const listeners = new Map<string, (value: unknown) => void>()
  const receipts: number[] = []
  const client = {
    state: 'connecting',
    person: { id: 'me' },
    channels: new Map([[channel, { id: channel, head: 500, read: 0, floor: 1, unread: 100 }]]),
    on: (name: string, listener: (value: unknown) => void) => {
      listeners.set(name, listener)
      return () => {}
    },
    start: () => {},
    close: () => {},
    markDelivered: () => {},
    markRead: (_channel: string, seq: number) => receipts.push(seq),
    history: async () => ({ entries, head: 500, floor: 1 }),
  }
  const messaging = new Messaging(client as unknown as Client, {
    outbox: memoryOutbox(),
    uploads: {} as Uploads,
  })
  messaging.start()
  onTestFinished(() => messaging.stop())
  const connect = () => {
    const { person } = client
    Object.assign(client, { state: 'syncing', person: null })
    listeners.get('state')?.({ state: 'syncing' })
    Object.assign(client, { state: 'live', person })
    listeners.get('state')?.({ state: 'live' })
  }
  return { messaging, receipts, connect }
}

test('reaching the end marks skipped messages as read, but not an unseen urgent one', async () => {
  const { messaging, receipts, connect } = unreadChannel([{ ...entry, seq: 40, priority: 'urgent' }])
  connect()
  await messaging.reading.markSkipped(channel, 500)
  expect(receipts).toEqual([39])
  messaging.reading.markShown(channel, [40])
  await messaging.reading.markSkipped(channel, 500)
  expect(messaging.state.channels.get(channel)).toMatchObject({ read: 500, unread: 0 })
})

test('a stored conversation stays, without receipts, until the node’s page replaces it', async () => {
  const entries = [{ ...entry, seq: 500 }]
  const { messaging, receipts, connect } = unreadChannel(entries)
  messaging.loader.storedConversation = () => ({ entries: [entry], floor: 1, head: 1 })
  await messaging.loader.open(channel)
  connect()
  messaging.reading.markShown(channel, [1])
  expect([messaging.state.conversations.get(channel)?.entries, receipts]).toEqual([[entry], []])
  await expect
    .poll(() => messaging.state.conversations.get(channel))
    .toEqual({ entries, floor: 1, head: 500 })
})

test.each([
  { head: 1, shown: [entry] },
  { head: 2, shown: undefined },
])('a stored page appears before the node’s only if it is current (head $head)', async ({ head, shown }) => {
  const listeners = new Map()
  const fetched = [{ ...entry, seq: head, body: 'from the node' }]
  const client = {
    state: 'live',
    person: { id: 'me' },
    channels: new Map([[channel, { id: channel, head, read: 0, floor: 1 }]]),
    on: (name, listener) => listeners.set(name, listener) && (() => {}),
    start: () => {},
    close: () => {},
    markDelivered: () => {},
    history: async () => ({ entries: fetched, head, floor: 1 }),
  }
  const messaging = new Messaging(client, { outbox: memoryOutbox(), uploads: {} })
  messaging.loader.storedConversation = () => ({ entries: [entry], head: 1, floor: 1 })
  messaging.start()
  onTestFinished(() => messaging.stop())
  listeners.get('state')({ state: 'live' })
  const opening = messaging.loader.open(channel)
  expect(messaging.state.conversations.get(channel)?.entries).toEqual(shown)
  await opening
  expect(messaging.state.conversations.get(channel)?.entries).toEqual(fetched)
})
