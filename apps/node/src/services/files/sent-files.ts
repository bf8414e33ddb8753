import type { Caller } from '@holdfast/api/contract/calls'
import type { FilesQuery, FileView, SentFile } from '@holdfast/api/contract/files'
import type Database from 'better-sqlite3'
import type { StateView } from '../../data/state-view.ts'
import { admit, firstReadable } from '../../state/conversation.ts'
import { messageKey, seqOf } from '../../state/keys.ts'
import { demandDevice } from '../identity/auth/device-policy.ts'

/**
 * The files of messages whose keys lie between the two, the newest message first.
 * @param limit messages at most
 */
export function sentFiles(
  db: Database.Database,
  { from, to, limit }: { from: number; to: number; limit: number },
): { files: SentFile[]; more: boolean } {
  const rows = db
    .prepare(
      `SELECT m.key, m.at, m.files, p.id AS "from" FROM message m JOIN person p ON p.no = m.sender
        WHERE m.key IN (SELECT DISTINCT key FROM file_use WHERE key > ? AND key < ? ORDER BY key DESC LIMIT ?)
        ORDER BY m.key DESC`,
    )
    .all(from, to, limit + 1) as { key: number; at: number; files: string; from: string }[]
  const files = rows
    .slice(0, limit)
    .flatMap(({ key, at, files: text, from: sender }): SentFile[] =>
      (JSON.parse(text) as FileView[]).map((file) => ({ ...file, seq: seqOf(key), from: sender, at })),
    )
  return { files, more: rows.length > limit }
}

/** The files of a channel that the caller may read. */
export function listFiles(
  { db, directory }: Pick<StateView, 'db' | 'directory'>,
  { channel: channelId, before, limit }: FilesQuery,
  caller: Caller,
): { files: SentFile[]; more: boolean } {
  demandDevice(directory, caller)
  const { channel, person } = admit(
    'read',
    directory.channels.get(channelId),
    directory.people.get(caller.personId),
  )
  const from = messageKey(channel.no, firstReadable(channel, person.no) - 1)
  const to = before === undefined ? messageKey(channel.no + 1, 0) : messageKey(channel.no, before)
  return sentFiles(db, { from, to, limit })
}
