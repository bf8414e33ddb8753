/**
 * What a state loses when another one takes its place. Two states of one facility have the same entries up to where they
 * parted, channel by channel: that place is searched for, and what comes after it in the old state and is nowhere in the new
 * one is left.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileNames } from '@holdfast/api/contract/file-name'
import { OpenError, openDatabase, type Row } from '@holdfast/db'
import Database from 'better-sqlite3'
import { appendUnreturned, type UnreturnedLine } from '../edge/outbox/undelivered-file.ts'
import type { FileSteps } from '../peer/file-steps.ts'
import { type LeftMessage, undeliveredContent } from '../state/apply/undelivered.ts'
import { messageKey } from '../state/keys.ts'
import { filesOf, type RolledBackRow, rolledBackOperation } from '../state/operations/rolled-back.ts'

type ChannelRow = Row<'channel', 'id' | 'no' | 'head' | 'floor' | 'retentionDays' | 'name'>

const dayMs = 86_400_000

/** Messages that go back to their senders; more than people post again one by one go into a file for the operator. */
const keptMessages = 10_000
/** Of those, so many are written at once. */
const linesAtOnce = 1000

/** What waits to be told to the senders; the file goes when the log has it. */
const fileOf = (dataFolder: string) => join(dataFolder, 'left-messages.json')

export const readLeftMessages = (dataFolder: string): LeftMessage[] =>
  existsSync(fileOf(dataFolder)) ? JSON.parse(readFileSync(fileOf(dataFolder), 'utf8')) : []

export const removeLeftMessages = (
  dataFolder: string,
  { remove }: Pick<FileSteps, 'remove'>,
): Promise<void> => remove(fileOf(dataFolder))

/** By channel id, the first and the last entry that the replaced state had and the present one has not. */
export type LeftEntries = Record<string, [from: number, to: number]>

/** What waits to be told to the cluster; the file goes when the log has it. */
const entriesFileOf = (dataFolder: string) => join(dataFolder, 'left-entries.json')

export const readLeftEntries = (dataFolder: string): LeftEntries =>
  existsSync(entriesFileOf(dataFolder)) ? JSON.parse(readFileSync(entriesFileOf(dataFolder), 'utf8')) : {}

export const removeLeftEntries = (dataFolder: string, { remove }: Pick<FileSteps, 'remove'>): Promise<void> =>
  remove(entriesFileOf(dataFolder))

/** Writes down what the database `after` lacks of `before`, whose place it is about to take. A second call gives nothing back twice. */
export async function keepLeftMessages(
  dataFolder: string,
  { before, after }: { before: string; after: string },
  steps: FileSteps,
): Promise<void> {
  if (!existsSync(before)) return
  let left: Left
  try {
    left = leftBy(before, after, (lines) => appendUnreturned(dataFolder, lines))
  } catch (error) {
    // A damaged state is replaced because nothing can be read from it.
    if (error instanceof OpenError || error instanceof Database.SqliteError) return
    throw error
  }
  const known = readLeftMessages(dataFolder)
  const isKnown = new Set(known.map(({ from, id }) => `${from} ${id}`))
  const fresh = left.messages.filter(({ from, id }) => !isKnown.has(`${from} ${id}`))
  if (Object.keys(left.entries).length === 0) return
  const entries = { ...readLeftEntries(dataFolder), ...left.entries }
  await steps.write(entriesFileOf(dataFolder), JSON.stringify(entries))
  if (fresh.length > 0) await steps.write(fileOf(dataFolder), JSON.stringify([...known, ...fresh]))
}

interface Left {
  messages: LeftMessage[]
  /** Of the channels in which anything is left, be it a deletion. */
  entries: LeftEntries
}

/** Takes what cannot go back to its sender: the new state does not know the person, or they are too many. */
type Keep = (lines: readonly UnreturnedLine[]) => void

/**
 * Messages and edits of the database `before`, oldest first in each channel, that the database `after` lacks and can give back.
 * Deleted ones, and those that retention has taken away there, are not among them.
 * @throws OpenError when one of them cannot be read
 */
export function leftBy(before: string, after: string, keep: Keep): Left {
  const [old, fresh] = [before, after].map((file) => openDatabase(file, { role: 'reader' }))
  try {
    return compare(old as Database.Database, fresh as Database.Database, keep)
  } finally {
    old?.close()
    fresh?.close()
  }
}

interface LeftRow extends RolledBackRow {
  from: string
  senderName: string
}

const rolledBack = 'The facility continued without it.'

function compare(old: Database.Database, fresh: Database.Database, keep: Keep): Left {
  const channelOf = fresh.prepare('SELECT id, no, head, floor, retentionDays FROM channel WHERE id = ?')
  const newestAt = fresh.prepare('SELECT at FROM applied').pluck().get() as number
  // No column is named, because the replaced database may not have been migrated.
  const rowsSql = `SELECT message.*, person.id AS "from", person.name AS senderName
     FROM message JOIN person ON person.no = message.sender`
  const later = old.prepare(`${rowsSql} WHERE key > ? AND key < ? AND message.at >= ? ORDER BY key`)
  const rowAt = old.prepare<[number], LeftRow>(`${rowsSql} WHERE key = ?`)
  const hasFile = (id: string) => fresh.prepare('SELECT 1 FROM file WHERE id = ?').get(id) !== undefined
  const stored = fresh.prepare(
    'SELECT 1 FROM message JOIN person ON person.no = message.sender WHERE person.id = ? AND message.clientId = ?',
  )
  const known = fresh.prepare('SELECT 1 FROM person WHERE id = ?')
  const left: LeftMessage[] = []
  const entries: LeftEntries = {}
  const lines: UnreturnedLine[] = []
  const channels = old
    .prepare('SELECT id, no, head, floor, retentionDays, name FROM channel WHERE head > 0')
    .all() as ChannelRow[]
  for (const channel of channels) {
    const other = channelOf.get(channel.id) as ChannelRow | undefined
    const shared = other === undefined ? channel.floor - 1 : lastShared(old, fresh, channel, other)
    if (shared >= channel.head) continue
    const keyOf = (seq: number) => messageKey(channel.no, seq)
    const { retentionDays } = other ?? channel
    const oldest = retentionDays === null ? 0 : newestAt - retentionDays * dayMs
    const contentOf = (row: LeftRow) => {
      const operation = rolledBackOperation(row, shared, (key) => rowAt.get(key))
      if (operation === null) return null
      const { name, target } = operation
      if (name === 'edit')
        return {
          ...undeliveredContent(operation),
          reason: `It was to replace message ${target}. ${rolledBack}`,
        }
      if (target !== null && (target > shared || target > (other?.head ?? 0))) {
        // The target's sequence is reused, but the target keeps its client ID when it is resent.
        const parent = rowAt.get(keyOf(target))
        operation.target = null
        operation.queued = parent && { from: parent.from, id: parent.clientId }
      }
      const lost = filesOf(row).filter(({ id }) => !hasFile(id))
      if (lost.length === 0) return undeliveredContent(operation)
      const reason = `${rolledBack} Attachments were lost; send its files again: ${fileNames(lost)}`
      return { ...undeliveredContent({ ...operation, files: operation.files?.filter(hasFile) }), reason }
    }
    const rows = later.iterate(keyOf(shared), messageKey(channel.no + 1, 0), oldest) as Iterable<LeftRow>
    for (const row of rows) {
      const { from, clientId: id, at } = row
      if (stored.get(from, id) !== undefined) continue
      entries[channel.id] = [Math.max(shared, 0) + 1, channel.head]
      const content = contentOf(row)
      if (content === null) continue
      const { body: text, operation } = content
      if (left.length < keptMessages && known.get(from) !== undefined)
        left.push({ ...content, from, at, channel: channel.id })
      else lines.push({ at, from: row.senderName, channel: channel.name, id, text, operation })
      if (lines.length === linesAtOnce) keep(lines.splice(0))
    }
  }
  keep(lines)
  return { messages: left, entries }
}

/** The last sequence at which both have the same entry: all before it are the same, none after it is. */
function lastShared(
  old: Database.Database,
  fresh: Database.Database,
  channel: ChannelRow,
  other: ChannelRow,
): number {
  const entry = 'SELECT clientId, at FROM message WHERE key = ?'
  const [inOld, inFresh] = [old.prepare(entry).raw(), fresh.prepare(entry).raw()]
  const isShared = (seq: number) =>
    String(inOld.get(messageKey(channel.no, seq))) === String(inFresh.get(messageKey(other.no, seq)))
  let low = Math.max(channel.floor, other.floor)
  let high = Math.min(channel.head, other.head)
  // Whether they parted before what retention has left cannot be seen: then all counts that is not too old.
  if (low > high || !isShared(low)) return channel.floor - 1
  while (low < high) {
    const middle = Math.ceil((low + high) / 2)
    if (isShared(middle)) low = middle
    else high = middle - 1
  }
  return low
}
