import type { Client } from '@holdfast/api/client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type Alarm, type Answer, possibleAnswers } from './alarm.ts'
import { AlarmStore } from './alarm-store.ts'
import { silenceMs } from './ringer.ts'

const view = (seq: number, more: Partial<AlarmView> = {}): AlarmView => ({
  ...{ channel: 'c', from: 'ana', id: `m${seq}`, seq, at: seq, channelName: 'quay', senderName: 'Ana' },
  ...{ text: 'Fire', priority: 'urgent', ack: { withinMs: 60_000, from: 'any' }, remainingMs: 60_000 },
  ...{ recipients: 2, acknowledged: 0, takenBy: null, step: 0, grouped: 0, closed: null },
  ...{ mine: 'waiting', canManage: false, state: more.closed ? 'ended' : 'ringing' },
  ...more,
})
const closed = { reason: 'all-clear', at: 9, by: null } as const
const message = (seq: number) => ({ channel: 'c', from: 'ana', id: `m${seq}`, seq })

/** A tab with one channel, whose `alarms.list` requests the test answers. */
function tab() {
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
  const store = new AlarmStore({
    client: { on, channels, perform, signatures: {} } as unknown as Client,
    list: (query) => {
      const request = { ...Promise.withResolvers<{ alarms: Listed[]; total: number }>(), query }
      requests.push(request)
      return request.promise
    },
  })
  onTestFinished(store.start())
  const rings: string[] = []
  store.onRing(({ id }) => rings.push(id))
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
  const answer = (given: Answer) => store.answers.send(first(), given)
  return { sent, first, answer, store, channels, requests, rings, emit, respond, connect, waiting }
}

test('waiting alarms are listed strictest first, and ring when new and at each repeat', async () => {
  const { emit, respond, connect, waiting, rings } = tab()
  connect()
  await respond([view(3, { priority: 'normal' }), view(2, { mine: null }), view(1)])
  await vi.runAllTimersAsync()
  emit('alarm', { alarm: view(4, { remainingMs: 10_000 }) })
  emit('alarm', { alarm: view(4, { remainingMs: 10_000, step: 1 }) })
  emit('alarm', { alarm: view(3, { priority: 'normal' }), ring: true })
  expect(waiting()).toEqual(['m4', 'm1', 'm3'])
  expect(rings).toEqual(['m3', 'm1', 'm4', 'm3'])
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

test('an answer names the displayed revision, and a newer one asks again', async () => {
  const { store, emit, waiting, answer, sent, first } = tab()
  emit('alarm', { alarm: view(1, { revision: 'm1' }) })
  answer('acknowledge')
  expect(store.state).toMatchObject({ waiting: [], unsent: ['acknowledge'] })
  expect(sent[0]?.operation).toEqual({ t: 'acknowledge', channel: 'c', seq: 1, shown: 'm1' })
  emit('alarm', { alarm: view(1, { revision: 'e1' }) })
  sent[0]?.resolve({})
  await vi.advanceTimersByTimeAsync(0)
  expect(waiting()).toEqual(['m1'])

  answer('acknowledge')
  sent[1]?.reject(new HoldfastError('conflict', 'The alarm has changed.'))
  await vi.advanceTimersByTimeAsync(0)
  expect(store.state).toMatchObject({ waiting: [first()], unsent: [], refusal: { key: 'ana m1' } })
  answer('acknowledge')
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

test('a revised or reopened alarm rings again', async () => {
  const { emit, rings } = tab()
  for (const change of [
    {},
    { grouped: 1 },
    { revision: 'e1' },
    { revision: 'e1', closed },
    { revision: 'e2' },
  ]) {
    emit('alarm', { alarm: view(1, { revision: 'm1', ...change }) })
    await vi.runAllTimersAsync()
  }
  expect(rings).toHaveLength(3)
})

test('a new reading is shown without a ring', async () => {
  const { emit, rings, first } = tab()
  for (const text of ['31 °C', '32 °C']) {
    emit('alarm', { alarm: view(1, { revision: 'm1', text }) })
    await vi.runAllTimersAsync()
  }
  expect([rings, first().text]).toEqual([['m1'], '32 °C'])
})

test('a cleared alarm rings until it is on standby, and can then still be acknowledged', async () => {
  const { emit, connect, respond, requests, rings, waiting, first } = tab()
  const cleared = view(1, {
    state: 'cleared',
    closed,
    revision: 'm1',
    ack: { withinMs: 60_000, from: 'all' },
  })
  connect()
  await respond([cleared])
  expect(requests[0]?.query).toMatchObject({ state: 'unacknowledged' })
  expect([waiting(), rings]).toEqual([['m1'], ['m1']])
  emit('alarm', { alarm: { ...cleared, standby: true } })
  expect([waiting(), rings, possibleAnswers(first())]).toEqual([[], ['m1'], ['acknowledge']])
})

test('a storm of normal alarms is grouped, and does not delay an urgent one', () => {
  const { emit, rings } = tab()
  for (const seq of [1, 2, 3]) emit('alarm', { alarm: view(seq, { priority: 'normal' }) })
  emit('alarm', { alarm: view(4) })
  expect(rings).toEqual(['m1', 'm4'])
})

test('a storm rings and renders a few times, and keeps every alarm', async () => {
  const { store, emit, rings, waiting } = tab()
  let renders = 0
  store.subscribe(() => renders++)
  for (let seq = 1; seq <= 2_000; seq++) {
    emit('alarm', { alarm: view(seq) })
    vi.advanceTimersByTime(10)
  }
  await vi.runAllTimersAsync()
  expect(waiting()).toHaveLength(2_000)
  expect(rings).toHaveLength(4)
  expect(renders).toBeLessThan(200)
})

test('a new alarm rings within 16 s, however long a storm has lasted', () => {
  const { emit, rings } = tab()
  for (let seq = 1; seq <= 120; seq++) {
    emit('alarm', { alarm: view(seq) })
    vi.advanceTimersByTime(1_000)
  }
  // At 0, 4 and 12 s, and then every 16 s.
  expect(rings).toHaveLength(9)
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

test('a silence sends nothing, and ends by itself or with a new alarm', async () => {
  const { store, emit, rings, sent } = tab()
  emit('alarm', { alarm: view(1) })
  store.perform({ kind: 'silence' })
  emit('alarm', { alarm: view(1), ring: true })
  expect([rings, sent, store.state.isMinimized]).toEqual([['m1'], [], true])
  await vi.advanceTimersByTimeAsync(silenceMs)
  expect([rings, store.state.isMinimized]).toEqual([['m1', 'm1'], false])
  store.perform({ kind: 'silence' })
  emit('alarm', { alarm: view(2) })
  expect([rings.at(-1), store.state.isSilenced]).toEqual(['m2', false])
})

test('a reminder ends a silence', () => {
  const { store, emit, rings } = tab()
  emit('alarm', { alarm: view(1) })
  store.perform({ kind: 'silence' })
  emit('alarm', { alarm: view(1), ring: true, reminder: true })
  expect(rings).toEqual(['m1', 'm1'])
  expect(store.state).toMatchObject({ isSilenced: false, isMinimized: false })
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
    store.perform({ kind: 'dismiss-help', key: 'ana m1' })
    return isTold
  }
  expect([1, 2, 2, 3, 2, 3].map(isToldOf)).toEqual([false, true, false, true, false, true])
})

const everyone = { withinMs: 60_000, from: 'all' } as const
const rollCall = { revision: 'm1', ack: { ...everyone, rollCall: true } } as const
test.each<[Partial<AlarmView>, Answer[]]>([
  [{ revision: 'm1' }, ['acknowledge']],
  [{ ack: rollCall.ack }, ['acknowledge']],
  [{ revision: 'm1', ack: everyone }, ['acknowledge', 'help']],
  [rollCall, ['safe', 'help']],
  [{ ...rollCall, mine: 'acknowledged', needsHelp: true }, ['safe']],
  [
    { ...rollCall, mine: 'acknowledged', closed: { ...closed, reason: 'acknowledged', at: Date.now() } },
    ['help'],
  ],
  [{ ...rollCall, closed }, []],
])('the possible answers, case %#', (fields, answers) => {
  const { emit, first } = tab()
  emit('alarm', { alarm: view(1, fields) })
  expect(possibleAnswers(first())).toEqual(answers)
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

test('an older answer from a store that opens late does not withdraw a request for help', async () => {
  const { store, emit, answer, sent } = tab()
  emit('alarm', { alarm: view(1) })
  answer('help')
  await vi.advanceTimersByTimeAsync(0)
  sent[0]?.resolve({})
  await vi.advanceTimersByTimeAsync(0)
  store.answers.adopt({ id: '0', alarm: message(1), answer: 'safe', shown: undefined })
  await vi.advanceTimersByTimeAsync(0)
  expect(sent.map(({ operation }) => operation)).toMatchObject([{ answer: 'help' }])
})

test.each(['frame', 'reconnect'])(
  'an alarm on standby can be answered, and rings when a %s ends the standby',
  async (cause) => {
    const { emit, respond, connect, waiting, rings, first } = tab()
    emit('alarm', { alarm: view(1, { standby: true, silencedUntil: 9, remainingMs: 0 }), ring: true })
    expect([waiting(), rings, possibleAnswers(first())]).toEqual([[], [], ['acknowledge']])
    if (cause === 'frame') emit('alarm', { alarm: view(1) })
    else connect()
    await respond([view(1)])
    expect([waiting(), rings]).toEqual([['m1'], ['m1']])
    expect(first().dueAt).toBeGreaterThan(performance.now())
    emit('alarm', { alarm: view(1, { standby: true }) })
    expect(waiting()).toEqual([])
  },
)
