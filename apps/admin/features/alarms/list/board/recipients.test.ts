import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'
import { expect, test } from 'vitest'
import { byStatus, type Selection, siteCounts } from './recipients.ts'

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
  person('Eli', 'Quay', { acknowledged: true, needsHelp: true, hasLeft: true }),
  person('Fay', 'Quay', { hasLeft: true }),
  person('Gus', 'Quay', { acknowledged: true, viaEscalation: true }),
]
const listed = (selection: Partial<Selection>) =>
  byStatus(people, { filter: 'all', search: '', ...selection }).map(
    (group) => `${group.status}: ${group.people.map((each) => each.displayName)}`,
  )

test('people who need help come first, then the missing ones by site', () => {
  expect(listed({})).toEqual([
    'help: Eli',
    'missing: Cai,Bo,Dag',
    'answered: Ana',
    'escalation: Gus',
    'left: Fay',
  ])
  expect(listed({ filter: 'unreachable' })).toEqual(['missing: Bo,Dag'])
  expect(listed({ site: null })).toEqual(['missing: Dag'])
  expect(listed({ search: ' AN' })).toEqual(['answered: Ana'])
})

test('a site counts neither people who have left unanswered nor takers of an escalation', () => {
  expect(siteCounts(people)).toContainEqual({ site: 'Quay', answered: 2, total: 3 })
})
