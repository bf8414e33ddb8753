import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test, vi } from 'vitest'
import { type Answer, possibleAnswers } from './alarm.ts'
import { closed, message, tab, view } from './alarm-store-fixture.ts'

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

test('an answer names the displayed revision, and a newer one asks again', async () => {
  const { store, emit, waiting, answer, sent, first } = tab()
  emit('alarm', { alarm: view(1, { revision: 'm1' }) })
  await vi.advanceTimersByTimeAsync(0)
  await answer('acknowledge')
  expect(store.state).toMatchObject({ waiting: [], unsent: ['acknowledge'] })
  expect(sent[0]?.operation).toMatchObject({ t: 'acknowledge', channel: 'c', seq: 1, shown: 'm1' })
  emit('alarm', { alarm: view(1, { revision: 'e1' }) })
  sent[0]?.resolve({})
  await vi.advanceTimersByTimeAsync(0)
  expect(waiting()).toEqual(['m1'])

  await answer('acknowledge')
  sent[1]?.reject(new HoldfastError('conflict', 'The alarm has changed.'))
  await vi.advanceTimersByTimeAsync(0)
  expect(store.state).toMatchObject({ waiting: [first()], unsent: [], refusal: { alarm: { id: 'm1' } } })
  await answer('acknowledge')
  sent[2]?.resolve({})
  await vi.advanceTimersByTimeAsync(0)
  expect(store.state).toMatchObject({ waiting: [], unsent: [], refusal: null })
})

test('a delayed repeat does not move an alarm down the list', () => {
  const { emit, waiting } = tab()
  for (const seq of [1, 2]) emit('alarm', { alarm: view(seq) })
  vi.advanceTimersByTime(5_000)
  emit('alarm', { alarm: view(1), ring: true })
  expect(waiting()).toEqual(['m1', 'm2'])
})

test('all pages are loaded, and again if an alarm closed between them', async () => {
  const { emit, connect, respond, requests, waiting } = tab()
  emit('alarm', { alarm: view(2) })
  connect()
  await respond([view(3)], 3)
  expect(requests.at(-1)?.query).toMatchObject({ offset: 1 })
  await respond([view(1)], 2)
  expect(waiting()).toContain('m2')
  await vi.runAllTimersAsync()
  await respond([view(2), view(1)])
  expect(waiting()).toEqual(['m1', 'm2'])
})

test('a new member loads the open alarms of the channel', async () => {
  const { channels, emit, connect, respond, waiting } = tab()
  connect()
  await respond([])
  channels.set('d', { archived: false })
  emit('channel')
  await vi.runAllTimersAsync()
  await respond([view(1, { channel: 'd' })])
  expect(waiting()).toEqual(['m1'])
})

test('a manager is told of each further request for help, except their own', () => {
  const { store, emit } = tab()
  const isToldOf = (helpRequests: number) => {
    emit('alarm', { alarm: view(1, { canManage: true, needsHelp: true, helpRequests }) })
    const isTold = store.state.helpNotice !== undefined
    store.dismissHelp('ana m1')
    return isTold
  }
  expect([1, 2, 2, 3, 2, 3].map(isToldOf)).toEqual([false, true, false, true, false, true])
})

const everyone = { withinMs: 60_000, from: 'all' } as const
const rollCall = { revision: 'm1', ack: { ...everyone, rollCall: true } } as const
test.each<[Partial<AlarmView>, Answer[]]>([
  [{ actions: ['acknowledge'] }, ['acknowledge']],
  [{ ack: everyone, actions: ['acknowledge', 'help'] }, ['acknowledge', 'help']],
  [{ ...rollCall, actions: ['acknowledge', 'help'] }, ['safe', 'help']],
  [{ ...rollCall, mine: 'acknowledged', needsHelp: true, actions: ['help'] }, ['safe']],
  [
    {
      ...rollCall,
      mine: 'acknowledged',
      closed: { ...closed, reason: 'acknowledged', at: Date.now() },
      actions: ['help'],
    },
    ['help'],
  ],
  [{ ...rollCall, closed, actions: [] }, []],
])('the possible answers, case %#', (fields, answers) => {
  const { emit, first } = tab()
  emit('alarm', { alarm: view(1, fields) })
  expect(possibleAnswers(first())).toEqual(answers)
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

test('an older answer from a store that opens late does not withdraw a request for help', async () => {
  const { outbox, emit, answer, sent } = tab()
  emit('alarm', { alarm: view(1) })
  await answer('help')
  await vi.advanceTimersByTimeAsync(0)
  sent[0]?.resolve({})
  await vi.advanceTimersByTimeAsync(0)
  outbox.add({ t: 'acknowledge', id: '0', channel: 'c', seq: 1, answer: 'safe' }, { target: message(1) })
  await vi.advanceTimersByTimeAsync(0)
  expect(sent.map(({ operation }) => operation)).toMatchObject([{ answer: 'help' }])
})
