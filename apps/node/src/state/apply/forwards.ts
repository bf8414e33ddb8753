/** The state machine writes a forward's quote itself, whatever its sender or an edge node has put there (../references/DESIGN.md). */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { ForwardedQuote, ForwardRef } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { msg } from '@holdfast/api/contract/node-text'
import { type Applying, refuse } from '../applying.ts'
import type { Participant } from '../conversation.ts'
import { coreSupports } from '../feature-gates.ts'
import type { Operation } from '../operations/codec.ts'
import type { TargetRow } from '../operations/target.ts'
import { bodyWith, dataWith, isTooLong, originalGone, readOriginal } from '../references/forward-quote.ts'
import { type Stored, storedBefore } from './entries.ts'

/** A change of a message rewrites all its forwards in 1 transaction. */
export const maxForwards = 200

/** Stores a message through `store`; a forward gets the text, files and format of its original. */
export function withForward(
  applying: Applying,
  operation: Operation,
  { person }: Participant,
  store: (operation: Operation) => Stored,
): Stored {
  if (operation.data?.forward === undefined || !coreSupports(applying.directory, 'forwards'))
    return store(operation)
  // A retry succeeds even if the original has been deleted since.
  const earlier = storedBefore(applying, { ...operation, kind: 'text' })
  if (earlier) return earlier
  const { forward, ...data } = operation.data
  const original = readOriginal(applying, forward as ForwardRef, person)
  if (original === undefined) throw originalGone()
  const { quote, files } = original
  const sql = 'SELECT count(*) AS copies FROM reference WHERE subject = ?'
  const subject = alarmId({ from: quote.from, id: quote.id ?? '' })
  if ((applying.get<{ copies: number }>(sql, subject)?.copies ?? 0) >= maxForwards)
    refuse('too-many', msg`A message can be forwarded at most ${maxForwards} times. Send a link instead.`)
  return store({
    ...operation,
    body: fittingBody(operation.body, quote),
    files: files.length === 0 ? undefined : files.map(({ id }) => id),
    data: dataWith(data, original),
  })
}

/** An edit of a forward changes only its comment. */
export function withKeptQuote(edit: Operation, row: TargetRow): Operation {
  const { forwarded: quote, format }: MessageData = JSON.parse(row.data ?? '{}')
  if (quote === undefined) return edit
  return { ...edit, body: fittingBody(edit.body, quote), data: dataWith(edit.data ?? {}, { quote, format }) }
}

function fittingBody(written: string, quote: ForwardedQuote): string {
  const body = bodyWith(written, quote)
  if (isTooLong(body))
    refuse(
      'bad-request',
      msg`With the quote, the message exceeds ${limits.bodyBytes / 1024} KB. Shorten the comment, or send a link instead.`,
    )
  return body
}
