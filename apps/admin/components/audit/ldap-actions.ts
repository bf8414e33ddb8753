import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const ldapActions: Record<string, ActionWords> = {
  'directory.configured': {
    title: t`Directory configured`,
    meaning: t`The directory connection or its group mappings were saved.`,
  },
  'directory.removed': {
    title: t`Directory disconnected`,
    meaning: t`Directory accounts can no longer sign in with their directory password.`,
  },
}
