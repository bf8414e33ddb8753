import type { Rule } from './policy-rule.ts'

export const oidcPolicy = {
  'oidc.get': { who: ['owner', 'security', 'auditor'], result: 'shows' },
  'oidc.set': { who: ['owner'], result: 'rules' },
  'oidc.remove': { who: ['owner'], result: 'rules' },
  'oidc.test': { who: ['owner'], result: 'runs' },
  'oidc.offer': { who: 'public', result: 'shows' },
  'oidc.begin': { who: 'public', result: 'enters' },
  'oidc.beginLink': { who: 'session', result: 'signsin' },
  'oidc.finish': { who: 'public', result: 'enters' },
  'oidc.login': { who: 'public', result: 'enters' },
  'oidc.prove': { who: 'session', result: 'enters' },
} as const satisfies Record<string, Rule>
