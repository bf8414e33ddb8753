import type { ClientEvents } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import { expect, onTestFinished, test, vi } from 'vitest'
import { noUnstored, UnstoredLists } from './unstored-alarms.ts'

const at = 100_000
const copyOf = (text: string) => ({ prefix: 'in.a', suffix: text, since: at - 5_000 })
const listOf = (...texts: string[]) => ({
  alarms: texts.map((text) => ({
    id: text,
    channel: 'c',
    from: 'p',
    sender: 'UPS',
    text,
    at,
    rings: true,
    priority: 'urgent',
    copy: copyOf(text),
  })),
  omitted: 0,
})

function page({ hearsAll }) {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const events = new Emitter<ClientEvents>()
  const cluster = { hearsAll, isolated: [], channels: new Map([['c', {}]]) }
  let shown = noUnstored
  const lists = new UnstoredLists((list) => {
    shown = list
  })
  lists.follow({ on: events.on.bind(events), channels: cluster.channels } as never, {
    hearsAll: async () => cluster.hearsAll,
    askIsolated: async () => cluster.isolated,
    setTimer: (run, ms) => clearTimeout.bind(null, setTimeout(run, ms)),
  })
  return {
    cluster,
    lists,
    send: (...texts: string[]) => events.emit('unstored', { t: 'unstored', ...listOf(...texts) }, () => {}),
    enter: (state, url = 'a') => events.emit('state', { state, previous: state, url }, () => {}),
    store: (body: string, storedAt = at) =>
      events.emit(
        'entry',
        { channel: 'c', from: 'p', id: `in.a.7.${body}`, at: storedAt } as never,
        () => {},
      ),
    texts: async () => {
      await vi.advanceTimersByTimeAsync(60_000)
      return shown.alarms.map(({ text }) => text)
    },
  }
}

test('the list outlasts a lost connection, and ends at a node that does not send it again', async () => {
  const { send, enter, texts } = page({ hearsAll: true })
  send('On battery')
  enter('waiting')
  expect(await texts()).toEqual(['On battery'])
  enter('syncing')
  send('On battery')
  enter('read-only')
  expect(await texts()).toEqual(['On battery'])
  enter('waiting')
  enter('live')
  expect(await texts()).toEqual([])
  send('On battery')
  enter('read-only')
  enter('live', 'b')
  expect(await texts()).toEqual([])
})

test('an alarm of an unreachable node stays until it is stored or the node returns', async () => {
  const { send, enter, texts, store, cluster, lists } = page({ hearsAll: false })
  lists.keep(listOf('Before the reload'))
  send('Pump 1')
  enter('live', 'b')
  send('Fan failed')
  store('Pump 12')
  expect(await texts()).toEqual(['Before the reload', 'Pump 1', 'Fan failed'])
  send()
  store('Pump 1')
  expect(await texts()).toEqual(['Before the reload'])
  cluster.hearsAll = true
  expect(await texts()).toEqual([])
})

test('the alarms of an isolated node appear, unless the majority has stored a copy', async () => {
  const { enter, texts, store, cluster } = page({ hearsAll: false })
  enter('live')
  store('Returned', at - 30_000)
  store('Sent to 2 nodes')
  cluster.isolated = [['b', listOf('Returned', 'Sent to 2 nodes')]]
  expect(await texts()).toEqual(['Returned'])
  for (let n = 0; n < 600; n++) store(`Reading ${n}`)
  expect(await texts()).toEqual(['Returned'])
  cluster.isolated = []
  expect(await texts()).toEqual(['Returned'])
  cluster.channels.clear()
  expect(await texts()).toEqual([])
})
