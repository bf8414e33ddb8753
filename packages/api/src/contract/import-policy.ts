import type { Rule } from './policy-rule.ts'

export const importPolicy = {} as const satisfies Record<string, Rule>
