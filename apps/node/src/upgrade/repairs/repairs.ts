/** The conversions that add entries or audit events, and must therefore pass through the log (../DESIGN.md). */
import type { Handling } from '../../state/applying.ts'
import type { History } from '../../state/membership-origins.ts'
import { resumeBuiltIns, suspendedBuiltIns } from './built-in-programs.ts'
import { scrubErased, unscrubbedPeople } from './erased-people.ts'
import { needsMembershipReview, reviewMemberships } from './memberships.ts'

interface Repair extends Handling<Record<string, never>> {
  isDue: (history: History) => boolean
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
} satisfies Record<string, Repair>

export type RepairName = keyof typeof repairs
