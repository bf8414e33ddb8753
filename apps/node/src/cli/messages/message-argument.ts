/** A message as the command line names it: by its sequence, or by its ID while it is queued at an edge node. */
import type { Client } from '@holdfast/api/client'
import { isClientId } from '@holdfast/api/client/outgoing'
import type { MessageRef } from '@holdfast/api/client/queued'
import { limits } from '@holdfast/api/contract/limits'
import { sequence } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import type { WaitingEntries } from './waiting-entries.ts'

export type TypedMessage = number | string

export const messageArgument = (typed: string): TypedMessage =>
  /^-?[\d.]+$/.test(typed) || !isClientId(typed) ? sequence(typed) : typed

/**
 * IDs are unique only per sender, so the user's own message takes precedence.
 * @throws UsageError
 */
export async function findMessage(
  client: Client,
  waiting: WaitingEntries,
  channel: string,
  typed: TypedMessage,
): Promise<MessageRef> {
  if (typeof typed === 'number') return typed
  const among = <T extends { id: string; from: string; kind: string }>(entries: T[]) => {
    const found = entries.filter(({ id, kind }) => id === typed && kind === 'text')
    return found.find(({ from }) => from === client.person?.id) ?? found.at(-1)
  }
  const queued = among(waiting.of(channel))
  if (queued !== undefined) return { from: queued.from, id: queued.id }
  // The link may have returned since the ID was shown.
  const stored = among((await client.history(channel, { limit: limits.pageEntries })).entries)
  if (stored !== undefined) return stored.seq
  throw new UsageError(
    `"${typed}" is neither a sequence number nor the ID of a queued message in this channel. "holdfast tail" shows both.`,
  )
}
