import { expect, test } from 'vitest'
import { encodeEvent } from '../../state/audit/chain.ts'
import { eventMatcher } from './text-match.ts'

const event = encodeEvent({
  seq: 1,
  at: 1,
  actor: 'p_1',
  actorName: 'müller',
  action: 'person.added',
  target: 'p_2',
  outcome: 'done',
  remote: '',
  detail: {
    displayName: '"O\'Neil"',
    path: 'C:\\data',
    more: ['Łukasz "L"', 'ΟΔΟΣΑ', 'Straße', 'İpek', 'Иван'],
  },
})

test.each([
  '"o\'neil"',
  'MÜLLER',
  'mu\u0308ller',
  'łukasz "l"',
  'οδος',
  'STRASSE',
  'ipek',
  'иван',
  'c:\\DATA',
  'displayName="O',
  '"action":"person.added"',
])('%s matches', (text) => expect(eventMatcher(text)(event)).toBe(true))

test.each(['muller', '"Neil"', '%'])('%s does not match', (text) =>
  expect(eventMatcher(text)(event)).toBe(false),
)
