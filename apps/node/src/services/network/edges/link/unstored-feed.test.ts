import { expect, onTestFinished, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { emptyList } from '../../../alarms/runtime/unstored/spool-list.ts'
import { UnstoredFeed } from './unstored-feed.ts'

// Person 2 of the fixture is in channel 1.
const [edgeId, channel] = [idOf('e', 1), idOf('c', 1)]
const copy = { prefix: '', suffix: '', since: 0 }
const list = {
  alarms: [
    { id: 'a', channel, from: 'p', at: 1, rings: true, text: 'Gas', terms: { priority: 'urgent' }, copy },
  ],
  omitted: [],
}

function setUp(channels: string[]) {
  const core = new TestMachine().setUp().populate()
  onTestFinished(() => core[Symbol.dispose]())
  core.control('edge.invite', { id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9, channels, days: null })
  const subscribers: number[] = []
  const feed = new UnstoredFeed({
    edgeId,
    directory: core.machine.directory,
    log: core.machine,
    subscribers: () => subscribers,
  })
  return { core, feed, subscribers }
}

test('only the latest list is sent, once, and after the records that preceded it', () => {
  const { core, feed } = setUp([channel])
  feed.update(emptyList)
  feed.update(list)
  expect(feed.take(core.machine.index - 1)).toBeNull()
  expect(feed.take(core.machine.index)?.payload).toEqual(list)
  feed.update(list)
  expect(feed.take(core.machine.index)).toBeNull()
})

test('an alarm outside the scope is sent only while a subscribed pager’s owner may read it', () => {
  const { core, feed, subscribers } = setUp([idOf('c', 3)])
  const sent = () => feed.update(list) && feed.take(core.machine.index)?.payload
  expect(sent()).toEqual(emptyList)
  subscribers.push(2)
  expect(sent()).toMatchObject({ ...list, forwarded: [{ id: channel, readers: [2] }] })
  core.control('person.suspend', { id: idOf('p', 2) })
  expect(sent()).toEqual(emptyList)
})
