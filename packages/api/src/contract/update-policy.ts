/** The rows of the policy table for updates. Installers may update, because only the vendor can sign a bundle. */
import type { Rule } from './policy-rule.ts'

const view = {
  who: ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk'],
  result: 'shows',
} as const satisfies Rule
const change = { who: ['owner', 'operator', 'installer'], result: 'runs' } as const satisfies Rule

export const updatePolicy = {
  'updates.status': view,
  'updates.upload': change,
  'updates.check': change,
  'updates.install': change,
  'updates.stopRollout': change,
  'siteUpdates.list': view,
  'siteUpdates.upload': change,
  'siteUpdates.check': change,
  'siteUpdates.send': change,
  'siteUpdates.install': change,
  'siteUpdates.cancel': change,
} satisfies Record<string, Rule>
