/** The keys that maintenance can name. */
import { faultLimits } from '@holdfast/api/contract/fault-list'
import { foldKey } from '@holdfast/api/contract/key-case'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { firstReadable } from '../../../../state/conversation.ts'
import type { ChannelRecord } from '../../../../state/directory.ts'

/** The first line of a key names the fault on every device. An event's key is only its text. */
const sql = `SELECT substr(alarmKey, 1, instr(alarmKey || char(10), char(10)) - 1) AS name, max(seq) AS seq
  FROM (SELECT alarmKey, seq, fault FROM alarm WHERE channelNo = +? AND ifnull(textSeq, seq) >= ? AND +senderNo = ifnull(?, senderNo)
    AND +alarmKey IS NOT NULL ORDER BY seq DESC LIMIT ${faultLimits.searchedForKeys})
  WHERE fault ->> 'event' IS NULL AND fault ->> 'summary' IS NULL GROUP BY name ORDER BY seq DESC`

/**
 * The keys of the faults that a user may read, in their latest spelling and in alphabetical order.
 * @param senderNo null: of every sender
 */
export function faultNames(
  db: Database.Database,
  channels: readonly ChannelRecord[],
  { personNo, senderNo }: { personNo: number; senderNo: number | null },
): string[] {
  const names = new Map<string, string>()
  for (const channel of channels) {
    const rows = prepared(db, sql).all(channel.no, firstReadable(channel, personNo), senderNo)
    for (const { name } of rows as { name: string }[]) names.getOrInsert(foldKey(name), name)
    if (names.size >= faultLimits.keys) break
  }
  return [...names.values()]
    .slice(0, faultLimits.keys)
    .sort(new Intl.Collator('en', { numeric: true }).compare)
}
