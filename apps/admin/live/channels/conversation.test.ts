import type { Entry } from '@holdfast/api/contract/frames'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  type Conversation,
  extend,
  hasOlder,
  hasRow,
  reachesHead,
  readThrough,
  receive,
  showPage,
  windowEntriesMax,
  windowRowsMax,
} from './conversation.ts'

const text = (seq: number, more: Partial<Entry> = {}): Entry => ({
  channel: 'ch_00000000000000000001',
  seq,
  id: `m${seq}`,
  from: 'ana',
  at: seq * 1000,
  kind: 'text',
  body: `text ${seq}`,
  ...more,
})
const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => text(from + i))
const shown = (from: number, to: number, head = to): Conversation =>
  showPage({ entries: range(from, to), floor: 1, head })
const sequences = (state: Conversation) => state.entries.map((entry) => entry.seq)

describe('a conversation', () => {
  test('appends what follows and stays contiguous when something is missing', () => {
    const next = receive(shown(1, 3), text(4))
    expect(sequences(next)).toEqual([1, 2, 3, 4])
    const gap = receive(next, text(6))
    expect(sequences(gap)).toEqual([1, 2, 3, 4])
    expect(gap.head).toBe(6)
    expect(reachesHead(gap)).toBe(false)
  })

  test('takes an entry once', () => {
    const once = receive(shown(1, 3), text(4))
    expect(sequences(receive(once, text(4)))).toEqual([1, 2, 3, 4])
  })

  test('shows an edit and a deletion on the entry they change, and the newest wins', () => {
    let state = receive(shown(1, 3), text(4, { kind: 'edit', target: 2, body: 'changed' }))
    expect(state.entries[1]).toMatchObject({ body: 'changed', revision: 4 })
    state = receive(state, text(5, { kind: 'delete', target: 2, body: '' }))
    expect(state.entries[1]).toMatchObject({ body: '', deleted: true, revision: 5 })
    const late = receive(state, text(4, { kind: 'edit', target: 2, body: 'changed' }))
    expect(late.entries[1]).toMatchObject({ deleted: true, revision: 5 })
  })

  test('shows the files that a message has after a change', () => {
    const [one, two] = ['one', 'two'].map((id) => ({ id, name: id, size: 1, type: 'text/plain' }))
    const sent = receive(shown(1, 1), text(2, { files: [one!, two!] }))
    const less = receive(sent, text(3, { kind: 'edit', target: 2, files: [two!] }))
    expect(less.entries[1]?.files).toEqual([two])
    const none = receive(less, text(4, { kind: 'edit', target: 2 }))
    expect(none.entries[1]?.files).toBeUndefined()
    const gone = receive(sent, text(3, { kind: 'delete', target: 2 }))
    expect(gone.entries[1]?.files).toBeUndefined()
  })

  test('pages upwards until the floor and is bounded', () => {
    const state = shown(101, 150)
    expect(hasOlder(state)).toBe(true)
    const older = extend(state, { entries: range(51, 100), floor: 51, head: 150 }, 'older')
    expect(sequences(older)).toEqual(range(51, 150).map((entry) => entry.seq))
    expect(hasOlder(older)).toBe(false)
    const long = extend(shown(1001, 1500), { entries: range(800, 1000), floor: 1, head: 1500 }, 'older')
    expect(long.entries).toHaveLength(windowRowsMax)
    expect(long.entries[0]?.seq).toBe(800)
    expect(reachesHead(long)).toBe(false)
  })

  test('thread-only replies do not displace the channel’s messages', () => {
    const replies = range(11, 2000).map(({ seq }) => text(seq, { target: 1, data: { threadOnly: true } }))
    const state = extend(shown(1, 10), { entries: replies, floor: 1, head: 2000 }, 'newer')
    expect(state.entries.slice(0, 10)).toEqual(range(1, 10))
    expect(state.entries).toHaveLength(windowEntriesMax)
    expect(reachesHead(state)).toBe(true)
  })

  test('stays sorted and without gap or double under any order of pages and live entries', async () => {
    const step = fc.oneof(
      fc.record({ kind: fc.constant('live' as const), seq: fc.integer({ min: 1, max: 60 }) }),
      fc.record({ kind: fc.constant('older' as const), size: fc.integer({ min: 1, max: 20 }) }),
      fc.record({ kind: fc.constant('newer' as const), size: fc.integer({ min: 1, max: 20 }) }),
    )
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        let state = shown(20, 30)
        for (const one of steps) {
          const oldest = state.entries[0]?.seq ?? 1
          const newest = state.entries.at(-1)?.seq ?? 0
          if (one.kind === 'live') state = receive(state, text(one.seq))
          else if (one.kind === 'older') {
            const entries = range(Math.max(1, oldest - one.size), oldest - 1)
            state = extend(state, { entries, floor: 1, head: 60 }, 'older')
          } else {
            const entries = range(newest + 1, Math.min(60, newest + one.size))
            state = extend(state, { entries, floor: 1, head: 60 }, 'newer')
          }
          const seen = sequences(state)
          expect(seen).toEqual(seen.map((_, i) => (seen[0] ?? 0) + i))
          expect(state.head).toBeGreaterThanOrEqual(seen.at(-1) ?? 0)
        }
      }),
    )
  })

  test('leaves out a page that belongs beside another window', () => {
    const state = shown(101, 150)
    expect(extend(state, { entries: range(1, 60), floor: 1, head: 150 }, 'newer')).toBe(state)
    expect(extend(state, { entries: range(152, 160), floor: 1, head: 160 }, 'newer')).toBe(state)
  })
})

describe('somebody has read', () => {
  const read = (upTo: number, first: number, last: number, state = shown(1, 100)) =>
    readThrough(state, {
      read: upTo,
      shown: new Set(range(first, last).map(({ seq }) => seq)),
      me: 'me',
    })

  test('what was on the screen, without a gap', () => {
    expect(read(10, 5, 20)).toBe(20)
    expect(read(10, 11, 20)).toBe(20)
    expect(read(30, 5, 20)).toBe(30)
  })

  test('regression: nothing that was passed over on the way to the newest message', () => {
    expect(read(10, 90, 100)).toBe(10)
    expect(read(10, 90, 100, shown(60, 100))).toBe(10)
  })

  test('their own messages, and changes, which are not drawn by themselves', () => {
    const entries = [text(1), text(2, { from: 'me' }), text(3, { kind: 'edit', target: 1 }), text(4), text(5)]
    expect(read(0, 1, 1, showPage({ entries, floor: 1, head: 5 }))).toBe(3)
    expect(read(1, 5, 5, showPage({ entries, floor: 1, head: 5 }))).toBe(3)
  })

  test('from the oldest message that is kept', () => {
    expect(read(3, 50, 60, showPage({ entries: range(50, 100), floor: 50, head: 100 }))).toBe(60)
  })
})

test('regression: a thread-only reply has a row if its root is unreadable', () => {
  const reply = (seq: number, root: number) => ({
    seq,
    kind: 'text',
    target: root,
    data: { threadOnly: true, thread: { root } },
  })
  const page = (...entries) => ({ entries, floor: 5, head: 8 })
  const loaded = extend(showPage(page(reply(7, 4), reply(8, 5))), page(reply(6, 4)), 'older')
  expect(
    receive(loaded, reply(9, 4))
      .entries.filter(hasRow)
      .map(({ seq }) => seq),
  ).toEqual([6, 7, 9])
})
