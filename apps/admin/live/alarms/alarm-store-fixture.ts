import type { Client } from '@holdfast/api/client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { onTestFinished, vi } from 'vitest'
import { memoryOutbox } from '../outbox/outbox-fixture.ts'
import { Sender } from '../outbox/sender.ts'
import type { Alarm, Answer } from './alarm.ts'
import { AlarmStore } from './alarm-store.ts'

export const view = (seq: number, more: Partial<AlarmView> = {}): AlarmView => ({
  ...{ channel: 'c', from: 'ana', id: `m${seq}`, seq, at: seq, channelName: 'quay', senderName: 'Ana' },
  ...{ text: 'Fire', priority: 'urgent', ack: { withinMs: 60_000, from: 'any' }, remainingMs: 60_000 },
  ...{ recipients: 2, acknowledged: 0, takenBy: null, step: 0, grouped: 0, closed: null },
  ...{ mine: 'waiting', canManage: false, state: more.closed ? 'ended' : 'ringing' },
  revision: `m${seq}`,
  actions: more.closed && more.state !== 'cleared' ? [] : ['acknowledge'],
  ...more,
})
export const closed = { reason: 'all-clear', at: 9, by: null } as const
export const message = (seq: number) => ({ channel: 'c', from: 'ana', id: `m${seq}`, seq })

/** A tab with one channel, whose `alarms.list` requests the test answers. */
export function tab() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const handlers = new Map<string, ((value: unknown) => void)[]>()
  const channels = new Map([['c', { archived: false }]])
  const on = (name: string, handler: (value: unknown) => void) => {
    handlers.set(name, [...(handlers.get(name) ?? []), handler])
    return () => {}
  }
  type Listed = AlarmView & { forSeq?: number }
  const requests: (PromiseWithResolvers<{ alarms: Listed[]; total: number }> & { query: unknown })[] = []
  const sent: (PromiseWithResolvers<object> & { operation: object })[] = []
  const perform = (operation: object) => {
    sent.push({ ...Promise.withResolvers<object>(), operation })
    return sent.at(-1)?.promise
  }
  const client = { on, channels, perform, state: 'live', branch: 'first' } as unknown as Client
  const outbox = memoryOutbox()
  const store = new AlarmStore({
    client,
    outbox,
    list: (query) => {
      const request = { ...Promise.withResolvers<{ alarms: Listed[]; total: number }>(), query }
      requests.push(request)
      return request.promise
    },
  })
  for (const part of [store, store.answers, new Sender(client, outbox)]) onTestFinished(part.start())
  const emit = (name: string, value?: unknown) => {
    for (const handler of handlers.get(name) ?? []) handler(value)
  }
  const respond = async (alarms: Listed[], total = alarms.length) => {
    requests.at(-1)?.resolve({ alarms, total })
    await vi.advanceTimersByTimeAsync(0)
  }
  const connect = () => emit('state', { state: 'live' })
  const waiting = () => store.state.waiting.map(({ id }) => id)
  const first = () => store.of(message(1)) as Alarm
  const answer = async (given: Answer) => {
    store.answers.send(first(), given)
    await vi.advanceTimersByTimeAsync(0)
  }
  return { outbox, sent, first, answer, store, channels, requests, emit, respond, connect, waiting }
}
