import { HoldfastError } from '../contract/errors.ts'
import type { MessagePin } from '../contract/messages.ts'
import type { Client } from './client.ts'
import { handOver, type Waiting } from './hand-over.ts'
import { createMessageIds } from './message-id.ts'
import { type MessageRef, targetFields } from './queued.ts'

export interface PinOptions {
  /** Calls `messages.pin`, which also unpins a message that no longer exists. */
  fallback: (pin: MessagePin) => Promise<unknown>
  signal?: AbortSignal
  /** Called if the core refuses the operation after it was queued. */
  onRefused?: (error: Error) => void
}

/**
 * Pins or unpins a message.
 * @returns the queued operation; null: it was applied
 * @throws HoldfastError
 */
export async function setPinned(
  client: Client,
  { channel, message, pinned }: { channel: string; message: MessageRef; pinned: boolean },
  { fallback, signal, onRefused }: PinOptions,
): Promise<Waiting | null> {
  const target = targetFields(message)
  try {
    const submit = (id: string) =>
      client.perform({ t: 'pin', channel, ...target, pinned }, { id, ...(signal && { signal }) })
    const done = await handOver(client, createMessageIds()(), submit, onRefused)
    return 'pending' in done ? done : null
  } catch (error) {
    const mayCall = error instanceof HoldfastError && error.code === 'not-found'
    if (!mayCall || target.queued !== undefined || signal?.aborted) throw error
  }
  await fallback({ channel, seq: target.seq, pinned })
  return null
}
