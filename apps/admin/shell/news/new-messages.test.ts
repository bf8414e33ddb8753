import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type NewMessage, settleMs, watchNewMessages } from './new-messages.ts'

beforeEach(() => void vi.useFakeTimers({ now: Date.parse('2026-01-10T12:00Z') }))
afterEach(() => void vi.useRealTimers())

function watching(preferences = {}) {
  const channel = { id: 'ops', kind: 'group', read: 0, preferences }
  const state = {
    channels: new Map([['ops', channel]]),
    waiting: new Map(),
    me: { id: 'anna', groups: ['crew'] },
    quietHours: null as object | null,
    link: { state: 'live' },
  }
  let handler = (_entry: object) => {}
  const onIncoming = (given: typeof handler) => {
    handler = given
    return () => {}
  }
  const announced: NewMessage[] = []
  watchNewMessages({ state, onIncoming } as never, (message) => announced.push(message))
  const receive = (...entries: object[]) => {
    for (const entry of entries) handler({ channel: 'ops', from: 'ben', id: 'm', kind: 'text', ...entry })
  }
  const settled = () => {
    vi.advanceTimersByTime(settleMs)
    return announced.splice(0).map(({ seq }) => seq)
  }
  return { channel, state, receive, settled }
}
const mention = { data: { mentions: { groups: ['crew'] } } }

test('a burst is announced once, by its mention if it has one, unless it is read meanwhile', () => {
  const { channel, receive, settled } = watching()
  receive({ seq: 1 }, { seq: 2, ...mention }, { seq: 3 })
  expect(settled()).toEqual([2])
  receive({ seq: 4 })
  channel.read = 4
  expect(settled()).toEqual([])
})

test('the level, a queued change of it and quiet hours apply', () => {
  const { state, receive, settled } = watching({ notify: 'mentions' })
  receive({ seq: 1 })
  expect(settled()).toEqual([])
  state.waiting.set('ops', [{ kind: 'preference', data: { notify: 'all' } }])
  receive({ seq: 2 })
  expect(settled()).toEqual([2])
  state.quietHours = { from: '11:00', to: '13:00', timeZone: 'UTC' }
  receive({ seq: 3, ...mention })
  expect(settled()).toEqual([])
})

test('a queued message is announced when it is written, and not again after a reconnect or when it is stored', () => {
  const { state, receive, settled } = watching()
  receive({ id: 'new' })
  expect(settled()).toEqual([null])
  state.link.state = 'connecting'
  receive({ id: 'older' }, { id: 'new' })
  state.link.state = 'live'
  receive({ id: 'older', seq: 1 }, { id: 'new', seq: 2 })
  expect(settled()).toEqual([])
})

test('a reply and the edit that adds a mention are announced; a later edit and a repeat are not', () => {
  const { receive, settled } = watching({ notify: 'mentions' })
  receive({ seq: 1, data: { mentions: { repliedTo: 'anna' } } })
  expect(settled()).toEqual([1])
  const edit = { kind: 'edit', data: { mentions: { groups: ['crew'], added: { crew: 'e1' } } } }
  receive(
    { ...edit, seq: 2, id: 'e1' },
    { ...edit, seq: 3, id: 'e2' },
    { seq: 4, data: { ...mention.data, repeats: true } },
  )
  expect(settled()).toEqual([2])
})

test('regression: a reply in a closed thread is announced although the channel is read', () => {
  const preferences = { unreadThreads: [{ root: 1, first: 2, last: 2 }] }
  const { channel, receive, settled } = watching(preferences)
  const data = { threadOnly: true, thread: { root: 1, participants: ['anna'] } }
  channel.read = 4
  receive({ seq: 2, data }, { seq: 3 })
  expect(settled()).toEqual([2])
  receive({ seq: 4, data })
  preferences.unreadThreads = []
  expect(settled()).toEqual([])
})

test('alarms, silenced messages and queued duty operations are not announced', () => {
  const { receive, settled } = watching()
  receive({ seq: 1, data: { ack: { withinMs: 60_000, from: 'any' } } }, { seq: 2, data: { silenced: true } })
  receive(...['duty', 'silence', 'clearance', 'reopening'].map((kind) => ({ kind })))
  expect(settled()).toEqual([])
})
