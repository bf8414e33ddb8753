import type { Rule } from './policy-rule.ts'

export const ldapPolicy = {} as const satisfies Record<string, Rule>
