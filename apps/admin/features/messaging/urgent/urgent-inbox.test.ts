import type { Client } from '@holdfast/api/client'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { expect, onTestFinished, test, vi } from 'vitest'
import { UrgentInbox } from './urgent-inbox.ts'

const urgent = (seq: number, more: Partial<Entry> = {}): Entry => ({
  ...{ channel: 'c', seq, id: `m${seq}`, from: 'ana', at: seq, kind: 'text', body: `fire ${seq}` },
  priority: 'urgent',
  ...more,
})
const change = (kind: 'edit' | 'delete', target: number, body = ''): Entry => ({
  ...{ channel: 'c', seq: 90, id: kind, from: 'ana', at: 90 },
  ...{ kind, target, body },
})

/** A tab with one channel, whose `history` requests the test answers. */
function tab(stored = new Map<string, string>()) {
  const handlers = new Map<string, (value: unknown) => void>()
  const requests: PromiseWithResolvers<{ entries: Entry[] }>[] = []
  const client = {
    on: (name: string, handler: (value: unknown) => void) => {
      handlers.set(name, handler)
      return () => {}
    },
    history: () => {
      requests.push(Promise.withResolvers())
      return requests.at(-1)?.promise
    },
  }
  const live = {
    state: { channels: new Map<string, ChannelState>() },
    subscribe: (listener: () => void) => client.on('live', listener),
  }
  const inbox = new UrgentInbox({
    client: client as unknown as Client,
    live,
    personId: 'me',
    storage: {
      read: (key) => stored.get(key) ?? null,
      write: (key, value) => Boolean(stored.set(key, value ?? '')),
    },
  })
  onTestFinished(inbox.start())
  const emit = (name: string, value?: unknown) => handlers.get(name)?.(value)
  const setChannel = (more: Partial<ChannelState>) => {
    live.state = {
      channels: new Map([['c', { id: 'c', head: 0, read: 0, floor: 1, ...more } as ChannelState]]),
    }
    emit('live')
  }
  setChannel({})
  const reconnect = (more: Partial<ChannelState>) => {
    emit('state', { state: 'waiting' })
    setChannel(more)
  }
  const answer = async (entries: Entry[]) => {
    const request = requests.shift()
    request?.resolve({ entries })
    await request?.promise
  }
  const bodies = () => inbox.state.messages.map(({ body }) => body)
  return { inbox, emit, setChannel, reconnect, answer, requests, bodies }
}

test('a new fault in a roll call is an urgent message only for a user who has already answered', () => {
  const { emit, bodies } = tab()
  const report = (text: string, mine: string) =>
    emit('alarm', {
      alarm: {
        channel: 'c',
        from: 'panel',
        id: 'a',
        mine,
        text,
        textSeq: 5,
        joined: { id: text, at: Infinity },
      },
    })
  report('Fire in hall 2', 'waiting')
  report('Fire in hall 2', 'acknowledged')
  report('Fire in hall 3', 'acknowledged')
  report('Fire in hall 3', 'acknowledged')
  expect(bodies()).toEqual(['Fire in hall 3'])
})

test('urgent messages of others stay until they are read or deleted, and follow edits', () => {
  const { emit, setChannel, bodies } = tab()
  for (const entry of [urgent(1), urgent(2), urgent(3), urgent(4, { from: 'me' })]) emit('entry', entry)
  emit('entry', urgent(5, { priority: 'high' }))
  emit('entry', urgent(6, { deleted: true }))
  expect(bodies()).toEqual(['fire 1', 'fire 2', 'fire 3'])
  emit('entry', change('delete', 2))
  emit('entry', change('edit', 3, 'smoke'))
  expect(bodies()).toEqual(['fire 1', 'smoke'])
  setChannel({ head: 90, read: 1 })
  expect(bodies()).toEqual(['smoke'])
})

test('an erasure replaces the text of an urgent message, and retention ends it', async () => {
  const { emit, setChannel, answer, bodies } = tab()
  emit('entry', urgent(1, { body: 'sicknote.txt' }))
  setChannel({ head: 1, historyVersion: 7 })
  await answer([urgent(1, { body: 'erased file' })])
  expect(bodies()).toEqual(['erased file'])
  setChannel({ head: 1, historyVersion: 7, floor: 2 })
  expect(bodies()).toEqual([])
})

test('the answer of the node replaces stale messages, and does not undo entries that overtook it', async () => {
  const { emit, reconnect, answer, bodies } = tab()
  emit('entry', urgent(1))
  reconnect({ head: 3 })
  expect(bodies()).toEqual(['fire 1'])
  emit('entry', change('delete', 2))
  emit('entry', urgent(91))
  await answer([urgent(2), urgent(3)])
  expect(bodies()).toEqual(['fire 3', 'fire 91'])
})

test('a refused request is repeated', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { reconnect, requests, answer, bodies } = tab()
  reconnect({ head: 1 })
  requests.shift()?.reject(new Error('busy'))
  await vi.runAllTimersAsync()
  await answer([urgent(1)])
  expect(bodies()).toEqual(['fire 1'])
})

test('a message queued at an edge node alerts once, and not after it is refused', async () => {
  const { inbox, emit, reconnect, answer, bodies } = tab()
  for (const seq of [1, 2, 3]) emit('pending', urgent(seq))
  reconnect({})
  await answer([])
  expect(bodies()).toEqual(['fire 1', 'fire 2', 'fire 3'])
  inbox.markOpened(['ana m1'])
  emit('pending', { ...urgent(3), refused: true })
  for (const seq of [1, 2]) emit('entry', urgent(seq))
  expect(inbox.state.messages).toMatchObject([{ body: 'fire 2', seq: 2 }])
})

test('a flood keeps the newest messages of the channel', () => {
  const { emit, bodies } = tab()
  for (let seq = 1; seq <= limits.unreadMessages + 5; seq++) emit('entry', urgent(seq))
  expect([bodies().length, bodies()[0]]).toEqual([limits.unreadMessages, 'fire 6'])
})

test('regression: an urgent message keeps its format for the banner, also through an edit', () => {
  const { inbox, emit } = tab()
  const data = { format: 'markdown' } as const
  for (const entry of [urgent(1, { data }), urgent(2), urgent(3)]) emit('entry', entry)
  emit('entry', change('edit', 1, '**smoke**'))
  emit('entry', { ...change('edit', 2, '**smoke**'), data })
  expect(inbox.state.messages.map((message) => message.data)).toEqual([data, data, undefined])
})

test('an urgent message that is newer than the stored channel list is found', async () => {
  const { emit, setChannel, answer, bodies } = tab()
  emit('state', { state: 'syncing' })
  setChannel({ head: 1 })
  await answer([urgent(1)])
  expect(bodies()).toEqual(['fire 1'])
})
