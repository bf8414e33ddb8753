import { expect, test } from 'vitest'
import { eventId } from './event-ids.ts'
import { EventWriter, type Subscriber } from './event-writer.ts'
import { OutageNotice } from './outage-notice.ts'

const quorumTitle = 'Alarms may not reach this phone'

/** A phone, and nodes that share a clock. */
function setUp() {
  let now = 1_000_000
  const clock = { now: () => now, monotonic: () => now }
  const events: string[] = []
  let cursor = eventId(0, '')
  const send = (text: string) => {
    const { id, sequence_id, title = 'clear' } = JSON.parse(text)
    cursor = id
    if (title !== 'clear' || sequence_id === 'outage') events.push(title)
  }
  const newWriter = () =>
    new EventWriter({ pager: { topic: 't' }, origin: '', send } as Subscriber, clock, eventId(0, ''))
  let writer = newWriter()
  return {
    clock,
    node: (kind: 'link' | 'quorum' = 'quorum') => new OutageNotice(clock, kind),
    /** @returns the events since the previous call */
    pass(node: OutageNotice, isUp: boolean, ms: number) {
      node.update(isUp, () => [writer])
      now += ms
      node.update(isUp, () => [writer])
      return events.splice(0)
    },
    reconnect(node: OutageNotice) {
      writer = newWriter()
      node.resumed(writer, cursor)
      writer.control('keepalive')
    },
    poll(node: OutageNotice) {
      node.polled(newWriter(), cursor)
      return events.splice(0)
    },
  }
}

test.each([
  ['link', 'This site is disconnected', 60_000],
  ['quorum', quorumTitle, 10_000],
] as const)('a pager is told once of each long outage, and of its end: %s', (kind, title, afterMs) => {
  const { node, pass } = setUp()
  const notice = node(kind)
  expect([...pass(notice, false, afterMs - 1), ...pass(notice, true, 1)]).toEqual([])
  for (let n = 0; n < 2; n++) {
    expect(pass(notice, false, afterMs)).toEqual([title])
    expect(pass(notice, false, 600_000)).toEqual([])
    expect(pass(notice, true, 1)).toEqual(['clear', 'Connection restored'])
  }
})

test('no node repeats the notice after a reconnection, and a healthy one clears it', () => {
  const { node, pass, reconnect } = setUp()
  const [first, second, healthy] = [node(), node(), node()]
  pass(second, false, 0)
  expect(pass(first, false, 10_000)).toEqual([quorumTitle])
  for (const each of [first, second]) {
    reconnect(each)
    expect(pass(each, false, 30_000)).toEqual([])
  }
  reconnect(healthy)
  expect(pass(healthy, true, 1)).toEqual(['clear', 'Connection restored'])
  reconnect(first)
  expect(pass(first, false, 1)).toEqual([quorumTitle])
})

test('the notice of an earlier outage does not count', () => {
  const { node, pass, reconnect } = setUp()
  const [first, second] = [node(), node()]
  pass(first, false, 10_000)
  pass(first, false, 1000)
  pass(second, false, 0)
  reconnect(second)
  expect(pass(second, false, 10_000)).toEqual([quorumTitle])
})

test('a polling pager is told once', () => {
  const { node, pass, poll } = setUp()
  const notice = node()
  expect(poll(notice)).toEqual([])
  notice.update(false, () => [])
  pass(node(), true, 10_000)
  expect([poll(notice), poll(notice)]).toEqual([[quorumTitle], []])
})

test('streams are released after 5 s, then at growing intervals, but not by an election or at a site', () => {
  const { node, pass, clock } = setUp()
  const releasesOf = (notice: OutageNotice, seconds: number) => {
    const released: number[] = []
    let openedAt = 0
    for (let second = 1; second <= seconds; second++) {
      pass(notice, false, 1000)
      if (!notice.releases(openedAt)) continue
      released.push(second)
      openedAt = clock.monotonic()
    }
    return released
  }
  const notice = node()
  expect(releasesOf(notice, 4)).toEqual([])
  pass(notice, true, 1)
  expect(releasesOf(notice, 400)).toEqual([5, 20, 40, 80, 160, 280, 400])
  expect(releasesOf(node('link'), 400)).toEqual([])
})
