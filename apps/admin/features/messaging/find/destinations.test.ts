import { expect, test } from 'vitest'
import { type Destination, findDestinations } from './destinations.ts'

const named = (title: string, more: Partial<Destination> = {}): Destination => ({
  ...{ type: 'conversation', id: title, kind: 'group', title, name: null },
  ...{ unread: 0, isArchived: false, lastAt: 0, ...more },
})
const all = [
  named('night-watch'),
  named('kühlwasser', { lastAt: 5 }),
  named('water', { type: 'open', kind: 'open' }),
  named('water-old', { isArchived: true }),
  named('alarms', { unread: 2 }),
  named('deck'),
  named('Zoë Søndergaard', { type: 'person', kind: 'direct', name: 'zs.watch' }),
]
const titles = (text: string, visited?: string[]) =>
  findDestinations(all, text, visited).map(({ title }) => title)

test('without text: unread, recently opened, recently active, the open one, people, channels to join', () => {
  expect(titles('', ['deck', 'night-watch'])).toEqual([
    'alarms',
    'night-watch',
    'kühlwasser',
    'deck',
    'Zoë Søndergaard',
    'water',
  ])
})

test.for<[string, string[]]>([
  ['KUHL', ['kühlwasser']],
  ['wasser', ['kühlwasser']],
  ['sonder zoe', ['Zoë Søndergaard']],
  ['night w', ['night-watch']],
  ['water', ['water', 'water-old']],
  ['watch', ['night-watch', 'Zoë Søndergaard']],
  ['@watch', ['Zoë Søndergaard']],
  ['#watch', ['night-watch']],
  ['?', []],
])('%s', ([text, found]) => {
  expect(titles(text)).toEqual(found)
})
