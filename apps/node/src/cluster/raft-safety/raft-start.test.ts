import { expect, test } from 'vitest'
import {
  comparable,
  conflict,
  decideStart,
  lastOfTerms,
  lossOf,
  type OwnLog,
  type StartFacts,
  type Witness,
} from './raft-start.ts'

const log: OwnLog = { memberId: '7', index: 100, commit: 100, terms: [[1, 1]], sumOf: () => 5 }
const witness = (of: Partial<Witness> = {}): Witness => ({
  name: 'b',
  writes: false,
  heard: null,
  log,
  entries: [[100, 1, 5]],
  runs: false,
  known: null,
  ...of,
})
const facts = (of: Partial<StartFacts> = {}): StartFacts => ({
  decided: false,
  found: null,
  log,
  noted: { memberId: '7', index: 90 },
  tookPart: true,
  members: 3,
  witnesses: [],
  patient: false,
  runs: false,
  ...of,
})
const startOf = (of: Partial<StartFacts>) => decideStart(facts(of)).start

test('an intact member starts as soon as it is a majority together with those who answer', () => {
  expect(startOf({})).toBe('wait')
  expect(startOf({ witnesses: [witness()] })).toBe('start')
  expect(startOf({ members: 5, witnesses: [witness()] })).toBe('wait')
  expect(startOf({ members: 5, witnesses: [witness(), witness()] })).toBe('start')
  expect(startOf({ members: 5, witnesses: [witness({ writes: true })] })).toBe('start')
  expect(startOf({ members: 1 })).toBe('start')
})

test('an intact member never waits for good: those whom it knows may have been replaced while it was away', () => {
  expect(startOf({ patient: true })).toBe('start')
})

test('a first start needs no log, and neither does one that was given a new id', () => {
  const first = { log: null, noted: null, tookPart: false }
  expect(startOf({ ...first, members: 1 })).toBe('start')
  expect(startOf({ ...first, witnesses: [witness({ writes: true })] })).toBe('start')
  const heard = { memberId: '7', index: 100 }
  const again = { log: null, noted: { memberId: '8', index: 0 } }
  expect(startOf({ ...again, witnesses: [witness({ writes: true, heard })] })).toBe('start')
})

test('a member of the version before, which has written nothing down, starts beside members that know nothing', () => {
  expect(startOf({ noted: null, witnesses: [witness({ log: null })] })).toBe('start')
  expect(startOf({ noted: null, log: null, witnesses: [witness({ writes: true })] })).toBe('rejoin')
})

test('what an operator decided is done', () => {
  expect(startOf({ decided: true, log: null, found: 'its Raft log is gone' })).toBe('start')
})

const losses: Record<string, Partial<StartFacts>> = {
  'was found before': { found: 'its Raft log is gone' },
  'its folder is gone': { log: null },
  'its folder is gone, with what it wrote down': { log: null, noted: null },
  'all is gone, and another member remembers': {
    log: null,
    noted: null,
    tookPart: false,
    witnesses: [witness({ heard: { memberId: '7', index: 1 } })],
  },
  'it is shorter than it was': { noted: { memberId: '7', index: 101 } },
  'it is shorter than another member remembers': {
    witnesses: [witness({ heard: { memberId: '7', index: 101 } })],
  },
  'it is that of an earlier member': { noted: { memberId: '8', index: 10 } },
  'it has other entries than the majority': {
    witnesses: [witness({ writes: true, log: { ...log, terms: [[1, 1], [95, 2]] } })], // biome-ignore format: one line
  },
}

for (const [what, loss] of Object.entries(losses))
  test(`a loss: ${what}`, () => {
    const witnesses = loss.witnesses ?? [witness()]
    expect(lossOf(facts({ ...loss, witnesses }))).not.toBeNull()
    const writing = witnesses.map((each) => ({ ...each, writes: true }))
    expect(startOf({ ...loss, witnesses: writing })).toBe('rejoin')
    // Nobody can take it in, so a person decides, however long it takes.
    if (what !== 'it has other entries than the majority')
      for (const patient of [false, true]) expect(startOf({ ...loss, witnesses, patient })).toBe('ask')
  })

test('what was heard of an earlier id says nothing about this one', () => {
  expect(lossOf(facts({ witnesses: [witness({ heard: { memberId: '6', index: 500 } })] }))).toBeNull()
})

test('an intact member does not start beside one that forgot, until that one has stopped', () => {
  const known = { memberId: '7', index: 101 }
  expect(startOf({ witnesses: [witness({ known, runs: true })] })).toBe('wait')
  expect(startOf({ patient: true, witnesses: [witness({ known, runs: true })] })).toBe('wait')
  expect(startOf({ witnesses: [witness({ known, runs: true, writes: true })] })).toBe('start')
  // Regression: one that waits itself keeps nobody from starting.
  expect(startOf({ witnesses: [witness({ known, runs: false })] })).toBe('start')
})

test('after a fork the majority starts, and the one that it left out asks', () => {
  const other: OwnLog = { ...log, terms: [[1, 1], [80, 2]] } // biome-ignore format: one line
  expect(conflict(log, witness({ log: other }))).toBe(true)
  const [left, right] = [witness({ log: other }), witness({ log })]
  // Seen by the one that was left out, by one of the majority, and by two of three that differ.
  expect(startOf({ witnesses: [left, left] })).toBe('ask')
  expect(startOf({ witnesses: [left, right] })).toBe('start')
  expect(startOf({ witnesses: [left] })).toBe('ask')
  // One of the majority that runs already is not stopped by the other's return.
  expect(startOf({ witnesses: [left], runs: true, patient: true })).toBe('start')
})

test('entries that were never confirmed are no conflict', () => {
  const other: OwnLog = { ...log, index: 120, commit: 79, terms: [[1, 1], [80, 2]] } // biome-ignore format: one line
  expect(conflict(log, witness({ log: other }))).toBe(false)
  expect(conflict(log, witness({ log: { ...log, commit: 50, terms: [[60, 1]] } }))).toBe(false)
})

test('two leaders of one term, because a vote was forgotten, are found by what their entries hold', () => {
  const other = witness({ entries: [[100, 1, 6]] })
  expect(startOf({ witnesses: [other, other] })).toBe('ask')
  expect(startOf({ witnesses: [{ ...other, writes: true }] })).toBe('rejoin')
  expect(lossOf(facts({ log: { ...log, sumOf: () => null }, witnesses: [other] }))).toBeNull()
})

test('logs are compared at the last entry of each term that both can have', () => {
  const one: OwnLog = { memberId: '7', index: 30, commit: 5, terms: [[1, 1], [11, 2], [21, 4]], sumOf: (at) => at * 10 } // biome-ignore format: one line
  const ends = lastOfTerms({ index: 40, terms: [[1, 1], [8, 2], [25, 4], [31, 5]] }) // biome-ignore format: one line
  expect(ends).toEqual([[7, 1], [24, 2], [30, 4], [40, 5]]) // biome-ignore format: one line
  expect(comparable(one, ends)).toEqual([[7, 1, 70], [20, 2, 200], [30, 4, 300]]) // biome-ignore format: one line
  // Other terms at one place are no conflict until they are confirmed.
  expect(conflict(one, { log: { ...one, terms: [[1, 3]] }, entries: [[7, 3, 71]] })).toBe(true) // biome-ignore format: one line
  expect(conflict(one, { log: { ...one, commit: 0 }, entries: [[7, 3, 71]] })).toBe(false)
})

test('one that takes part gives way only to a majority that has other entries', () => {
  const other = witness({ entries: [[100, 1, 6]], writes: true })
  expect(lossOf(facts({ runs: true, witnesses: [other, witness()] }))).toBeNull()
  expect(lossOf(facts({ runs: true, witnesses: [other, other] }))).not.toBeNull()
})
