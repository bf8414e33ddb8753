import type { Rule } from './policy-rule.ts'

export const oidcPolicy = {} as const satisfies Record<string, Rule>
