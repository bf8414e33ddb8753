import type { Rule } from './policy-rule.ts'

export const identityPolicy = {} as const satisfies Record<string, Rule>
