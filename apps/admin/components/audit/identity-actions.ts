/** Descriptions of the audit events about links between accounts and identity providers. */
import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const identityActions: Record<string, ActionWords> = {
  'identity.linked': {
    title: t`Account linked`,
    meaning: t`The account now signs in through the identity provider in the details. Its local password was removed.`,
  },
  'identity.bound': {
    title: t`Account link completed`,
    meaning: t`The first single sign-on with the expected login name tied the account to that user.`,
  },
  'identity.reconnected': {
    title: t`Account reconnected`,
    meaning: t`An owner confirmed that the directory has the same user under a new ID. The account kept its sessions and devices.`,
  },
  'identity.renamed': {
    title: t`Login name changed`,
    meaning: t`The user was renamed at the identity provider and keeps the same account.`,
  },
  'identity.unlinked': {
    title: t`Account unlinked`,
    meaning: t`The account no longer signs in through the identity provider in the details. All of its sessions were ended.`,
  },
}
