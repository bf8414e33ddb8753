/** Alarms: inputs, and the service behind the procedures. */
import * as z from 'zod'
import type { AlarmHealthApi } from './alarm-health.ts'
import type { AlarmRecipient, AlarmView, UnstoredFrame } from './alarm-state.ts'
import type { AlarmTimeline } from './alarm-timeline.ts'
import { type Caller, reference, references } from './calls.ts'
import { type FaultPage, faultLimits, faultStates } from './fault-list.ts'
import { limits } from './limits.ts'
import { clientIdSchema, idSchema, lineSchema, priorities, seqSchema } from './names.ts'

/** A message by its sequence, or by its sender and client ID. */
export const alarmTarget = z.union([
  z.object({ channel: reference, seq: seqSchema }),
  z.object({ channel: reference, from: idSchema, id: clientIdSchema }),
])
export type AlarmTarget = z.infer<typeof alarmTarget>

export const alarmsQuery = z
  .object({
    channel: reference.optional(),
    /**
     * `open`: `closed` is null. `unacknowledged` adds the cleared alarms that nobody has acknowledged, and `all` every closed one.
     * `taken` lists only those that wait to be cleared.
     */
    state: z.enum(['open', 'all', 'taken', 'unacknowledged']).default('open'),
    /** With `channel`: the alarms of these messages, open or closed. A grouped message yields the alarm that it joined. */
    seqs: z.array(seqSchema).max(limits.pageEntries).optional(),
    /** Only the alarms that wait for the caller's answer, without those on `standby`. */
    waiting: z.boolean().optional(),
    /** Number of alarms to skip, for the next page. */
    offset: z.int().min(0).max(100_000).optional(),
    limit: z.int().min(1).max(limits.listRows).default(limits.listRows),
  })
  .prefault({})
export type AlarmsQuery = z.infer<typeof alarmsQuery>

export const faultsQuery = z
  .object({
    /** By default, all active faults. `ended` selects the history. */
    state: z.enum(faultStates).optional(),
    priority: z.enum(priorities).optional(),
    /** By default, all of the caller's conversations. */
    channels: references.optional(),
    /** The program or person that raised the alarm. */
    source: reference.optional(),
    /** Words that the text, the sender's name, the channel's name or the key must contain. */
    text: lineSchema(limits.searchLength).optional(),
    /** Number of active faults to skip. */
    offset: z.int().min(0).max(1_000_000).default(0),
    /** In the history: `next` of the previous page. */
    before: z
      .string()
      .regex(/^\d{1,15}-\d{1,10}-\d{1,10}$/, 'Use the value of `next` from the previous page.')
      .optional(),
    /** 0: only the counts. */
    limit: z.int().min(0).max(faultLimits.pageRows).default(faultLimits.defaultRows),
    withSources: z.boolean().optional(),
    withKeys: z.boolean().optional(),
  })
  .prefault({})
export type FaultsQuery = z.infer<typeof faultsQuery>

export const unreachableQuery = z.object({
  channel: reference,
  /** Has no effect: an alarm of any priority overrides a muted channel. */
  priority: z.enum(priorities).optional(),
})
export type UnreachableQuery = z.infer<typeof unreachableQuery>

export interface AlarmsApi extends AlarmHealthApi {
  /** Alarms in the caller's channels, newest first. With `seqs`, `forSeq` names the message that was asked for. `total` counts all pages of open alarms. */
  list(
    query: AlarmsQuery,
    caller: Caller,
  ): Promise<{ alarms: (AlarmView & { forSeq?: number })[]; total?: number }>
  /** The operator's list: 1 row per fault, by state and priority. Its history lists the newest first. */
  faults(query: FaultsQuery, caller: Caller): Promise<FaultPage>
  /** The list of the `unstored` frame, for a client whose own node cannot reach this one. */
  unstored(caller: Caller): Promise<Omit<UnstoredFrame, 't'>>
  /** For the sender and the channel's managers. */
  recipients(target: AlarmTarget, caller: Caller): Promise<{ alarm: AlarmView; recipients: AlarmRecipient[] }>
  /** Members of a channel, other than the caller, whom an alarm would not ring now. */
  unreachable(
    query: UnreachableQuery,
    caller: Caller,
  ): Promise<{ recipients: number; total: number; people: { id: string; displayName: string }[] }>
}

export interface AlarmTimelineApi {
  /** The events of an alarm and its escalations, for everyone who may read the alarm. */
  get(target: AlarmTarget, caller: Caller): Promise<AlarmTimeline>
}
