import { limits } from '@holdfast/api/contract/limits'
import { notifies } from '@holdfast/api/contract/notifications'
import { expect, test } from 'vitest'
import { messageKey } from '../keys.ts'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'
import { preferenceSql } from '../preferences.ts'

function channelOf(machine: TestMachine) {
  const channel = idOf('c', 1)
  let count = 0
  const value = (sql: string, ...values: unknown[]) =>
    JSON.parse(
      (machine.db
        .prepare(sql)
        .pluck()
        .get(...values) as string | null) ?? '{}',
    )
  const perform = (personNo: number, frame: object) => {
    const whole = { t: 'send', channel, id: `op${count++}`, body: 'x', ...frame } as const
    machine.apply([JSON.parse(operationText(operationOf(whole, 1, personNo)))])
  }
  return {
    perform,
    reply: (personNo: number, reply: number, more = {}) =>
      perform(personNo, { reply, threadOnly: true, ...more }),
    data: (seq: number) => value('SELECT data FROM message WHERE key = ?', messageKey(1, seq)),
    unread: (personNo: number) => value(preferenceSql, idOf('p', personNo), channel).unreadThreads,
  }
}

test('a thread stays unread for its participants until they have read its last reply', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, reply, data, unread } = channelOf(machine)
  perform(2, {})
  reply(3, 3)
  reply(3, 4, { id: 'retried' })
  expect(data(5)).toEqual({ threadOnly: true, thread: { root: 3, participants: [idOf('p', 2)] } })
  const entry = { kind: 'text', from: idOf('p', 3), data: data(5) } as const
  const isNotified = (no: number) =>
    notifies(entry, { personId: idOf('p', no), isDirect: false, isMentioned: false }, 0)
  expect([1, 2].map(isNotified)).toEqual([false, true])
  perform(2, { t: 'prefer', body: undefined, threadRead: 4 })
  expect([1, 2, 3].map(unread)).toEqual([undefined, [{ root: 3, first: 5, last: 5 }], undefined])
  perform(2, { t: 'prefer', body: undefined, threadRead: 5 })
  reply(3, 4, { id: 'retried' })
  expect(unread(2)).toBeUndefined()
  reply(2, 3, { mentions: { people: [idOf('p', 1), idOf('p', 5)] } })
  const marked = [{ root: 3, first: 6, last: 6 }]
  expect([1, 3, 5].map(unread)).toEqual([[{ ...marked[0], mention: 6 }], marked, undefined])
  perform(2, { t: 'delete', body: undefined, seq: 6 })
  expect(data(6)).toEqual({ threadOnly: true })
})

test('a reply whose root was never stored appears in the channel', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, data } = channelOf(machine)
  perform(2, { threadOnly: true, format: 'markdown', queued: { from: idOf('p', 3), id: 'refused' } })
  expect(data(3)).toEqual({ format: 'markdown' })
})

test('only the newest unread threads are kept', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, reply, unread } = channelOf(machine)
  for (let n = 0; n <= limits.unreadThreads; n++) {
    perform(2, {})
    reply(3, 3 + 2 * n)
  }
  expect(unread(2)).toHaveLength(limits.unreadThreads)
  expect(unread(2)[0].root).toBe(5)
})

test('regression: a mention that an edit adds marks the thread, and @channel moves the reply to the channel', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, reply, data, unread } = channelOf(machine)
  perform(2, {})
  reply(2, 3)
  const edit = { t: 'edit', seq: 4, mentions: { people: [idOf('p', 3)] } }
  perform(2, edit)
  expect(unread(3)).toEqual([{ root: 3, first: 4, last: 4, since: 5, mention: 4 }])
  perform(3, { t: 'prefer', body: undefined, threadRead: 4 })
  perform(2, edit)
  expect(unread(3)).toBeUndefined()
  perform(2, { ...edit, mentions: { channel: true } })
  expect(data(4)).toEqual({ mentions: { channel: true } })
})

test('a thread is unread only while it has an unread reply that the channel does not show', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, reply, unread } = channelOf(machine)
  perform(2, {})
  perform(3, { reply: 3 })
  expect(unread(2)).toBeUndefined()
  reply(3, 3)
  reply(3, 3)
  reply(3, 3, { mentions: { people: [idOf('p', 2)] } })
  expect(unread(2)).toEqual([{ root: 3, first: 5, last: 7, mention: 7 }])
  perform(3, { t: 'delete', body: undefined, seq: 7 })
  expect(unread(2)).toEqual([{ root: 3, first: 5, last: 6 }])
  perform(3, { t: 'edit', seq: 5, mentions: { channel: true } })
  expect(unread(2)).toEqual([{ root: 3, first: 6, last: 6 }])
  perform(3, { t: 'delete', body: undefined, seq: 6 })
  expect(unread(2)).toBeUndefined()
})
