/** An orphan is an escalation whose alarm the core does not have, because it refused that alarm when a site forwarded it. */
import { certainTime } from '../agreed-time.ts'
import type { RowReader } from '../authors.ts'
import type { Directory } from '../directory.ts'
import { retentionDaysOf } from '../facility-settings.ts'

const dayMs = 86_400_000
const orphansPerCommand = 100

/** The keys of the orphans that are older than the retention period of their alarm's channel, as many as 1 command deletes. */
export function expiredOrphans(directory: Directory, rows: RowReader): number[] {
  const certain = certainTime(directory)
  if (certain === null) return []
  return rows
    .all<{ key: number; at: number; source: string }>(
      `SELECT m.key, c.at, m.data ->> '$.escalates.channel' AS source
       FROM alarm c CROSS JOIN message m ON m.key = c.channelNo * 4294967296 + c.seq
       WHERE c.escalates > '' AND NOT EXISTS (SELECT 1 FROM alarm a WHERE a.id = c.escalates) AND m.body <> ''
       ORDER BY +m.key`,
    )
    .filter(({ at, source }) => {
      const channel = directory.channels.get(source)
      return channel !== undefined && at < certain - (retentionDaysOf(directory, channel) ?? Infinity) * dayMs
    })
    .slice(0, orphansPerCommand)
    .map(({ key }) => key)
}
