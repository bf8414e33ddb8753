import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { whyNotHere } from './recovery.ts'

const other = (name: string, reachable: boolean, index = 7, loss: string | null = null) => ({
  name,
  reachable,
  index,
  loss,
})
const own = { index: 7, loss: null }

test('one goes on alone when the majority is lost', () => {
  expect(whyNotHere(own, [other('b', false)])).toBeNull()
  expect(whyNotHere(own, [other('b', false, 9), other('c', false)])).toBeNull()
  expect(
    whyNotHere(own, [other('b', true), other('c', false), other('d', false), other('e', false)]),
  ).toBeNull()
})

test('not while another one is further ahead', () => {
  expect(
    inEnglish(whyNotHere(own, [other('b', true, 8), other('c', false), other('d', false)]) ?? ''),
  ).toContain('recover on that node')
})

test('not while a majority can be reached: it may be just electing', () => {
  expect(inEnglish(whyNotHere(own, [other('b', true)]) ?? '')).toContain('which is a quorum')
  expect(inEnglish(whyNotHere(own, [other('b', true), other('c', false)]) ?? '')).toMatch(
    /^2 of 3 nodes.*If b can no longer participate/,
  )
  expect(
    inEnglish(
      whyNotHere(own, [other('b', true), other('c', true), other('d', false), other('e', false)]) ?? '',
    ),
  ).toContain('3 of 5')
})

test('a node that forgot what it confirmed is no part of a majority', () => {
  const forgot = 'its Raft log is gone'
  expect(whyNotHere(own, [other('b', true, 7, forgot), other('c', false)])).toBeNull()
  expect(whyNotHere({ index: 7, loss: forgot }, [other('b', true), other('c', false)])).toBeNull()
  expect(inEnglish(whyNotHere(own, [other('b', true, 9, forgot), other('c', false)]) ?? '')).toContain(
    'recover on that node',
  )
  expect(inEnglish(whyNotHere(own, [other('b', true, 7, forgot), other('c', true)]) ?? '')).toContain(
    '2 of 3',
  )
})
