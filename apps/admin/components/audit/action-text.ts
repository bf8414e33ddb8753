/** The audit log's actions in words, and what each means for the reader of the log. */
import { t } from '@lingui/core/macro'
import { accountActions } from './account-actions.ts'
import { dutyActions } from './duty-actions.ts'
import { identityActions } from './identity-actions.ts'
import { importActions } from './import-actions.ts'
import { ldapActions } from './ldap-actions.ts'
import { ldapSyncActions } from './ldap-sync-actions.ts'
import { oidcActions } from './oidc-actions.ts'
import { systemActions } from './system-actions.ts'

/** Areas of actions, for the filter: an action begins with its area and a dot. */
export const actionAreas: { prefix: string; title: string }[] = [
  { prefix: 'auth.', title: t`Sign-in` },
  { prefix: 'factor.', title: t`Second factors` },
  { prefix: 'person.', title: t`People` },
  { prefix: 'identity.', title: t`Account links` },
  { prefix: 'directory.', title: t`Directory` },
  { prefix: 'sso.', title: t`Single sign-on` },
  { prefix: 'import.', title: t`Imports` },
  { prefix: 'group.', title: t`Groups` },
  { prefix: 'channel.', title: t`Channels` },
  { prefix: 'message.', title: t`Message changes` },
  { prefix: 'alarm.', title: t`Alarms` },
  { prefix: 'duty.', title: t`Duty roles` },
  { prefix: 'file.', title: t`Files` },
  { prefix: 'device.', title: t`Devices` },
  { prefix: 'settings.', title: t`Settings` },
  { prefix: 'alert.', title: t`Alerts` },
  { prefix: 'time.', title: t`Time` },
  { prefix: 'audit.', title: t`Audit log` },
  { prefix: 'facility.', title: t`Set-up and CA` },
  { prefix: 'log.', title: t`Log seals` },
  { prefix: 'state.', title: t`Rollbacks` },
  { prefix: 'copy.', title: t`Node clones` },
  { prefix: 'update.', title: t`Updates` },
  { prefix: 'backup.', title: t`Backups` },
  { prefix: 'cluster.', title: t`Cluster nodes` },
  { prefix: 'edge.', title: t`Edge nodes` },
  { prefix: 'token.', title: t`Program tokens` },
  { prefix: 'ownership.', title: t`Ownership` },
  { prefix: 'grant.', title: t`Script approvals` },
  { prefix: 'access.', title: t`Access refused` },
]

const known = {
  ...accountActions,
  ...systemActions,
  ...dutyActions,
  ...importActions,
  ...oidcActions,
  ...ldapSyncActions,
  ...ldapActions,
  ...identityActions,
}

/** An action in words; one that this page does not know yet is spelt out: `edge.linkLost` → "Edge link lost". */
export function actionText(action: string): string {
  const words = known[action]
  if (words !== undefined) return words.title
  const text = action
    .replaceAll(/[._-]/g, ' ')
    .replaceAll(/([a-z])([A-Z])/g, (_, before: string, after: string) => `${before} ${after.toLowerCase()}`)
    .trim()
  return text.charAt(0).toUpperCase() + text.slice(1)
}

export const actionMeaning = (action: string): string | null => known[action]?.meaning ?? null

/** A shorter word would be part of most titles, so it must be a whole word. */
const minPartLength = 3

/** The actions whose titles contain `word`. The node has no translations, so a search sends them along. */
export function actionsTitled(word: string): string[] {
  const fold = (each: string) => each.toLowerCase().normalize()
  const wanted = word.length < minPartLength ? ` ${fold(word)} ` : fold(word)
  return Object.entries(known)
    .filter(([, { title }]) => ` ${fold(title)} `.includes(wanted))
    .map(([action]) => action)
}
