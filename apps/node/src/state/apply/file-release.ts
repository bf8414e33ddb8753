/** A file goes in the transaction that takes it out of its last message. */

import type { FileView } from '@holdfast/api/contract/files'
import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'

export const withPreview = ({ id, preview }: { id: string; preview?: string | null }): string[] =>
  preview == null ? [id] : [id, preview]

/** The messages from one key up to, not with, another are gone, and files that no other message carries with them. */
export function releaseFiles(applying: Applying, from: number, to: number): void {
  const released = applying.all<{ fileId: string }>(
    'DELETE FROM file_use WHERE key >= ? AND key < ? RETURNING fileId',
    from,
    to,
  )
  if (released.length > 0) applying.changed('file_use', String(from))
  forgetUnused(
    applying,
    released.map(({ fileId }) => fileId),
  )
}

/** A message carries nothing but what it still shows. */
export function releaseUnshown(applying: Applying, key: number, views: readonly FileView[]): void {
  const shown = JSON.stringify(views.filter(({ expired }) => !expired).flatMap(withPreview))
  applying.run(
    'DELETE FROM file_use WHERE key = ? AND fileId NOT IN (SELECT value FROM json_each(?))',
    key,
    shown,
  )
}

export function forgetUnused(applying: Applying, ids: readonly string[]): string[] {
  const gone = [...new Set(ids)].filter((id) => {
    const [file] = applying.all<Row<'file', 'personNo' | 'size'>>(
      'DELETE FROM file WHERE id = ? AND NOT EXISTS (SELECT 1 FROM file_use WHERE fileId = file.id) RETURNING personNo, size',
      id,
    )
    if (file !== undefined) addToSum(applying, file.personNo, { files: -1, bytes: -file.size })
    return file !== undefined
  })
  if (gone.length > 0) applying.effects.push({ e: 'files', added: [], removed: gone })
  return gone
}

export const addToSum = (applying: Applying, personNo: number, more: { files: number; bytes: number }) =>
  applying.run(
    `INSERT INTO file_sum (personNo, files, bytes) VALUES (?, ?, ?)
      ON CONFLICT (personNo) DO UPDATE SET files = files + excluded.files, bytes = bytes + excluded.bytes`,
    personNo,
    more.files,
    more.bytes,
  )
