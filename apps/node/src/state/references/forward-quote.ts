/** Derives a forward's quote from its original (DESIGN.md). It writes nothing. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import { type ForwardedQuote, type ForwardRef, forwardBody, ownText } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import { admitReader, firstReadable, mayRead } from '../conversation.ts'
import type { PersonRecord } from '../directory.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import { deletedQuote, withheldQuote } from './current-copy.ts'

/** The state machine, or the database of the node that proposes. */
export type MessageSource = Pick<Applying, 'directory' | 'get'>

type Original = Row<'message', 'key' | 'sender' | 'clientId' | 'at' | 'writtenAt' | 'body' | 'files' | 'data'>
const originalSql =
  'SELECT key, sender, clientId, at, writtenAt, body, files, data FROM message WHERE kind = 0'

/** What a forward takes from its original. */
export interface Forwarded {
  quote: ForwardedQuote
  files: FileView[]
  format: MessageData['format']
}

export const originalGone = (): HoldfastError =>
  new HoldfastError('not-found', msg`The message that you forward is no longer available.`)

/**
 * Undefined: this database lacks the message.
 * @throws HoldfastError unless the person may read it
 */
export function readOriginal(
  source: MessageSource,
  ref: ForwardRef,
  person: PersonRecord,
): Forwarded | undefined {
  const channel = admitReader(source.directory.channels.get(ref.channel), person)
  const row =
    'seq' in ref
      ? source.get<Original>(`${originalSql} AND key = ?`, messageKey(channel.no, ref.seq))
      : sentAs(source, ref.from, ref.id)
  // The answer must not reveal that an ID exists in another channel.
  if (row === undefined || channelNoOf(row.key) !== channel.no) return undefined
  if (row.body === '' || seqOf(row.key) < firstReadable(channel, person.no)) throw originalGone()
  const { format, forwarded }: MessageData = JSON.parse(row.data ?? '{}')
  const files = filesOf(row).filter(({ expired, held }) => !expired && !held)
  // A forward without a comment adds nothing, so the first author is quoted again.
  if (forwarded?.id !== undefined && ownText(row.body) === '') return { quote: forwarded, files, format }
  const { id: from = '', displayName: author = '' } = source.directory.peopleByNo.get(row.sender) ?? {}
  const quote = { from, id: row.clientId, author, at: row.writtenAt ?? row.at, text: textOf(row, files) }
  return { quote, files, format }
}

/** What a stored forward should have now. It can lose files, but never gains one. */
export function currentForward(
  source: MessageSource,
  stored: Forwarded,
  { sender, body }: Row<'message', 'sender' | 'body'>,
): Forwarded {
  const { people, channelsByNo } = source.directory
  const { id, ...before } = stored.quote
  const named = { ...before, author: people.get(before.from)?.displayName ?? before.author }
  if (id === undefined) return { ...stored, quote: named }
  const end = (ended: 'deleted' | 'changed'): Forwarded => {
    const text = inEnglish(ended === 'deleted' ? deletedQuote : withheldQuote)
    return { quote: { ...named, text, ended }, files: [], format: stored.format }
  }
  const row = sentAs(source, before.from, id)
  const channel = row && channelsByNo.get(channelNoOf(row.key))
  if (!row || !channel || row.body === '' || seqOf(row.key) < channel.floor) return end('deleted')
  const remaining = new Set(filesOf(row).map((file) => file.id))
  const files = stored.files.filter((file) => remaining.has(file.id))
  const quote = { ...stored.quote, author: named.author, text: textOf(row, files) }
  if (quote.text === before.text) return { ...stored, quote, files }
  const mayReceive = mayRead(channel, sender) && seqOf(row.key) >= firstReadable(channel, sender)
  if (!mayReceive || isTooLong(bodyWith(body, quote))) return end('changed')
  return { quote, files, format: JSON.parse(row.data ?? '{}').format }
}

/** The sender's comment, followed by the node's quote instead of any that the sender wrote. */
export const bodyWith = (body: string, quote: ForwardedQuote): string =>
  forwardBody({ ...quote, comment: ownText(body) })

export const isTooLong = (body: string): boolean => Buffer.byteLength(body) > limits.bodyBytes

/** A message has 1 format, and the quoted text must keep its meaning. */
export const dataWith = (
  { format: _, ...data }: MessageData,
  { quote, format }: Omit<Forwarded, 'files'>,
) => ({
  ...data,
  ...(format && { format }),
  forwarded: quote,
})

export const filesOf = ({ files }: Row<'message', 'files'>): FileView[] => JSON.parse(files ?? '[]')

function sentAs(source: MessageSource, from: string, id: string): Original | undefined {
  const sender = source.directory.people.get(from)?.no ?? 0
  return source.get<Original>(`${originalSql} AND sender = ? AND clientId = ?`, sender, id)
}

/** A text that only names the files is left out, if the forward shows them all. */
function textOf(row: Original, carried: readonly FileView[]): string {
  const files = filesOf(row)
  return carried.length === files.length && row.body === fileNames(files) ? '' : row.body
}
