import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { LastMessage } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { kindNumber } from '@holdfast/api/contract/operations'
import { previewNodeText, previewText } from '@holdfast/api/contract/preview-text'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { firstReadable } from '../../../state/conversation.ts'
import type { ChannelRecord } from '../../../state/directory.ts'
import { messageKey, seqOf } from '../../../state/keys.ts'
import { inChannelSql } from '../../../state/operations/thread-only-sql.ts'

/** Newest entries of a channel among which its last message is looked for. */
const scanEntries = 50

interface LastRow extends Row<'message', 'key' | 'at' | 'body'> {
  sender: string
  format: 'markdown' | null
  nodeText: string | null
}

const newestFirst = (channels: readonly ChannelRecord[]) => channels.toSorted((a, b) => b.lastAt - a.lastAt)

/** By channel ID: the time to sort a channel by if `LastMessages` finds no message. After a complete scan, it has only notices. */
export const activityTimes = (channels: readonly ChannelRecord[]): Map<string, number> =>
  new Map(
    newestFirst(channels).map(({ id, head, lastAt, createdAt }, rank) => [
      id,
      head === 0 || (rank < limits.previewChannels && head <= scanEntries) ? createdAt : lastAt,
    ]),
  )

/** Reads the last message of a user's channels, for clients that ask for it in `auth`. */
export class LastMessages {
  readonly #newest: Database.Statement

  constructor(db: Database.Database) {
    this.#newest = db.prepare(
      `SELECT m.key, p.id AS sender, m.at, substr(m.body, 1, ${limits.previewSourceCharacters}) AS body, m.data ->> 'format' AS format,
         m.data -> 'nodeText' AS nodeText
       FROM message m JOIN person p ON p.no = m.sender
       WHERE m.key BETWEEN ? AND ? AND m.kind = ${kindNumber('text')} AND ${inChannelSql} ORDER BY m.key DESC LIMIT 1`,
    )
  }

  /** By channel id, for the most recently active channels. */
  of(channels: readonly ChannelRecord[], personNo: number): Map<string, LastMessage> {
    const found = new Map<string, LastMessage>()
    const recent = newestFirst(channels).slice(0, limits.previewChannels)
    for (const channel of recent) {
      const { id, no, head } = channel
      const from = Math.max(firstReadable(channel, personNo), head - scanEntries + 1)
      if (from > head) continue
      const row = this.#newest.get(messageKey(no, from), messageKey(no, head)) as LastRow | undefined
      if (row)
        found.set(id, {
          seq: seqOf(row.key),
          from: row.sender,
          at: row.at,
          text: previewText(
            messagePlainText({ body: row.body, data: row.format ? { format: row.format } : undefined }),
          ),
          ...(row.format === null && row.nodeText !== null && previewNodeText(JSON.parse(row.nodeText))),
        })
    }
    return found
  }
}
