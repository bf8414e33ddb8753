/**
 * The one place that ends or rewrites the copies of a message or a name (../references/DESIGN.md). Each change is an `edit` or
 * `delete` entry, which clients, edge nodes, webhooks and the search index follow like any other.
 */
import type { ForwardedQuote } from '@holdfast/api/contract/forwarding'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { inEnglish, joinTexts, type NodeText } from '@holdfast/api/contract/node-text'
import { rewriteId } from '@holdfast/api/contract/protocol'
import type { Row } from '@holdfast/db'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import type { Applying, Handler, Handlers } from '../applying.ts'
import { systemActor } from '../commands.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import { nodeTextData } from '../node-text-data.ts'
import type { Operation } from '../operations/codec.ts'
import { CurrentCopy, contentOf, correctedQuote, deletedQuote } from '../references/current-copy.ts'
import { bodyWith, currentForward, dataWith, filesOf } from '../references/forward-quote.ts'
import { expiredOrphans } from '../references/orphans.ts'
import { replacePlainQuote } from '../references/plain-texts.ts'
import { copiesOf, dropReferences, entriesNaming, storeReferences } from '../references/reference-rows.ts'
import { fitted, quotesText } from '../references/text-parts.ts'
import { cancelAlarmOf } from './alarms.ts'
import { append } from './entries.ts'
import { releaseFiles, releaseUnshown } from './file-release.ts'
import { dropUndeliveredCopies } from './undelivered.ts'

type EntryRow = Row<'message', 'key' | 'sender' | 'target' | 'body' | 'files' | 'data'>
type Content = Pick<EntryRow, 'body' | 'data'>
const entrySql = 'SELECT key, sender, target, body, files, data FROM message WHERE key = ?'

/** A message's text before and after a change; null: it is deleted. Only escalations without ID and values need it. */
interface TextChange {
  key: number
  before: string
  after: string | null
}

const dataOf = ({ data }: Pick<EntryRow, 'data'>): MessageData => JSON.parse(data ?? '{}')

/** Call it after any change of a message's text or files. @param before its row until then */
export function followOriginal(applying: Applying, before: Content & { key: number }): void {
  const { key } = before
  const row = applying.get<EntryRow>(entrySql, key)
  if (row === undefined) return
  dropReferences(applying, key)
  if (row.data !== null) storeReferences(applying, key, row.data)
  const textOf = (content: Content) => inEnglish(contentOf(content))
  // An escalation also names the files in the replies to its original, and has the texts that joined its alarm.
  const related = [row.target, dataOf(before).joins].flatMap((seq) =>
    seq ? messageKey(channelNoOf(key), seq) : [],
  )
  const copies = new Set([key, ...related].flatMap((each) => copiesOf(applying, each)))
  const isQuotable = copies.size > 0 && dataOf(before).ack !== undefined
  const change = isQuotable
    ? { key, before: textOf(before), after: row.body === '' ? null : textOf(row) }
    : undefined
  for (const copy of copies) refresh(applying, copy, change)
  dropUndeliveredCopies(applying, [key, key + 1], row.body === '' ? 'ended' : 'corrected')
}

/** Ends the copies of the entries in a range of keys. @param expire raises the channel's floor, but keeps the rows */
export function followExpiry(applying: Applying, range: readonly [number, number], expire: () => void): void {
  const copies = copiesOf(applying, ...range)
  expire()
  for (const key of copies) if (key < range[0] || key >= range[1]) refresh(applying, key)
  dropReferences(applying, ...range)
  dropUndeliveredCopies(applying, range, 'ended')
}

export function followErasure(applying: Applying, personId: string): void {
  for (const key of entriesNaming(applying, personId)) refresh(applying, key)
}

/** A node's message may have waited at a site while its originals changed. It is stored with their current texts. */
export function withCurrentText<Result extends { seq: number; duplicate?: true }>(
  applying: Applying,
  operation: Operation,
  store: (operation: Operation) => Result,
): Result {
  const { channelNo, body, writtenAt = applying.at } = operation
  const data: MessageData = operation.data ?? {}
  if ((data.nodeText ?? data.escalates) === undefined) return store(operation)
  const channelId = applying.directory.channelsByNo.get(channelNo)?.id ?? ''
  const copy = new CurrentCopy(applying, { channelId, body, data, writtenAt })
  const text = copy.text(copy.isOriginalOpen) ?? (copy.isOriginalGone ? deletedQuote : null)
  const stored = store(text === null ? operation : { ...operation, ...withText(data, text) })
  const key = messageKey(channelNo, stored.seq)
  if (!stored.duplicate && hasEnded(applying, key, copy, text))
    revise(applying, key, { body: '', data: null })
  else if (!stored.duplicate && copy.isEscalation) deleteReplacedOrphans(applying, key)
  return stored
}

/** If the core has refused an alarm from a site, only a newer escalation shows that the text of an earlier one was replaced. */
function deleteReplacedOrphans(applying: Applying, key: number): void {
  const rows = new AlarmRows(applying)
  const newer = rows.ofMessage(channelNoOf(key), seqOf(key))
  if (!newer?.escalates || rows.get(newer.escalates) !== undefined) return
  for (const { channelNo, seq, at, copiedRevision, escalatedHelp } of rows.escalationsOf(
    newer.escalates,
    'open',
  ))
    if (
      channelNo === newer.channelNo &&
      escalatedHelp === newer.escalatedHelp &&
      copiedRevision !== newer.copiedRevision &&
      at <= newer.at
    )
      revise(applying, messageKey(channelNo, seq), { body: '', data: null })
}

const expireOrphans: Handler<Record<string, never>> = (applying) => {
  const keys = expiredOrphans(applying.directory, applying)
  for (const key of keys) revise(applying, key, { body: '', data: null })
  return keys.length
}

export const referenceHandlers = {
  'message.expireOrphans': { apply: expireOrphans, by: 'node' },
} satisfies Handlers

function withText({ nodeText: _, ...data }: MessageData, text: NodeText) {
  const body = inEnglish(text)
  return { body, data: { ...data, ...nodeTextData(body, text) } }
}

/** An escalation that still rings for an open alarm is never deleted. */
const isRinging = (applying: Applying, key: number, copy: CurrentCopy): boolean =>
  new AlarmRows(applying).ofMessage(channelNoOf(key), seqOf(key))?.closed === null && copy.isOriginalOpen

const hasEnded = (applying: Applying, key: number, copy: CurrentCopy, text: NodeText | null): boolean =>
  copy.isEscalation &&
  (text === null ? copy.isOriginalGone : copy.isAlarmGone || !quotesText(text)) &&
  !isRinging(applying, key, copy)

function refresh(applying: Applying, key: number, change?: TextChange): void {
  const row = applying.get<EntryRow>(entrySql, key)
  if (row === undefined || row.body === '') return
  const data = dataOf(row)
  if (data.forwarded !== undefined) {
    refreshForward(applying, row, data, data.forwarded)
    return
  }
  const channelId = applying.directory.channelsByNo.get(channelNoOf(key))?.id ?? ''
  const copy = new CurrentCopy(applying, { channelId, body: row.body, data })
  const rings = isRinging(applying, key, copy)
  const text = copy.text(rings)
  if (hasEnded(applying, key, copy, text)) revise(applying, key, { body: '', data: null })
  else if (text !== null) {
    const current = withText(data, text)
    if (current.body !== row.body)
      revise(applying, key, { body: current.body, data: JSON.stringify(current.data) })
  } else if (change !== undefined && change.before !== change.after) {
    const remaining = (rings && copy.remainingQuote()) || deletedQuote
    const after =
      change.after !== null && copy.mayReceive(change.key) ? correctedQuote(change.after) : remaining
    const body = replacePlainQuote(row.body, change.before, inEnglish(after))
    if (body !== row.body) rewriteText(applying, key, inEnglish(fitted(joinTexts([body]))))
    // A shortened quote cannot be found.
    else if (body.endsWith('…') && !rings) revise(applying, key, { body: '', data: null })
  }
}

function refreshForward(applying: Applying, row: EntryRow, data: MessageData, quote: ForwardedQuote): void {
  const stored = { quote, files: filesOf(row), format: data.format }
  const current = currentForward(applying, stored, row)
  const body = bodyWith(row.body, current.quote)
  const losesFiles = current.files.length < stored.files.length
  if (body === row.body && current.quote.ended === quote.ended && !losesFiles) return
  if (losesFiles) {
    const files = current.files.length === 0 ? null : JSON.stringify(current.files)
    applying.run('UPDATE message SET files = ? WHERE key = ?', files, row.key)
    if (files === null) releaseFiles(applying, row.key, row.key + 1)
    else releaseUnshown(applying, row.key, current.files)
  }
  revise(applying, row.key, { body, data: JSON.stringify(dataWith(data, current)) })
}

/** Replaces the text of an entry that has no ID and values. */
export function rewriteText(applying: Applying, key: number, body: string): void {
  revise(applying, key, { body, data: applying.get<EntryRow>(entrySql, key)?.data ?? null })
}

/** An empty body deletes the entry. */
function revise(applying: Applying, key: number, { body, data }: Content): void {
  const { directory } = applying
  const row = applying.get<EntryRow>(entrySql, key)
  const channel = directory.channelsByNo.get(channelNoOf(key))
  const person = directory.peopleByNo.get(row?.sender ?? 0)
  if (row === undefined || channel === undefined || person === undefined) return
  const [target, kind] = [seqOf(key), body === '' ? 'delete' : 'edit'] as const
  const entry = {
    clientId: rewriteId(messageKey(channel.no, channel.head + 1)),
    priority: 0,
    stored: '',
    files: row.files,
  }
  const { seq } = append(applying, { ...entry, channel, person, kind, target, body, data })
  applying.run('UPDATE message SET body = ?, data = ?, revision = ? WHERE key = ?', body, data, seq, key)
  if (kind === 'delete') {
    cancelAlarmOf(applying, key, row.data, systemActor)
    if (applying.run('DELETE FROM pin WHERE key = ?', key).changes > 0)
      applying.changed('channel', channel.id)
    applying.audit(systemActor, {
      action: 'message.deleted',
      target: channel.id,
      detail: { seq: target, by: seq },
    })
  }
  // Alarm views have the text too.
  const alarm = new AlarmRows(applying).ofMessage(channel.no, target)
  if (alarm !== undefined) applying.changed('alarm', alarm.id)
  // A posted alert may have escalations of its own.
  followOriginal(applying, row)
}
