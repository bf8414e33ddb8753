/**
 * Files that messages carry. A file is known from the moment it lies whole on a disk, stays as long as a message carries it, and goes
 * in the transaction that takes the last one away; its bytes are removed after the commit, on every node.
 */

import { fileNames } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import { msg } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import {
  admit,
  admitChange,
  admitRewrite,
  firstReadable,
  isMember,
  type Participant,
} from '../conversation.ts'
import type { Directory, PersonRecord } from '../directory.ts'
import { facilitySettings } from '../facility-settings.ts'
import { admitFile, channelFault, filesKeptFrom, type Sum } from '../file-rules.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import { type TargetRow, targetSql } from '../operations/target.ts'
import { keptDataSql } from '../operations/thread-only-sql.ts'
import { cancelAlarmOf } from './alarms.ts'
import { append } from './entries.ts'
import { type MessageWithFiles, scrubFileNames } from './erased-files.ts'
import { addToSum, forgetUnused, releaseFiles, releaseUnshown, withPreview } from './file-release.ts'
import { followOriginal } from './references.ts'
import { hasExactThreads, unmarkReply } from './unread-threads.ts'

/** Messages that lose their files by one command, so that no batch stops the writer for long. */
const expiredMessages = 500

/** A file that no message carries goes after so long, ms. */
export const unusedMs = 24 * 3600_000

type FileRow = Row<'file', 'id' | 'size' | 'name' | 'type' | 'preview' | 'personNo' | 'held'>

const sumIn =
  (applying: Applying): Sum =>
  (sql, ...args) =>
    Object.values(applying.get<Record<string, number>>(sql, ...args) ?? {})[0] ?? 0

const fileSql = 'SELECT id, size, name, type, preview, personNo, held FROM file WHERE id = ?'
/** Keys of the messages that carry a file, or what it is the preview of. */
export const usesSql = 'SELECT key FROM file_use WHERE fileId = ?'

/**
 * Who may send a file again and read it: who may read a message that carries it, and who uploaded it, until it is in one.
 * @param uses keys of those messages
 */
export function isReadable(
  { channelsByNo }: Pick<Directory, 'channelsByNo'>,
  { no }: Pick<PersonRecord, 'no'>,
  { personNo: uploader, uses }: { personNo: number; uses: readonly number[] },
): boolean {
  const reads = (key: number) => {
    const channel = channelsByNo.get(channelNoOf(key))
    return channel !== undefined && isMember(channel, no) && seqOf(key) >= firstReadable(channel, no)
  }
  return uses.length === 0 ? uploader === no : uses.some(reads)
}

/** Puts the files into the message that the channel gets next. @returns what its row and frame say of them */
export function useFiles(
  applying: Applying,
  ids: readonly string[],
  { channel, person }: Participant,
): string {
  let newBytes = 0
  const take = (id: string): FileRow | null => {
    const file = applying.get<FileRow>(fileSql, id)
    const uses = applying.all<{ key: number }>(usesSql, id).map(({ key }) => key)
    if (file === undefined || !isReadable(applying.directory, person, { personNo: file.personNo, uses }))
      return null
    if (!uses.some((key) => channelNoOf(key) === channel.no)) newBytes += file.size
    return file
  }
  const views = [...new Set(ids)].map((id): FileView => {
    const { size, name, type, preview, held } =
      take(id) ?? refuse('not-found', msg`An attached file is no longer available; upload it again.`)
    return {
      id,
      name,
      size,
      type,
      ...(preview !== null && take(preview) !== null && { preview }),
      ...(held !== null && { held: true }),
    }
  })
  const range = [messageKey(channel.no, 0), messageKey(channel.no + 1, 0)] as const
  const fault = channelFault(facilitySettings(applying.directory), newBytes, range, sumIn(applying))
  if (fault !== null) refuse('too-many', fault)
  const key = messageKey(channel.no, channel.head + 1)
  for (const id of views.flatMap(withPreview))
    applying.run('INSERT OR IGNORE INTO file_use (key, fileId) VALUES (?, ?)', key, id)
  applying.changed('file_use', String(key))
  return JSON.stringify(views)
}

/** Uploads that no message carried yet were left out of the backup. */
export function forgetUnsent(applying: Applying): void {
  const files = applying.all<{ id: string }>(
    'SELECT id FROM file WHERE id NOT IN (SELECT fileId FROM file_use)',
  )
  forgetUnused(
    applying,
    files.map(({ id }) => id),
  )
}

/** The first key that arrives is everybody's. */
const addKey: Handler<{ secret: string; recipient: string }> = (applying, { secret, recipient }, actor) => {
  if (applying.get('SELECT no FROM file_key') !== undefined) return
  applying.run(
    'INSERT INTO file_key (secret, recipient, at) VALUES (?, ?, ?)',
    secret,
    recipient,
    applying.at,
  )
  applying.audit(actor, { action: 'file.key-made', target: 'files', detail: { recipient } })
}

/** The former ones stay: they open what comes from a backup. */
const renewKey: Handler<{ secret: string; recipient: string }> = (applying, { secret, recipient }, actor) => {
  applying.run(
    'INSERT INTO file_key (secret, recipient, at) VALUES (?, ?, ?) ON CONFLICT (recipient) DO NOTHING',
    secret,
    recipient,
    applying.at,
  )
  applying.effects.push({ e: 'files', added: [], removed: [] })
  applying.audit(actor, { action: 'file.key-renewed', target: 'files', detail: { recipient } })
}

/** Replaces a key that was stored unencrypted. */
const sealKey: Handler<{ secret: string; recipient: string }> = (applying, { secret, recipient }) => {
  applying.run('UPDATE file_key SET secret = ? WHERE recipient = ?', secret, recipient)
}

/** The files of a node open with the newest keys only. */
const rewrapped: Handler<{ node: string; files: number }> = (applying, { node, files }, actor) =>
  applying.audit(actor, { action: 'file.rewrapped', target: 'files', detail: { node, files } })

interface NewFile {
  id: string
  size: number
  digest: string
  name: string
  type: string
  preview?: string
  /** Why nobody can open it. */
  held?: string | undefined
}

/** Only such a file can be a preview, which is read and deleted with the file that names it. */
const isUnsentOf = (applying: Applying, { no }: PersonRecord, id: string): boolean =>
  applying.get<FileRow>(fileSql, id)?.personNo === no && applying.get(usesSql, id) === undefined

const add: Handler<NewFile> = (applying, { preview, ...file }, actor) => {
  const person = applying.directory.people.get(actor.id)
  if (person?.status !== 'active') return refuse('session-ended', msg`This account is suspended.`)
  const own = { ...file, personNo: person.no }
  // Several uploads may have begun while there was room for one.
  if (applying.get(fileSql, file.id) === undefined)
    admitFile(facilitySettings(applying.directory), own, sumIn(applying))
  const hasPreview = preview !== undefined && isUnsentOf(applying, person, preview)
  insertFile(applying, hasPreview ? { ...own, preview } : own, actor)
}

/** @returns false if the id is already in use */
export function insertFile(
  applying: Applying,
  { id, size, digest, name, type, preview, personNo, held }: NewFile & { personNo: number },
  actor: Actor,
): boolean {
  const { changes } = applying.run(
    'INSERT INTO file (id, size, digest, name, type, preview, personNo, at, held) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (id) DO NOTHING',
    id,
    size,
    Buffer.from(digest, 'hex'),
    name,
    type,
    preview ?? null,
    personNo,
    applying.at,
    held ?? null,
  )
  if (changes === 0) return false
  addToSum(applying, personNo, { files: 1, bytes: size })
  applying.effects.push({ e: 'files', added: [id], removed: [] })
  if (held !== undefined)
    applying.audit(actor, { action: 'file.held', target: id, detail: { name, bytes: size, found: held } })
  return true
}

/** Somebody has decided about a file that is held back: people can open it, or its content goes and its messages stay. */
const decide: Handler<{ id: string; isReleased: boolean }> = (applying, { id, isReleased }, actor) => {
  const file = applying.get<FileRow>(fileSql, id)
  if (file === undefined || file.held === null)
    return refuse('not-found', msg`This file is no longer quarantined.`)
  for (const { key } of applying.all<{ key: number }>(usesSql, id)) {
    const files =
      applying.get<{ files: string }>('SELECT files FROM message WHERE key = ?', key)?.files ?? '[]'
    const views = (JSON.parse(files) as FileView[]).map((view): FileView => {
      const { held: _, ...released } = view
      if (view.id === id) return isReleased ? released : expiredView(view)
      return isReleased ? view : withoutPreview(view, id)
    })
    applying.run('UPDATE message SET files = ? WHERE key = ?', JSON.stringify(views), key)
    applying.changed('messages', `${key}-${key}`)
    releaseUnshown(applying, key, views)
  }
  if (isReleased) applying.run('UPDATE file SET held = NULL WHERE id = ?', id)
  else drop(applying, file)
  applying.audit(actor, {
    action: isReleased ? 'file.released' : 'file.deleted',
    target: id,
    detail: { name: file.name, bytes: file.size, found: file.held },
  })
}

/** What is left of a file when its content is gone and its message stays. */
const expiredView = ({ id, name, size, type }: FileView): FileView => ({
  id,
  name,
  size,
  type,
  expired: true,
})

/** As it is shown when a small picture is gone, which may be that of this file. */
function withoutPreview(view: FileView, id: string): FileView {
  const { preview, ...rest } = view
  return preview === id ? rest : view
}

/**
 * The files of an erased person are gone, also where others sent them on. Their messages stay, and say that there was something: an edit of
 * each would be as many entries again.
 * @returns the names that the files had
 */
export function eraseFilesOf(applying: Applying, personNo: number): string[] {
  const ofPerson = 'SELECT id FROM file WHERE personNo = ?'
  const ids = applying.all<{ id: string }>(ofPerson, personNo).map(({ id }) => id)
  const names = applying.all<{ name: string }>(
    'SELECT DISTINCT name FROM file WHERE personNo = ? ORDER BY name',
    personNo,
  )
  const gone = new Set(ids)
  for (const { key, body, files } of applying.all<MessageWithFiles>(
    `SELECT key, body, files FROM message WHERE key IN (SELECT key FROM file_use WHERE fileId IN (${ofPerson}))`,
    personNo,
  )) {
    const views = (JSON.parse(files) as FileView[]).map((view) =>
      gone.has(view.id) ? expiredView(view) : view,
    )
    applying.run('UPDATE message SET files = ? WHERE key = ?', JSON.stringify(views), key)
    applying.changed('messages', `${key}-${key}`)
    scrubFileNames(applying, { key, body, files: JSON.stringify(views) }, gone)
  }
  applying.run(`DELETE FROM file_use WHERE fileId IN (${ofPerson})`, personNo)
  forgetUnused(applying, ids)
  return names.map(({ name }) => name)
}

/** A file that no message shows any more goes, and its preview unless one shows that. It may itself be the preview of another one. */
function drop(applying: Applying, file: FileRow): void {
  applying.run('DELETE FROM file_use WHERE fileId = ?', file.id)
  applying.run('UPDATE file SET preview = NULL WHERE preview = ?', file.id)
  forgetUnused(applying, withPreview(file))
}

/** Uploads that were never sent. */
const forget: Handler<{ ids: string[] }> = (applying, { ids }) =>
  forgetUnused(
    applying,
    ids.filter(
      (id) =>
        applying.get('SELECT id FROM file WHERE id = ? AND at <= ?', id, applying.at - unusedMs) !==
        undefined,
    ),
  ).length

/** Each message that loses the file gets an edit, so that every client shows it as it is now. */
const remove: Handler<{ id: string; entry: string }> = (applying, { id, entry }, actor) => {
  const person = applying.directory.people.get(actor.id) ?? refuse('not-found', msg`There is no such person.`)
  const file = applying.get<FileRow>(fileSql, id) ?? refuse('not-found', msg`There is no such file.`)
  const carriers = applying.all<MessageWithFiles & { sender: number; isForward: number }>(
    `SELECT key, sender, body, files, data -> 'forwarded' IS NOT NULL AS isForward FROM message
     WHERE key IN (SELECT key FROM file_use WHERE fileId = ?) ORDER BY key`,
    id,
  )
  // A forward follows its original, so its channel needs no permission.
  const originals = carriers.filter(({ isForward }) => !isForward)
  const uses = originals.length > 0 ? originals : carriers
  if (uses.length === 0 && file.personNo !== person.no) refuse('not-found', msg`There is no such file.`)
  for (const { key, sender } of uses) {
    const by = admit('change', applying.directory.channelsByNo.get(channelNoOf(key)), person)
    admitChange('delete', { sender }, by)
    admitRewrite(seqOf(key), by)
  }
  const edge = applying.directory.edgeOf(actor.remote)?.no
  for (const { key, body, files } of uses) {
    const channel = applying.directory.channelsByNo.get(channelNoOf(key))
    if (channel === undefined) continue
    const before = JSON.parse(files) as FileView[]
    const left = before.filter((each) => each.id !== id).map((each) => withoutPreview(each, id))
    const views = left.length === 0 ? null : JSON.stringify(left)
    // A text that only names the files names those that are left. With the last file, the message is deleted.
    const text = body === fileNames(before) ? fileNames(left) : body
    const formerData = applying.get<TargetRow>(targetSql, key)?.data ?? null
    const data = text === '' ? null : formerData
    const { seq } = append(applying, {
      channel,
      person,
      clientId: `${entry}.${key}`,
      kind: text === '' ? 'delete' : 'edit',
      priority: 0,
      target: seqOf(key),
      stored: '',
      body: text,
      files: views,
      data,
      edge,
    })
    applying.run(
      `UPDATE message SET body = ?, files = ?, data = coalesce(?, ${keptDataSql}), revision = ? WHERE key = ?`,
      text,
      views,
      data,
      seq,
      key,
    )
    releaseUnshown(applying, key, left)
    if (text === '') cancelAlarmOf(applying, key, formerData, actor)
    if (text === '' && hasExactThreads(applying)) unmarkReply(applying, channel, { key, data: formerData })
    if (text === '' && applying.run('DELETE FROM pin WHERE key = ?', key).changes > 0)
      applying.changed('channel', channel.id)
    followOriginal(applying, { key, body, data: formerData })
  }
  drop(applying, file)
  applying.audit(actor, {
    action: 'file.removed',
    target: id,
    // No name: it says much of a conversation, and auditors read none.
    detail: { bytes: file.size, messages: uses.length },
  })
}

/**
 * Takes the files out of messages of a channel that keep them no longer, the oldest first; the messages say what they carried. There is
 * no edit for it: that would be as many entries again. How many messages there were.
 */
const expire: Handler<{ channel: string }> = (applying, p, actor) => {
  const channel =
    applying.directory.channels.get(p.channel) ?? refuse('not-found', msg`There is no such channel.`)
  const keptFrom = filesKeptFrom(applying.directory, channel)
  const expired = applying
    .all<{ key: number; at: number; files: string }>(
      'SELECT key, at, files FROM message WHERE key IN (SELECT DISTINCT key FROM file_use WHERE key > ? AND key < ? ORDER BY key LIMIT ?)',
      messageKey(channel.no, 0),
      messageKey(channel.no + 1, 0),
      expiredMessages,
    )
    .filter(({ at }) => at < keptFrom)
  if (expired.length === 0) return 0
  for (const { key, files } of expired) {
    const views = (JSON.parse(files) as FileView[]).map(expiredView)
    applying.run('UPDATE message SET files = ? WHERE key = ?', JSON.stringify(views), key)
    applying.changed('messages', `${key}-${key}`)
    releaseFiles(applying, key, key + 1)
  }
  applying.audit(actor, {
    action: 'file.expired',
    target: channel.id,
    detail: { name: channel.name, messages: expired.length, before: keptFrom },
  })
  return expired.length
}

/** A node found its copy damaged or missing, and has another one now. */
const repaired: Handler<{ id: string; node: string }> = (applying, { id, node }, actor) =>
  applying.audit(actor, { action: 'file.repaired', target: id, detail: { node } })

export const fileHandlers = {
  'file.key': { apply: addKey, by: 'node' },
  'file.seal-key': { apply: sealKey, by: 'node' },
  'file.renew-key': { apply: renewKey, by: 'person' },
  'file.rewrapped': { apply: rewrapped, by: 'node' },
  'file.add': { apply: add, by: 'person' },
  'file.forget': { apply: forget, by: 'node' },
  'file.remove': { apply: remove, by: 'person' },
  'file.expire': { apply: expire, by: 'node' },
  'file.decide': { apply: decide, by: 'person' },
  'file.repaired': { apply: repaired, by: 'node' },
} satisfies Handlers
