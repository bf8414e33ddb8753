import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'
import { expect, test } from 'vitest'
import { bySite, type RecipientFilter } from './recipients.ts'

const person = (name: string, site: string | null, more: Partial<AlarmRecipient> = {}): AlarmRecipient => ({
  ...{ person: name.toLowerCase(), personId: name, displayName: name, site },
  ...{ received: false, read: false, acknowledged: false, acknowledgedAt: null, reachable: null },
  ...more,
})
const people = [
  person('Dag', null),
  person('Ana', 'Quay', { acknowledged: true }),
  person('Bo', 'Quay'),
  person('Cai', 'Dock', { reachable: 'pager' }),
]
const listed = (filter: RecipientFilter, search = '') =>
  bySite(people, { filter, search }).map(
    ({ site, acknowledged, total, shown }) =>
      `${site} ${acknowledged}/${total}: ${shown.map((each) => each.displayName)}`,
  )

test('recipients are grouped by site, and filters leave the counts as they are', () => {
  expect(listed('all')).toEqual(['Dock 0/1: Cai', 'Quay 1/2: Bo,Ana', 'null 0/1: Dag'])
  expect(listed('unreachable')).toEqual(['Quay 1/2: Bo', 'null 0/1: Dag'])
  expect(listed('all', ' AN')).toEqual(['Quay 1/2: Ana'])
})
