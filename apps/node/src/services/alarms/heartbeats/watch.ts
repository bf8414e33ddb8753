import * as z from 'zod'

const watchLimits = {
  /** Tolerates the jitter of a sender whose period equals its interval. */
  grace: { share: 0.05, minMs: 2000, maxMs: 5 * 60_000 },
  /** Time for senders to reconnect after downtime. */
  reconnectMs: 3000,
  /** The allowance after downtime in a silence that has already outlasted the interval. */
  lateAllowanceMs: 10 * 60_000,
} as const

export const versionDigits = 15
const amount = z
  .number()
  .min(0)
  .lt(10 ** versionDigits)

/** A node's knowledge of a program's last beat. It is sent between nodes, and stored. */
export const watchSchema = z.object({
  program: z.string().max(40),
  /** Of the setting under which the silence was counted. */
  setAt: amount,
  /** Orders the beats: a timestamp that never decreases. */
  version: amount.int(),
  beatAt: amount.nullable(),
  /** The ID of the edge node that heard the beat; null: the core. */
  site: z.string().max(40).nullable(),
  /** Observed since the beat, without downtime. */
  silentMs: amount,
  /** The part of the silence that downtime excuses. */
  excusedMs: amount,
})
export type Watch = z.infer<typeof watchSchema>

export const noSilence = { silentMs: 0, excusedMs: 0 } as const

/** The interval with its grace period. */
export function toleratedMs(everyMs: number): number {
  const { share, minMs, maxMs } = watchLimits.grace
  return everyMs + Math.min(maxMs, Math.max(minMs, everyMs * share))
}

export const isOverdue = ({ silentMs, excusedMs }: Watch, everyMs: number): boolean =>
  silentMs - excusedMs > toleratedMs(everyMs)

/** Postpones the deadline after downtime, in which a beat may have been lost. */
export function excuse(watch: Watch, everyMs: number): void {
  const { lateAllowanceMs, reconnectMs } = watchLimits
  const isLate = watch.silentMs > toleratedMs(everyMs)
  const allowanceMs = (isLate ? Math.min(everyMs, lateAllowanceMs) : everyMs) + reconnectMs
  watch.excusedMs = Math.max(watch.excusedMs, watch.silentMs + allowanceMs - everyMs)
}

/** The later beat wins. For the same beat, the node with less downtime has observed more. */
export function merge(own: Watch, reported: Watch): void {
  const other = reported.setAt === own.setAt ? reported : { ...reported, ...noSilence, setAt: own.setAt }
  if (other.version > own.version) Object.assign(own, other)
  if (other.version !== own.version) return
  own.silentMs = Math.max(own.silentMs, other.silentMs)
  own.excusedMs = Math.max(own.excusedMs, other.excusedMs)
  // A version that was taken from a stored alarm lacks these.
  if (own.beatAt === null) Object.assign(own, { beatAt: other.beatAt, site: other.site })
}
