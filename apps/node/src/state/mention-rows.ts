/** Finds a user's mentions. A message stores whom it addresses once, so they are found when they are read. */

import { addsMention, type MentionedUser, mentionsUser } from '@holdfast/api/contract/mentions'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { messageKey, seqOf } from './keys.ts'

export interface MentionRange {
  channelNo: number
  /** Only messages after this sequence. */
  after: number
  /** Only messages up to this sequence. */
  upTo?: number
  /** The number of messages with a mention of anybody that are examined. */
  scan: number
}

interface MentionRow extends Row<'message', 'key' | 'at'> {
  from: string
  data: string
}

/** The key of an edit, by the key of its message and its own client ID. */
export const editKeySql =
  'SELECT e.key FROM message m CROSS JOIN message e ON e.sender = m.sender WHERE m.key = ? AND e.clientId = ?'

/** The sequence of the edit that added a user's mention to a message; undefined: the message had it from the start. */
export function addingEdit(
  data: MessageData,
  user: MentionedUser,
  keyOfEdit: (clientId: string) => number | undefined,
): number | undefined {
  const keys = Object.values(data.mentions?.added ?? {})
    .filter((id) => addsMention({ id, from: '', kind: 'edit', data }, user))
    .flatMap((id) => keyOfEdit(id) ?? [])
  return keys.length === 0 ? undefined : seqOf(Math.max(...keys))
}

export class MentionRows {
  readonly #newest: Database.Statement<number[], MentionRow>

  constructor(db: Database.Database) {
    this.#newest = db.prepare(
      `SELECT m.key, m.at, p.id AS "from", m.data FROM message m INDEXED BY message_mention CROSS JOIN person p ON p.no = m.sender
       WHERE instr(m.data, '"mentions":') > 0 AND m.kind = 0 AND m.key > ? AND m.key < ? ORDER BY m.key DESC LIMIT +?`,
    )
  }

  /** The messages of one channel that mention the user, newest first. */
  find(
    user: MentionedUser,
    { channelNo, after, upTo, scan }: MentionRange,
    limit: number,
  ): { found: { key: number; at: number; data: MessageData }[]; scanned: number } {
    const found = []
    let scanned = 0
    const range = [
      messageKey(channelNo, after),
      upTo === undefined ? messageKey(channelNo + 1, 0) : messageKey(channelNo, upTo + 1),
    ]
    for (const { key, at, from, data: text } of this.#newest.iterate(...range, scan)) {
      scanned += 1
      const data: MessageData = JSON.parse(text)
      if (mentionsUser({ from, kind: 'text', data }, user)) found.push({ key, at, data })
      if (found.length === limit) break
    }
    return { found, scanned }
  }
}
