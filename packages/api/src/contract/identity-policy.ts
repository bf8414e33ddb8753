import type { Rule } from './policy-rule.ts'

export const identityPolicy = {
  'identities.list': { who: ['owner', 'security', 'auditor', 'helpdesk'], result: 'shows' },
  // Only owners: the holder of the linked identity can read the account's history.
  'identities.link': {
    who: ['owner'],
    result: { usually: 'shows', may: 'appoints', when: ({ dryRun }) => dryRun !== true },
  },
  'identities.unlink': { who: ['owner'], result: 'appoints' },
} as const satisfies Record<string, Rule>
