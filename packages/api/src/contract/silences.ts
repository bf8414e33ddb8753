/** Maintenance silences. The operations `silence` and `endSilence` change them. */
import * as z from 'zod'
import { type Caller, reference } from './calls.ts'

export const silencesQuery = z.object({ channel: reference.optional() }).prefault({})
export type SilencesQuery = z.infer<typeof silencesQuery>

export interface SilenceView {
  /** The client ID of its `silence` operation. */
  id: string
  channel: string
  channelName: string
  /** Null: any sender of `alarmKey`. */
  source: { id: string; name: string; displayName: string } | null
  /** Null: all messages of `source`. */
  alarmKey: string | null
  /** It shelves 1 fault, so anyone who may acknowledge can end it. */
  shelved?: true
  reason: string
  /** Display name of its author. */
  by: string
  at: number
  until: number
  remainingMs: number
  /** Unacknowledged alarms that will ring at its end. */
  openAlarms: number
  canEnd: boolean
}

export interface SilencesApi {
  /** The active silences in the caller's channels, by their end. */
  list(query: SilencesQuery, caller: Caller): Promise<{ silences: SilenceView[] }>
}
