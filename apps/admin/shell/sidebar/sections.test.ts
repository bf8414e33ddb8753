import { expect, test } from 'vitest'
import { activeAt, byRecency, inHeldOrder, type Row, sectionOf } from './sections.ts'

const row = (id: string, activeAt: number, more: Partial<Row> = {}): Row => ({
  id,
  title: id,
  section: 'recent',
  isMuted: false,
  activeAt,
  ...more,
})

test('conversations are sorted by recency, then by name, and muted ones come last', () => {
  const rows = [
    row('berth-10', 0),
    row('noisy', 9, { isMuted: true }),
    row('ana', 1),
    row('berth-9', 0),
    row('tides', 2),
  ]
  expect(rows.sort(byRecency).map(({ id }) => id)).toEqual(['tides', 'ana', 'berth-9', 'berth-10', 'noisy'])
})

test('an archived channel leaves the favourites, and an archived direct conversation does not', () => {
  expect(sectionOf({ kind: 'group', archived: true }, true)).toBe('archived')
  expect(sectionOf({ kind: 'direct', archived: true }, true)).toBe('favourites')
  expect(sectionOf({ kind: 'direct', archived: false }, false)).toBe('recent')
})

test('a queued message counts as activity, and a queued reaction or thread-only reply does not', () => {
  const channel = { last: { at: 5 } }
  const others = [
    { kind: 'reaction', at: 8 },
    { kind: 'text', at: 9, data: { threadOnly: true } },
  ]
  expect(activeAt(channel, others)).toBe(5)
  expect(activeAt(channel, [{ kind: 'text', at: 7 }, ...others])).toBe(7)
  expect(activeAt({ activeAt: 3 })).toBe(3)
})

test('held rows keep their places and show their new state', () => {
  const held = [row('a', 3), row('left', 2), row('b', 1)]
  const now = [row('new', 5), row('b', 4, { section: 'favourites' }), row('a', 3)]
  expect(inHeldOrder(now, held)).toEqual([row('a', 3), row('b', 4), row('new', 5)])
  expect(inHeldOrder(now, null)).toBe(now)
})
