/** Reads the entries of a conversation since an alarm began, with their thread replies. */
import { clientLimits } from '@holdfast/api/contract/client-limits'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Answer } from '../../../../live/messages/message-loader.ts'

/** The pages of history that are read, from the newest backwards. */
export const pagesMax = 25

type ReadPage = (range: { before?: number; limit: number }) => Promise<Answer & { more: boolean }>

/** `isTruncated`: earlier messages exceed `pagesMax`. */
export async function readRecent(
  read: ReadPage,
  isRecent: (entry: Entry) => boolean,
): Promise<Answer & { isTruncated: boolean }> {
  let entries: readonly Entry[] = []
  let head = Number.POSITIVE_INFINITY
  let hasEarlier = true
  for (let pages = 0; hasEarlier && pages < pagesMax; pages++) {
    const [oldest] = entries
    const page = await read({ limit: clientLimits.pageEntries, ...(oldest && { before: oldest.seq }) })
    entries = [...page.entries, ...entries]
    head = Math.min(head, page.head)
    hasEarlier = page.more && page.entries[0] !== undefined && isRecent(page.entries[0])
  }
  return { entries: entries.filter(isRecent), head, isTruncated: hasEarlier }
}
