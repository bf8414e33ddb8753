import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const importActions: Record<string, ActionWords> = {
  'import.started': {
    title: t`Import started`,
    meaning: t`An owner started or resumed the import of another chat server’s export.`,
  },
  'import.person-matched': {
    title: t`Imported user matched`,
    meaning: t`The messages and memberships of a user in the export were given to this existing person.`,
  },
  'import.finished': {
    title: t`Import finished`,
    meaning: t`The details show how many people, channels, messages and files were added.`,
  },
  'import.failed': {
    title: t`Import failed`,
    meaning: t`The import stopped because of an error. Content that was already imported stays.`,
  },
  'import.cancelled': {
    title: t`Import cancelled`,
    meaning: t`An owner stopped the import. Content that was already imported stays.`,
  },
}
