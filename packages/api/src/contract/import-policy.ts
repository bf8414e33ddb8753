import type { Rule } from './policy-rule.ts'

export const importPolicy = {
  'imports.create': { who: ['owner'], result: 'runs' },
  'imports.upload': { who: ['owner'], result: 'runs' },
  // An import creates accounts, writes in other people's names and cannot be undone.
  'imports.start': {
    who: ['owner'],
    result: { usually: 'runs', may: 'appoints', when: (input) => input.dryRun !== true },
  },
  'imports.status': { who: ['owner'], result: 'shows' },
  'imports.list': { who: ['owner'], result: 'shows' },
  'imports.report': { who: ['owner'], result: 'shows' },
  'imports.cancel': { who: ['owner'], result: 'runs' },
} as const satisfies Record<string, Rule>
