/**
 * Reads what the pages of earlier releases left in the browser. Unsent drafts, messages and attachments are the user's data, so
 * they are converted to today's form. Caches are ignored, and the node refills them.
 */
import { transact } from './databases.ts'
import { browserItems, readJson, tabItems } from './items.ts'

/** Up to 0.5.0, every tab of the chat had a name, and its own unsent data. */
export const formerTabName = 'holdfast-uploads'

/** Whether `live/outbox/upgrade.ts` has anything to convert. */
export async function hasFormerOutbox(person: string): Promise<boolean> {
  const keys = await transact('messages', 'readonly', (rows) => rows.getAllKeys()).catch(() => [])
  const isFormer = ([owner, kind = '']: string[]) =>
    owner === person && ['send', 'draft', 'answer'].includes(kind)
  return tabItems.read(formerTabName) !== null || (keys as string[][]).some(isFormer)
}

/** Up to 0.4.0, only the stored session said whose data the browser holds. */
export const unrecordedOwner = (): string | undefined =>
  readJson<{ person?: string }>(browserItems, 'holdfast-stored-session')?.person

/** Up to 0.4.0, the cached history had no `people`. */
export const isCurrentHistory = (history: object): boolean => 'people' in history

/** Up to 0.4.0, a cached alarm had neither `state` nor `actions`. */
export const isCurrentAlarm = (alarm: object): boolean => 'actions' in alarm
