import type { Client } from '@holdfast/api/client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { expect, onTestFinished, test, vi } from 'vitest'
import { AlarmStore } from './alarm-store.ts'

const view = (seq: number, more: Partial<AlarmView> = {}): AlarmView => ({
  ...{ channel: 'c', from: 'ana', id: `m${seq}`, seq, at: seq, channelName: 'quay', senderName: 'Ana' },
  ...{ text: 'Fire', priority: 'urgent', ack: { withinMs: 60_000, from: 'any' }, remainingMs: 60_000 },
  ...{ recipients: 2, acknowledged: 0, takenBy: null, step: 0, grouped: 0, closed: null },
  ...{ mine: 'waiting', canManage: false },
  ...more,
})
const closed = { reason: 'all-clear', at: 9, by: null } as const
const message = (seq: number) => ({ channel: 'c', from: 'ana', id: `m${seq}`, seq })

/** A tab with one channel, whose `alarms.list` requests the test answers. */
function tab() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const handlers = new Map<string, (value: unknown) => void>()
  const channels = new Map([['c', { archived: false }]])
  const on = (name: string, handler: (value: unknown) => void) => {
    handlers.set(name, handler)
    return () => {}
  }
  type Listed = AlarmView & { forSeq?: number }
  const requests: (PromiseWithResolvers<{ alarms: Listed[] }> & { query: unknown })[] = []
  const store = new AlarmStore({
    client: { on, channels } as unknown as Client,
    list: (query) => {
      const request = { ...Promise.withResolvers<{ alarms: Listed[] }>(), query }
      requests.push(request)
      return request.promise
    },
  })
  onTestFinished(store.start())
  const rings: string[] = []
  store.onRing(({ id }) => rings.push(id))
  const emit = (name: string, value?: unknown) => handlers.get(name)?.(value)
  const respond = async (alarms: Listed[]) => {
    requests.at(-1)?.resolve({ alarms })
    await vi.advanceTimersByTimeAsync(0)
  }
  const connect = () => emit('state', { state: 'live' })
  const waiting = () => store.state.waiting.map(({ id }) => id)
  return { store, channels, requests, rings, emit, respond, connect, waiting }
}

test('waiting alarms are listed urgent first, and ring when new and at each repeat', async () => {
  const { emit, respond, connect, waiting, rings } = tab()
  connect()
  await respond([view(3, { priority: 'normal' }), view(2, { mine: null }), view(1)])
  emit('alarm', { alarm: view(4) })
  emit('alarm', { alarm: view(4, { step: 1 }) })
  emit('alarm', { alarm: view(3, { priority: 'normal' }), ring: true })
  expect(waiting()).toEqual(['m4', 'm1', 'm3'])
  expect(rings).toEqual(['m1', 'm4', 'm3'])
  emit('alarm', { alarm: view(4, { closed }) })
  expect(waiting()).toEqual(['m1', 'm3'])
})

test('a reconnect drops alarms that closed meanwhile, and keeps frames that overtook the response', async () => {
  const { store, emit, respond, connect, waiting } = tab()
  emit('alarm', { alarm: view(1) })
  connect()
  emit('alarm', { alarm: view(2, { closed }) })
  emit('alarm', { alarm: view(3) })
  await respond([view(2)])
  expect(waiting()).toEqual(['m3'])
  expect(store.of(message(1))).toBeUndefined()
  expect(store.of(message(2))?.closed).toEqual(closed)
})

test('a failed load is repeated', async () => {
  const { requests, respond, connect, waiting } = tab()
  connect()
  requests[0]?.reject(new Error('busy'))
  await vi.runOnlyPendingTimersAsync()
  await vi.runOnlyPendingTimersAsync()
  await respond([view(1)])
  expect(waiting()).toEqual(['m1'])
})

test('a storm of grouped messages costs one request and does not ring', async () => {
  const { store, requests, emit, respond, rings } = tab()
  const seqs = Array.from({ length: 100 }, (_, index) => index + 2)
  for (const seq of [1, ...seqs]) emit('entry', { ...message(seq), kind: 'text', data: { ack: view(1).ack } })
  emit('alarm', { alarm: view(1) })
  await vi.runOnlyPendingTimersAsync()
  await respond(seqs.slice(1).map((forSeq) => ({ ...view(1, { grouped: 99 }), forSeq })))
  for (const seq of seqs) store.lookUp(message(seq))
  await vi.runAllTimersAsync()
  expect(requests.map(({ query }) => query)).toEqual([{ channel: 'c', state: 'all', seqs }])
  expect(store.of(message(50))).toMatchObject({ id: 'm1', grouped: 99 })
  expect(store.of(message(2))).toBeUndefined()
  expect(rings).toEqual(['m1'])
})

test('an alarm waits until the node has the acknowledgement, and again after a refusal', async () => {
  const { store, emit, waiting } = tab()
  emit('alarm', { alarm: view(1) })
  await expect(store.answer('ana m1', () => Promise.reject(new Error('refused')))).rejects.toThrow('refused')
  expect(store.state.waiting).toMatchObject([{ isAnswering: false }])
  const sent = Promise.withResolvers<void>()
  const answered = store.answer('ana m1', () => sent.promise)
  emit('alarm', { alarm: view(1), ring: true })
  expect(store.state.waiting).toMatchObject([{ isAnswering: true }])
  sent.resolve()
  await answered
  expect(waiting()).toEqual([])
})

test('a queued alarm keeps its identity when it is stored', () => {
  const { store, emit, rings } = tab()
  emit('alarm', { alarm: { ...view(1), seq: 0 } })
  expect(store.of({ ...message(1), seq: undefined })?.seq).toBe(0)
  emit('alarm', { alarm: view(1) })
  expect(store.state.all).toMatchObject([{ seq: 1 }])
  expect(rings).toEqual(['m1'])
})

test('an alarm leaves the banner when its channel is archived or left', () => {
  const { store, channels, emit, waiting } = tab()
  emit('alarm', { alarm: view(1) })
  channels.set('c', { archived: true })
  emit('channel')
  expect(waiting()).toEqual([])
  channels.clear()
  emit('channel')
  expect(store.state.all).toEqual([])
})
