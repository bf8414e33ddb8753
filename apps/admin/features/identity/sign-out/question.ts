import { t } from '@lingui/core/macro'
import { hasContent } from '../../../live/outbox/draft.ts'
import { openOutbox } from '../../../live/outbox/open-outbox.ts'
import { isAtRisk } from '../../../live/outbox/operation.ts'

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

/** What a sign-out would delete in any tab. A draft counts only in a conversation that the user can still open. */
export async function readUnsent(
  person: string,
  mayOpen: (channel: string) => boolean = () => true,
): Promise<Pick<Question, 'unsent' | 'hasDrafts'>> {
  const outbox = openOutbox(person)
  await outbox.loaded
  const { operations, drafts } = outbox.state
  return {
    unsent: operations.filter(isAtRisk).length,
    hasDrafts: Object.entries(drafts).some(
      ([place, each]) => hasContent(each) && mayOpen(place.split(' ')[0] ?? ''),
    ),
  }
}
