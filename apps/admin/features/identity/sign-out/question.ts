import { t } from '@lingui/core/macro'
import type { OutboxContents } from '../../../live/offline/stored-outbox.ts'

/** The reasons to ask before a sign-out, and the sign-out itself. */
export interface Question {
  unsent: number
  hasDrafts: boolean
  isOnDuty: boolean
  run: () => Promise<void>
}

export const isNeeded = ({ unsent, hasDrafts, isOnDuty }: Question): boolean =>
  unsent > 0 || hasDrafts || isOnDuty

export const titleOf = ({ isOnDuty }: Question): string =>
  isOnDuty ? t`Sign out while you are on duty?` : t`Sign out and delete unsent messages?`

/** The keys of the stored drafts that have text. */
export const draftKeysOf = ({ drafts }: OutboxContents): string[] =>
  drafts.filter(({ text }) => text.trim() !== '').map(({ key }) => key)
