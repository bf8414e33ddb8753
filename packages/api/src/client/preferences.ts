import type { PreferenceChange } from '../contract/preferences.ts'
import type { Client } from './client.ts'
import { handOver, type Waiting } from './hand-over.ts'
import { createMessageIds } from './message-id.ts'

export interface PreferenceOptions {
  signal?: AbortSignal
  /** Called if the core refuses the operation after it was queued. */
  onRefused?: (error: Error) => void
}

/**
 * Changes the user's preferences for a channel.
 * @returns the operation if an edge node has queued it; null: it was applied
 * @throws HoldfastError
 */
export async function setPreferences(
  client: Client,
  channel: string,
  change: PreferenceChange,
  { signal, onRefused }: PreferenceOptions = {},
): Promise<Waiting | null> {
  const submit = (id: string) =>
    client.perform({ t: 'prefer', channel, ...change }, { id, ...(signal && { signal }) })
  const done = await handOver(client, createMessageIds()(), submit, onRefused)
  return 'pending' in done ? done : null
}
