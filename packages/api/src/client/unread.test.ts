import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { clientLimits } from '../contract/client-limits.ts'
import type { ChannelState, Entry } from '../contract/frames.ts'
import { ChannelTable } from './channel-table.ts'
import { afterReading, countsAfter, mergeCounts, unreadMentions } from './unread.ts'

const me = { id: 'me' }
const data = { mentions: { people: ['me'] } }
const empty = { id: 'c', head: 0, read: 0, floor: 1, unread: 0 } as ChannelState
const entryOf = (fields: object) => ({ channel: 'c', from: 'other', kind: 'text', ...fields }) as Entry
const after = (channel: ChannelState, fields: object): ChannelState => ({
  ...channel,
  ...countsAfter(channel, entryOf(fields), me),
})

test('the counts follow messages, edits, deletions and reading', () => {
  let channel = empty
  const counts = [
    { seq: 1, data },
    { seq: 1, data },
    { seq: 2 },
    { seq: 3, kind: 'edit', id: 'e', target: 2, data: { mentions: { people: ['me'], added: { me: 'e' } } } },
    { seq: 4, kind: 'reaction', target: 2 },
    { seq: 5, kind: 'delete', target: 1 },
    { seq: 6, data: { imported: true } },
  ].map((entry) => {
    channel = after(channel, entry)
    return `${channel.unread} @${unreadMentions(channel).length}`
  })
  expect(counts).toEqual(['1 @1', '1 @1', '2 @1', '2 @2', '2 @2', '1 @1', '1 @1'])
  expect(afterReading(channel, 2)).toMatchObject({ unread: 0, mentions: [2] })
  expect(afterReading(channel, 3).mentions).toEqual([])
  expect(after(channel, { seq: 7, kind: 'edit', target: 2 }).mentions).toEqual([])
})

test('a manager who removes a file from a message changes neither count', () => {
  const channel = after(after(empty, { seq: 1, data }), {
    seq: 2,
    from: 'me',
    data: { mentions: { channel: true } },
  })
  const edited = after(after(channel, { seq: 3, kind: 'edit', target: 1, from: 'me', data }), {
    seq: 4,
    kind: 'edit',
    target: 2,
    data: { mentions: { channel: true } },
  })
  expect(edited).toMatchObject({ unread: 1, mentions: [1] })
})

test('a state from a node that lags keeps the later counts, within its floor', () => {
  const known = after({ ...empty, head: 8, unread: 8, mentions: [2] }, { seq: 9, data })
  const told = { ...empty, head: 5, floor: 3, unread: 3 }
  expect(mergeCounts(known, told)).toMatchObject({ head: 9, unread: 7, mentions: [9] })
})

test('the ranges stay limited, and then count too many rather than too few', () => {
  let channel = empty
  for (let seq = 1; seq <= 1000; seq++) channel = after(channel, { seq, from: seq % 2 ? 'other' : 'me' })
  expect(channel.unreadRanges).toHaveLength(clientLimits.unreadRanges)
  expect(channel.unreadRanges?.[0]?.[0]).toBe(1)
  expect([0, 990].map((read) => afterReading(channel, read).unread)).toEqual([clientLimits.unreadMessages, 5])
})

test('entries that a slow connection has missed are counted when they are delivered', async () => {
  const step = fc.record({ deletes: fc.option(fc.nat(20)), arrives: fc.boolean() })
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 20 }), async (steps) => {
      const entries = steps.map(({ deletes }, n) =>
        entryOf({
          seq: n + 1,
          ...(deletes !== null && deletes < n && { kind: 'delete', target: deletes + 1 }),
        }),
      )
      const table = new ChannelTable()
      table.reset([empty])
      for (const entry of [...entries.filter((_, n) => steps[n]?.arrives), ...entries]) table.grow(entry, me)
      const left = entries.filter(
        ({ kind, seq }) => kind === 'text' && !entries.some(({ target }) => target === seq),
      )
      expect(table.byId.get('c')?.unread).toBe(left.length)
    }),
  )
})
