/** The rows of the policy table for the directory connection. */
import type { Rule } from './policy-rule.ts'

export const ldapPolicy = {
  'ldap.get': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'ldap.set': { who: ['owner'], result: 'appoints' },
  'ldap.remove': { who: ['owner'], result: 'rules' },
  'ldap.test': { who: ['owner'], result: 'runs' },
  'ldap.groups': { who: ['owner'], result: 'runs' },
} as const satisfies Record<string, Rule>
