import type { Rule } from './policy-rule.ts'

export const ldapSyncPolicy = {} as const satisfies Record<string, Rule>
