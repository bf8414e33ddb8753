import { expect, test } from 'vitest'
import { type OpenRow, type Row, sections } from './sections.ts'

const row = (id: string, more: Partial<Row> = {}): Row => ({
  id,
  title: id,
  isDirect: false,
  isArchived: false,
  isUnread: false,
  isFavourite: false,
  lastAt: 0,
  ...more,
})
const listed = (rows: Row[], open: OpenRow | null = null) =>
  sections(rows, open).map(({ name, rows }) => `${name}: ${rows.map(({ id }) => id).join(' ')}`)

test('each channel is in one section, unread ones first', () => {
  expect(
    listed([
      row('old', { isArchived: true, isUnread: true }),
      row('ana', { isDirect: true, lastAt: 1 }),
      row('ben', { isDirect: true, lastAt: 2 }),
      row('berth-10'),
      row('berth-9'),
      row('watch', { isFavourite: true }),
      row('tides', { isFavourite: true, isUnread: true }),
    ]),
  ).toEqual([
    'unread: tides',
    'favourites: watch',
    'channels: berth-9 berth-10',
    'direct: ben ana',
    'archived: old',
  ])
})

test('the open channel keeps its section when it is read or gets a message', () => {
  expect(listed([row('a'), row('b')], { id: 'b', wasUnread: true })).toEqual(['unread: b', 'channels: a'])
  expect(listed([row('b', { isUnread: true })], { id: 'b', wasUnread: false })).toEqual(['channels: b'])
})
