import { expect, test } from 'vitest'
import { permittedWith } from '../../../trust/name-constraints.ts'
import { keptNames } from './kept-names.ts'

const used = ['10.0.0.5', '198.51.100.7', '2001:db8::7', 'node1', 'chat.example.org', 'a.new.internal']

test('regression: after a CA without limits, the nodes are reached as before', () => {
  expect(keptNames(null, ['new.internal'], used)).toEqual([
    '198.51.100.7',
    '2001:db8::7',
    'node1',
    'chat.example.org',
  ])
})

test('regression: an address in use stays; a name that was not asked for again goes, and nothing new comes', () => {
  const present = permittedWith(['old.internal', '198.51.100.0/24', 'node1', 'chat.example.org'])
  expect(keptNames(present, ['new.internal'], [...used, 'node2'])).toEqual(['198.51.100.7', 'node1'])
  expect(keptNames(present, ['new.internal', '198.51.100.0/24'], used)).toEqual(['node1'])
})
