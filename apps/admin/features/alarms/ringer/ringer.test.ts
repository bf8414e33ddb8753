import { expect, onTestFinished, test, vi } from 'vitest'
import { createStore } from 'zustand'
import { possibleAnswers } from '../../../live/alarms/alarm.ts'
import { closed, message, tab as storeTab, view } from '../../../live/alarms/alarm-store-fixture.ts'
import { Ringer, repeatMs, silenceMs } from './ringer.ts'

function tab(stored = new Map<string, string>()) {
  const parts = storeTab()
  const link = { isConnected: true }
  const published = createStore(() => ({ messages: [] }))
  const urgent = {
    published,
    get state() {
      return published.getState()
    },
  }
  const ringer = new Ringer({
    ...{ alarms: parts.store, urgent, personId: 'p', isConnected: () => link.isConnected },
    storage: {
      read: (name) => stored.get(name) ?? null,
      write: (name, value) => Boolean(stored.set(name, value ?? '')),
    },
  })
  onTestFinished(ringer.start())
  const rings: string[] = []
  ringer.onRing((item) => rings.push(item.kind === 'message' ? item.key : item.alarm.id))
  const setUrgent = (...keys: string[]) =>
    published.setState({ messages: keys.map((key) => ({ key, channel: 'c' })) })
  const spool = (...ids: string[]) =>
    parts.emit('unstored', {
      alarms: ids.map((id) => ({ id, channel: 'c', from: 'ups', rings: true, priority: 'urgent' })),
    })
  const listed = () => ringer.state.items.map((item) => (item.kind === 'alarm' ? item.alarm.id : item.kind))
  return { ...parts, ringer, rings, link, setUrgent, spool, listed }
}

test('waiting alarms are listed strictest first, and ring when new and at each repeat', async () => {
  const { emit, respond, connect, waiting, rings } = tab()
  connect()
  await respond([view(3, { priority: 'normal' }), view(2, { mine: null }), view(1)])
  await vi.advanceTimersByTimeAsync(20_000)
  emit('alarm', { alarm: view(4, { remainingMs: 10_000 }) })
  emit('alarm', { alarm: view(4, { remainingMs: 10_000, step: 1 }) })
  emit('alarm', { alarm: view(3, { priority: 'normal' }), ring: true })
  expect(waiting()).toEqual(['m4', 'm1', 'm3'])
  expect(rings).toEqual(['m1', 'm4', 'm3'])
  emit('alarm', { alarm: view(4, { closed }) })
  expect(waiting()).toEqual(['m1', 'm3'])
})

test('a storm of grouped messages costs one request and does not ring', async () => {
  const { store, requests, emit, respond, rings } = tab()
  const seqs = Array.from({ length: 100 }, (_, index) => index + 2)
  for (const seq of [1, ...seqs]) emit('entry', { ...message(seq), kind: 'text', data: { ack: view(1).ack } })
  emit('alarm', { alarm: view(1) })
  await vi.runOnlyPendingTimersAsync()
  await respond(seqs.slice(1).map((forSeq) => ({ ...view(1, { grouped: 99 }), forSeq })))
  for (const seq of seqs) store.lookUp(message(seq))
  await vi.advanceTimersByTimeAsync(20_000)
  expect(requests.map(({ query }) => query)).toEqual([{ channel: 'c', state: 'all', seqs }])
  expect(store.of(message(50))).toMatchObject({ id: 'm1', grouped: 99 })
  expect(store.of(message(2))).toBeUndefined()
  expect(rings).toEqual(['m1'])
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
    await vi.advanceTimersByTimeAsync(20_000)
  }
  expect(rings).toHaveLength(3)
})

test('a new reading is shown without a ring', async () => {
  const { emit, rings, first } = tab()
  for (const text of ['31 °C', '32 °C']) {
    emit('alarm', { alarm: view(1, { revision: 'm1', text }) })
    await vi.advanceTimersByTimeAsync(20_000)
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
  store.published.subscribe(() => renders++)
  for (let seq = 1; seq <= 2_000; seq++) {
    emit('alarm', { alarm: view(seq) })
    vi.advanceTimersByTime(10)
  }
  await vi.advanceTimersByTimeAsync(20_000)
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

test('a silence sends nothing, and ends by itself or with a new alarm', async () => {
  const { ringer, emit, rings, sent } = tab()
  emit('alarm', { alarm: view(1) })
  ringer.silence()
  emit('alarm', { alarm: view(1), ring: true })
  expect([rings, sent, ringer.state.isMinimized]).toEqual([['m1'], [], true])
  await vi.advanceTimersByTimeAsync(silenceMs)
  expect([rings, ringer.state.isMinimized]).toEqual([['m1', 'm1'], false])
  ringer.silence()
  emit('alarm', { alarm: view(2) })
  expect([rings.at(-1), ringer.state.isSilenced]).toEqual(['m2', false])
})

test('a reminder ends a silence', () => {
  const { ringer, emit, rings } = tab()
  emit('alarm', { alarm: view(1) })
  ringer.silence()
  emit('alarm', { alarm: view(1), ring: true, reminder: true })
  expect(rings).toEqual(['m1', 'm1'])
  expect(ringer.state).toMatchObject({ isSilenced: false, isMinimized: false })
})

test('a queued alarm keeps its identity when it is stored', () => {
  const { store, emit, rings } = tab()
  emit('alarm', { alarm: { ...view(1), seq: 0 } })
  expect(store.of({ ...message(1), seq: undefined })?.seq).toBe(0)
  emit('alarm', { alarm: view(1) })
  expect(store.state.all).toMatchObject([{ seq: 1 }])
  expect(rings).toEqual(['m1'])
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
test('the tab repeats urgent messages and unstored alarms, and other alarms only while it is offline', () => {
  const { emit, rings, link, setUrgent, spool } = tab()
  const ringsWithin = (ms: number) => {
    rings.length = 0
    vi.advanceTimersByTime(ms)
    return [...rings]
  }
  emit('alarm', { alarm: view(1) })
  expect(ringsWithin(120_000)).toEqual([])
  setUrgent('u1')
  expect(ringsWithin(2 * repeatMs)).toEqual(['u1', 'u1'])
  setUrgent()
  spool('s1')
  expect(ringsWithin(2 * repeatMs)).toEqual(['s1', 's1'])
  spool()
  link.isConnected = false
  expect(ringsWithin(120_000)).toEqual(['m1', 'm1'])
})

test('1 silence covers the whole list, and only an alarm that can be acknowledged rings again', () => {
  const stored = new Map<string, string>()
  const { emit, rings, ringer, setUrgent, spool, listed } = tab(stored)
  setUrgent('u1')
  spool('s1')
  emit('alarm', { alarm: view(1, { priority: 'normal' }) })
  expect(listed()).toEqual(['s1', 'm1', 'message'])
  ringer.silence()
  rings.length = 0
  vi.advanceTimersByTime(10 * silenceMs)
  expect(rings).toEqual(['m1'])
  setUrgent('u1', 'u2')
  expect([rings, listed()]).toEqual([
    ['m1', 'u2'],
    ['m1', 's1', 'message', 'message'],
  ])
  const reloaded = tab(stored)
  reloaded.setUrgent('u1')
  expect([reloaded.rings, reloaded.ringer.state.isSilenced]).toEqual([[], true])
})

test('each escalation step rings, and stays 1 item with its alarm', () => {
  const { emit, rings, listed } = tab()
  const step = (n: number) => view(10 + n, { step: n, escalates: { id: 'ana m1', isHelp: false } })
  for (const alarm of [view(1), step(1), step(2)]) {
    emit('alarm', { alarm })
    vi.advanceTimersByTime(20_000)
  }
  expect([rings, listed()]).toEqual([['m1', 'm1', 'm1'], ['m1']])
  emit('alarm', { alarm: view(1, { standby: true }) })
  expect([rings.length, listed()]).toEqual([3, ['m12']])
})

test('the escalation of a request for help stands in for its notice', () => {
  const { emit, listed, store } = tab()
  emit('alarm', { alarm: view(1, { canManage: true, helpRequests: 1, mine: null }) })
  expect(listed()).toEqual(['help'])
  const escalation = view(2, { escalates: { id: 'ana m1', isHelp: true } })
  emit('alarm', { alarm: escalation })
  expect(listed()).toEqual(['m2'])
  store.answers.send(escalation, 'acknowledge')
  expect(listed()).toEqual([])
})
