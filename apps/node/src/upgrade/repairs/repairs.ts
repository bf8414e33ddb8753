/** The conversions that add entries or audit events, and must therefore pass through the log (../DESIGN.md). */

import type { Feature } from '@holdfast/api/contract/features'
import type { Handling } from '../../state/applying.ts'
import type { History } from '../../state/membership-origins.ts'
import { resumeBuiltIns, suspendedBuiltIns } from './built-in-programs.ts'
import { scrubErased, unscrubbedPeople } from './erased-people.ts'
import { needsMembershipReview, reviewMemberships } from './memberships.ts'
import { recordOwners, unrecordedOwners } from './owners.ts'

export interface Repair extends Handling<Record<string, never>> {
  isDue: (history: History) => boolean
  /** It waits until every core node supports this feature. */
  feature?: Feature
}

/** By command name. */
export const repairs = {
  'person.resumeBuiltIn': {
    apply: resumeBuiltIns,
    by: 'node',
    isDue: ({ directory }) => suspendedBuiltIns(directory).length > 0,
  },
  'person.scrubErased': {
    apply: scrubErased,
    by: 'node',
    isDue: ({ directory }) => unscrubbedPeople(directory).length > 0,
  },
  'channel.reviewMemberships': { apply: reviewMemberships, by: 'node', isDue: needsMembershipReview },
  'ownership.record': {
    apply: recordOwners,
    by: 'node',
    feature: 'ownership',
    isDue: (history) => unrecordedOwners(history).length > 0,
  },
} satisfies Record<string, Repair>

export type RepairName = keyof typeof repairs
