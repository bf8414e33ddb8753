import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { type Situation, whyReadOnly } from './why-read-only.ts'

const well: Situation = {
  leader: '1',
  fails: false,
  hasEpoch: true,
  hasTakenPart: true,
  oldestMs: 0,
  lost: null,
}

test('a member says in plain words why it takes no changes', () => {
  expect(whyReadOnly(well)).toBeNull()
  expect(inEnglish(whyReadOnly({ ...well, leader: null }) ?? '')).toMatch(
    /^This node cannot reach the other nodes\. For now you can read/,
  )
  expect(inEnglish(whyReadOnly({ ...well, leader: undefined, fails: true }) ?? '')).toMatch(
    /its etcd is not running/,
  )
  expect(inEnglish(whyReadOnly({ ...well, oldestMs: 7000 }) ?? '')).toMatch(/not committed a change for 7 s/)
})

test('one that has reached nobody since its start warns that it may be out of date, and names a lost address', () => {
  const lost = 'This machine has none of its cluster’s addresses (10.77.0.11).'
  for (const leader of [null, undefined])
    expect(inEnglish(whyReadOnly({ ...well, leader, hasTakenPart: false, lost }) ?? '')).toMatch(
      /since it started, so its data may be out of date\. This machine has none/,
    )
})
