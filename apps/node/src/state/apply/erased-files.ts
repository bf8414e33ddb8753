/** Removes the names of an erased person's files from the messages that carried them. */

import { fileNames } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import { erasedFileName } from '../erased.ts'
import { followOriginal } from './references.ts'

export interface MessageWithFiles extends Row<'message', 'key' | 'body'> {
  files: string
}

/** Renames the files with these ids, also in a text that only lists the message's files. */
export function scrubFileNames(
  applying: Applying,
  { key, body, files }: MessageWithFiles,
  ids: ReadonlySet<string>,
): void {
  const before = JSON.parse(files) as FileView[]
  if (!before.some(({ id }) => ids.has(id))) return
  const after = before.map((view) => (ids.has(view.id) ? { ...view, name: erasedFileName } : view))
  const text = body === fileNames(before) ? fileNames(after) : body
  const sql = 'UPDATE message SET body = ?, files = ? WHERE key = ? RETURNING data'
  const data = applying.get<Row<'message', 'data'>>(sql, text, JSON.stringify(after), key)?.data ?? null
  applying.changed('messages', `${key}-${key}`)
  followOriginal(applying, { key, body, data })
}

const withExpiredSql = `SELECT key, sender, body, files FROM message WHERE instr(files, '"expired":true') > 0`

/**
 * Files whose content is already deleted have no row that names their uploader: the first person who sent one counts as that.
 * @returns the removed names
 */
export function scrubExpiredFiles(applying: Applying, personNos: readonly number[]): string[] {
  // Finding the forwarded copies scans all messages, which most erasures can skip.
  const hasAny = (no: number) => applying.get(`${withExpiredSql} AND sender = ? LIMIT 1`, no) !== undefined
  const senders = new Set(personNos.filter(hasAny))
  if (senders.size === 0) return []
  const messages = applying.all<MessageWithFiles & { sender: number }>(`${withExpiredSql} ORDER BY at, key`)
  const seen = new Set<string>()
  const names = new Map<string, string>()
  for (const { sender, files } of messages) {
    for (const { id, name, expired } of JSON.parse(files) as FileView[]) {
      if (!expired || seen.has(id)) continue
      seen.add(id)
      // A file that still exists belongs to another person.
      if (senders.has(sender) && applying.get('SELECT 1 FROM file WHERE id = ?', id) === undefined)
        names.set(id, name)
    }
  }
  const ids = new Set(names.keys())
  for (const message of messages) scrubFileNames(applying, message, ids)
  return [...names.values()]
}
