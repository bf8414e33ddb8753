import type { Rule } from './policy-rule.ts'

export const ldapSyncPolicy = {
  'ldapSync.status': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'ldapSync.preview': { who: ['owner'], result: 'runs' },
  'ldapSync.run': {
    who: ['owner'],
    result: { usually: 'runs', may: 'rules', when: (input) => input.confirm !== undefined },
  },
  'ldapSync.reconnections': { who: ['owner'], result: 'runs' },
  // Like a link: the directory user can then read the account's history.
  'ldapSync.reconnect': { who: ['owner'], result: 'appoints' },
} as const satisfies Record<string, Rule>
