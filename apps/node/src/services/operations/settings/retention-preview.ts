/** Counts the messages that a retention period would delete from direct conversations. */
import { setImmediate } from 'node:timers/promises'
import type { RetentionPreview } from '@holdfast/api/contract/settings'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { keptFrom } from '../../../state/agreed-time.ts'
import { timeAtSql } from '../../../state/apply/messages.ts'
import type { Directory } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'

/** Entries that are read in 1 turn of the event loop. */
const stepEntries = 2000
const countSql =
  "SELECT count(*) AS count FROM message WHERE key >= ? AND key < ? AND kind = 0 AND body <> ''"

export async function previewDirectRetention(
  { directory, db }: { directory: Directory; db: Database.Database },
  retentionDays: number | null,
  now: number,
): Promise<RetentionPreview> {
  const timeAt = (key: number) => (prepared(db, timeAtSql).get(key) as { at: number } | undefined)?.at
  const preview = { messages: 0, conversations: 0 }
  for (const channel of [...directory.channels.values()].filter(({ kind }) => kind === 'direct')) {
    const kept = keptFrom({ ...channel, retentionDays }, now, timeAt)
    const before = preview.messages
    for (let from = channel.floor; from < kept; from += stepEntries) {
      const range = [from, Math.min(from + stepEntries, kept)].map((seq) => messageKey(channel.no, seq))
      preview.messages += (prepared(db, countSql).get(...range) as { count: number }).count
      await setImmediate()
    }
    if (preview.messages > before) preview.conversations += 1
  }
  return preview
}
