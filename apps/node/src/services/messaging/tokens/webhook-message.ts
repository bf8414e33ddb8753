import { hash } from 'node:crypto'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Directory } from '../../../state/directory.ts'

/** The request body of an outgoing webhook: a summary with names, and the entry as every client receives it. */
export function webhookBody({ channels, people }: Directory, entry: Entry): string {
  const { channel, seq, from, body, at, priority = 'normal' } = entry
  return JSON.stringify({
    channel: { id: channel, name: channels.get(channel)?.name },
    seq,
    from: { id: from, name: people.get(from)?.displayName ?? from },
    at,
    text: body,
    priority,
    entry,
  })
}

/**
 * Depends only on the stored entry, so every node derives the same key. After a rollback, another message can have the same
 * sequence and even the same client ID. The timeline cannot tell them apart, because it changes at every start.
 */
export const idempotencyKeyOf = ({ channel, seq, from, id, at }: Entry): string =>
  `${channel}-${seq}-${hash('sha256', `${from} ${at} ${id}`).slice(0, 16)}`
