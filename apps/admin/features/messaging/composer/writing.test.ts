import { expect, test } from 'vitest'
import { candidatesFor, unreachedBy } from './candidates.ts'
import { completionEdit, mentionAt, toggleMarker } from './editing.ts'
import { shortcutAt } from './shortcuts.ts'

/** `[` and `]` mark the selection. */
function toggled(marked: string): string {
  const value = marked.replace(/[[\]]/g, '')
  const edit = toggleMarker(value, { start: marked.indexOf('['), end: marked.indexOf(']') - 1 }, '**')
  const next = value.slice(0, edit.start) + edit.text + value.slice(edit.end)
  const { start = 0, end = 0 } = edit.selection ?? {}
  return `${next.slice(0, start)}[${next.slice(start, end)}]${next.slice(end)}`
}

test.each([
  ['a [b ]c', 'a **[b]** c'],
  ['a **[b]** c', 'a [b] c'],
  ['a []', 'a **[]**'],
  ['a **[]**', 'a []'],
  ['**a[]**', '**a**[]'],
])('bold turns %s into %s', (before, after) => {
  expect(toggled(before)).toBe(after)
})

test('completion begins at an @ outside words and code', () => {
  expect(mentionAt('hi @bob x', 5)).toEqual({ start: 3, end: 5, query: 'b' })
  for (const text of ['a@b', '`@b', '@b ', 'b']) expect(mentionAt(text, text.length)).toBeNull()
})

const person = (name: string, displayName: string) => ({ id: name, name, displayName })
const [me, carl, cy] = [person('me', 'Cara'), person('carl', 'Carl Ébert'), person('cy', 'Cy Young')]
const audience = {
  me: 'me',
  members: [me, carl],
  people: [cy, me, carl],
  groups: [{ name: 'night-crew', members: [carl, cy] }],
}

test('members are suggested first', () => {
  const names = (query: string) => candidatesFor(query, audience).map(({ name }) => name)
  expect(names('c')).toEqual(['carl', 'me', 'channel', 'night-crew', 'cy'])
  expect(names('')).toEqual(['carl', 'me', 'channel', 'night-crew'])
  expect(names('eb')).toEqual(['carl'])
})

test('the sender learns who is not in the channel', () => {
  expect(unreachedBy('@carl @cy, @cy @night-crew @nobody `@cy`', audience)).toEqual([
    { kind: 'person', name: 'Cy Young' },
    { kind: 'group', name: 'night-crew', outsiders: 1 },
  ])
})

test('completion works beside Chinese or Japanese text, and leaves the rest of the sentence', () => {
  expect(mentionAt('请＠b看一下', 3)).toEqual({ start: 1, end: 3, query: 'b' })
  expect(mentionAt('@cy/@b', 6)).toEqual({ start: 4, end: 6, query: 'b' })
})

test.each([
  ['@reb|Never open valve 7', '@rebecca', '@rebecca Never open valve 7'],
  ['@reb|5 mg every hour', '@rebecca', '@rebecca 5 mg every hour'],
  ['@|P-101 is locked out', '@rebecca', '@rebecca P-101 is locked out'],
  ['@Reb|ecca is here', '@rebecca', '@rebecca is here'],
  ['@an|n-2 is open', '@ann', '@ann n-2 is open'],
  ['＠b|en看一下', '@ben', '@ben 看一下'],
  ['#op|-5 °C', '#ops', '#ops -5 °C'],
  [':fir| Never', '🔥', '🔥 Never'],
])('a completion loses no word: %s', (marked, choice, expected) => {
  const [value, caret] = [marked.replace('|', ''), marked.indexOf('|')]
  const typed = mentionAt(value, caret) ?? shortcutAt(value, caret)
  const edit = typed && completionEdit(value, typed, choice)
  expect(edit && value.slice(0, edit.start) + edit.text + value.slice(edit.end)).toBe(expected)
})

test('@all and @here are suggested for the channel, unless the name is taken', () => {
  expect(candidatesFor('all', audience)).toEqual([{ kind: 'channel', name: 'all' }])
  expect(candidatesFor('he', audience)).toEqual([{ kind: 'channel', name: 'here' }])
  const groups = [{ name: 'all', members: [carl] }]
  expect(candidatesFor('all', { ...audience, groups })).toEqual([{ kind: 'group', name: 'all', size: 1 }])
})

test('duty roles are suggested, with a warning if no holder is in the channel', () => {
  const person = (id: string) => ({ id, name: id, displayName: id })
  const role = (handle: string, holders: string[], fallsBack = false) => ({
    handle,
    name: `Duty ${handle}`,
    holders: holders.map(person),
    fallsBack,
  })
  const roles = [
    role('medic', ['ana', 'bo']),
    role('pilot', ['bo']),
    role('cook', []),
    role('guard', [], true),
  ]
  const audience = { me: 'ana', members: [person('ana')], people: [], groups: [], roles }
  expect(candidatesFor('med', audience)).toMatchObject([{ kind: 'role', name: 'medic' }])
  expect(unreachedBy('@medic @pilot @cook @guard', audience)).toMatchObject([
    { cause: 'outside' },
    { cause: 'vacant' },
    { cause: 'fallback' },
  ])
})
