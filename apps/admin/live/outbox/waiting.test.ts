import { expect, onTestFinished, test, vi } from 'vitest'
import { SharedTable } from '../../lib/storage/shared-table.ts'
import { Outbox } from './outbox.ts'
import { memoryOutbox } from './outbox-fixture.ts'
import { effectsIn, withOutbox } from './waiting.ts'

test('regression: when the first message leaves, the rows of the later ones are not drawn again', () => {
  const outbox = memoryOutbox()
  for (const id of ['a', 'b', 'c', 'd']) outbox.add({ t: 'send', channel: 'pumps', id, body: id })
  const before = withOutbox(new Map(), outbox.state, 'me')
  outbox.changeDraft('pumps', { text: 'e' })
  expect(withOutbox(before, outbox.state, 'me')).toBe(before)

  outbox.remove('a')
  const after = withOutbox(before, outbox.state, 'me').get('pumps')
  const changed = after.filter((each) => !before.get('pumps').includes(each))
  expect(changed.map(({ id, unsent }) => [id, unsent.turn])).toEqual([['b', 'due']])
})

test('a queue’s effects on other messages are its replies and changes', () => {
  const outbox = memoryOutbox()
  outbox.add({ t: 'send', channel: 'pumps', id: 'a', body: 'plain' })
  outbox.add({ t: 'send', channel: 'pumps', id: 'b', body: 'reply', reply: 7 })
  outbox.add({ t: 'delete', channel: 'pumps', id: 'c', seq: 7 })
  const queue = withOutbox(new Map(), outbox.state, 'me').get('pumps')
  expect(effectsIn(queue).map(({ id }) => id)).toEqual(['b', 'c'])
})

test('regression: a sent message whose entry has not come stays on the screen through an outage', () => {
  vi.useFakeTimers()
  onTestFinished(() => vi.useRealTimers())
  const table = new SharedTable('me')
  const outbox = new Outbox('me', table)
  const shown = () =>
    (withOutbox(new Map(), outbox.state, 'me').get('pumps') ?? []).flatMap(({ body }) => body || [])
  for (const id of ['acknowledged', 'sent by another tab', 'withdrawn by another tab'])
    outbox.add({ t: 'send', channel: 'pumps', id, body: id })
  outbox.setConnected(true)
  outbox.markStored('acknowledged')
  outbox.setConnected(false)
  table.set('operation sent by another tab', null)
  outbox.change({ channel: 'pumps', from: 'me', id: 'withdrawn by another tab' }, { t: 'delete' })
  table.set('operation withdrawn by another tab', null)
  vi.advanceTimersByTime(3_600_000)
  expect(shown()).toEqual(['acknowledged', 'sent by another tab'])

  outbox.setConnected(true)
  outbox.settle([{ from: 'me', id: 'acknowledged', body: 'acknowledged' }])
  expect(shown()).toEqual(['sent by another tab'])
  vi.advanceTimersByTime(1_000)
  expect(shown()).toEqual([])
})

test('regression: a page that arrives before the stored outbox settles its messages too', async () => {
  const table = new SharedTable('me')
  const outbox = new Outbox('me', table)
  outbox.settle([{ from: 'me', id: 'sent', body: 'sent' }])
  for (const id of ['sent', 'unsent']) outbox.add({ t: 'send', channel: 'c', id, body: id })
  table.store.setState({ isLoaded: true })
  await outbox.loaded
  expect(outbox.state.operations.map(({ frame }) => frame.id)).toEqual(['unsent'])
})
