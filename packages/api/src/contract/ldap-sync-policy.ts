import type { Rule } from './policy-rule.ts'

export const ldapSyncPolicy = {
  'ldapSync.status': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'ldapSync.preview': { who: ['owner'], result: 'runs' },
  'ldapSync.run': {
    who: ['owner'],
    result: { usually: 'runs', may: 'rules', when: (input) => input.confirm !== undefined },
  },
} as const satisfies Record<string, Rule>
