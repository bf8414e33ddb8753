/** Stores imported messages, edits, reactions and pins with their original times. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FileView } from '@holdfast/api/contract/files'
import { operations } from '@holdfast/api/contract/operations'
import { demandAnnotationRoom } from '../apply/annotations.ts'
import { append } from '../apply/entries.ts'
import { insertFile } from '../apply/files.ts'
import { maxPins, timeAtSql } from '../apply/messages.ts'
import { type Applying, refuse } from '../applying.ts'
import { textHashes } from '../audit/text-hashes.ts'
import type { Actor } from '../commands.ts'
import type { Participant } from '../conversation.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import { notImportedSql } from './imported.ts'

export interface ImportedFile {
  id: string
  size: number
  digest: string
  name: string
  type: string
  /** Why it is quarantined. */
  held?: string
}

export interface ImportedEntry {
  kind: 'message' | 'edit' | 'reaction' | 'pin'
  channelNo: number
  personNo: number
  clientId: string
  at: number
  /** The text of a message or edit, or the emoji of a reaction. */
  body: string
  /** The sender's number and the client id of the message that it refers to. */
  target?: [number, string]
  files?: ImportedFile[]
}

/** The index of an entry that was not stored, and the reason. */
export type RefusedEntry = [index: number, reason: string]

const storedKeySql = 'SELECT key FROM message WHERE sender = ? AND clientId = ?'
export const pinCountSql = 'SELECT count(*) AS count FROM pin WHERE key > ? AND key < ?'
export const tooManyPins = `A channel can have ${maxPins} pinned messages.`

const messageData = JSON.stringify({ format: 'markdown', imported: true })

const isWellFormed = ({
  channelNo,
  personNo,
  at,
  clientId,
  body,
  target,
  files = [],
}: ImportedEntry): boolean =>
  [channelNo, personNo, at, target?.[0] ?? 0, ...files.map(({ size }) => size)].every(Number.isSafeInteger) &&
  (target === undefined || target.length === 2) &&
  [
    clientId,
    body,
    target?.[1] ?? '',
    ...files.flatMap((file) => [file.id, file.digest, file.name, file.type, file.held ?? '']),
  ].every((text) => typeof text === 'string')

/**
 * Entries that are already stored are ignored. The list is validated first and a refusal concerns one entry, because a
 * rollback would not restore the heads of the channels in memory.
 */
export function storeEntries(applying: Applying, entries: ImportedEntry[], actor: Actor): RefusedEntry[] {
  if (!entries.every(isWellFormed)) refuse('bad-request', 'An imported entry is malformed.')
  const refused: RefusedEntry[] = []
  const pinned = new Set<string>()
  for (const [index, entry] of entries.entries()) {
    try {
      const by = participantOf(applying, entry)
      if (entry.kind === 'pin') {
        storePin(applying, entry)
        pinned.add(by.channel.id)
      } else if (applying.get(storedKeySql, entry.personNo, entry.clientId) !== undefined) continue
      else if (entry.kind === 'message') storeMessage(applying, entry, by, actor)
      else if (entry.kind === 'edit') storeEdit(applying, entry, by, actor)
      else storeReaction(applying, entry, by)
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      refused.push([index, error.message])
    }
  }
  for (const id of pinned) applying.changed('channel', id)
  return refused
}

function participantOf({ directory }: Applying, { channelNo, personNo }: ImportedEntry): Participant {
  const channel = directory.channelsByNo.get(channelNo) ?? refuse('not-found', 'There is no such channel.')
  const person = directory.peopleByNo.get(personNo)
  if (person === undefined || person.status === 'erased') refuse('not-found', 'The author was erased.')
  if (channel.kind === 'direct' && !channel.members.has(personNo))
    refuse('not-member', 'The author is not in this direct conversation.')
  return { channel, person }
}

function targetOf(applying: Applying, { target, channelNo }: ImportedEntry) {
  const row =
    target &&
    applying.get<{ key: number; isDeleted: number }>(
      "SELECT key, body = '' AS isDeleted FROM message WHERE sender = ? AND clientId = ? AND kind = 0",
      ...target,
    )
  return row && channelNoOf(row.key) === channelNo ? row : undefined
}

function liveTargetKey(applying: Applying, entry: ImportedEntry): number {
  const row = targetOf(applying, entry)
  if (row === undefined || row.isDeleted) refuse('not-found', 'Its message was not imported or was deleted.')
  return row.key
}

/**
 * Retention, search, pagers and edge nodes rely on times that never decrease within a channel and never lie in the future.
 * An entry that is older than the channel's last one takes that entry's time, and keeps its own as `writtenAt`.
 */
function timesOf(applying: Applying, entry: ImportedEntry, { channel }: Participant) {
  const lastAt = applying.get<{ at: number }>(timeAtSql, messageKey(channel.no, channel.head))?.at ?? 0
  const writtenAt = Math.max(0, Math.min(entry.at, applying.at))
  return writtenAt < lastAt ? { at: lastAt, writtenAt } : { at: writtenAt }
}

function storeMessage(applying: Applying, entry: ImportedEntry, by: Participant, actor: Actor): void {
  const { clientId, body, files = [] } = entry
  if (body === '') refuse('bad-request', 'A message cannot be empty.')
  const key = messageKey(by.channel.no, by.channel.head + 1)
  const views = files
    .filter((file) => insertFile(applying, { ...file, personNo: by.person.no }, actor))
    .map(({ id, name, size, type, held }): FileView => {
      applying.run('INSERT INTO file_use (key, fileId) VALUES (?, ?)', key, id)
      return { id, name, size, type, ...(held !== undefined && { held: true }) }
    })
  // As with any reply, one whose root is missing becomes an ordinary message.
  const root = targetOf(applying, entry)
  append(applying, {
    ...by,
    ...timesOf(applying, entry, by),
    clientId,
    kind: 'text',
    priority: 0,
    target: root === undefined ? null : seqOf(root.key),
    stored: body,
    body,
    files: views.length === 0 ? null : JSON.stringify(views),
    data: messageData,
  })
}

/** The audit event names the importer, because the author did not act here. */
function storeEdit(applying: Applying, entry: ImportedEntry, by: Participant, actor: Actor): void {
  const { clientId, body } = entry
  const key = liveTargetKey(applying, entry)
  const row = applying.get<{ sender: number; body: string; files: string | null }>(
    `SELECT sender, body, files FROM message WHERE key = ? AND NOT ${notImportedSql}`,
    key,
  )
  if (row?.sender !== entry.personNo || body === '')
    refuse('bad-request', 'An import can edit only imported messages of the same author.')
  const { seq } = append(applying, {
    ...by,
    ...timesOf(applying, entry, by),
    clientId,
    kind: 'edit',
    priority: 0,
    target: seqOf(key),
    stored: '',
    body,
    files: row.files,
    data: messageData,
  })
  applying.run('UPDATE message SET body = ?, revision = ? WHERE key = ?', body, seq, key)
  applying.audit(actor, {
    action: 'message.edited',
    target: by.channel.id,
    detail: { seq: seqOf(key), by: seq, ...textHashes(applying.directory, row.body, body) },
  })
}

function storeReaction(applying: Applying, entry: ImportedEntry, by: Participant): void {
  const key = liveTargetKey(applying, entry)
  demandAnnotationRoom(applying, { key, personNo: by.person.no })
  const data = { emoji: entry.body, imported: true }
  const body = operations.react.describe(data, `message ${seqOf(key)}`)
  append(applying, {
    ...by,
    ...timesOf(applying, entry, by),
    clientId: entry.clientId,
    kind: 'reaction',
    priority: 0,
    target: seqOf(key),
    stored: body,
    body,
    files: null,
    data: JSON.stringify(data),
  })
}

function storePin(applying: Applying, entry: ImportedEntry): void {
  const key = liveTargetKey(applying, entry)
  if (applying.get('SELECT 1 FROM pin WHERE key = ?', key) !== undefined) return
  const range = [messageKey(entry.channelNo, 0), messageKey(entry.channelNo + 1, 0)]
  if ((applying.get<{ count: number }>(pinCountSql, ...range)?.count ?? 0) >= maxPins)
    refuse('too-many', tooManyPins)
  applying.run('INSERT INTO pin (key) VALUES (?)', key)
}
