/** Descriptions of the audit events of the directory sync. */
import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const ldapSyncActions: Record<string, ActionWords> = {
  'directory.synced': {
    title: t`Directory synced`,
    meaning: t`Accounts were compared with the directory. The details count the changes.`,
  },
  'directory.sync-held': {
    title: t`Directory sync held`,
    meaning: t`The sync would suspend too many accounts or empty a group, so it changed nothing and asked for confirmation.`,
  },
  'directory.sync-failed': {
    title: t`Directory sync failed`,
    meaning: t`The sync did not finish. The details give the reason.`,
  },
}
