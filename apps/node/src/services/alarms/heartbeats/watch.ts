import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import * as z from 'zod'

const watchLimits = {
  /** Tolerates the jitter of a sender whose period equals its interval. */
  grace: { share: 0.05, minMs: 2000, maxMs: 5 * 60_000 },
  /** Time for senders to reconnect after downtime. */
  reconnectMs: 3000,
  /** The allowance after downtime in a silence that has already outlasted the interval. */
  lateAllowanceMs: 10 * 60_000,
  /** Characters of a failure's message. A log usually has its error at the end. */
  messageStart: 500,
  messageEnd: 1500,
} as const

const versionDigits = 15
const amount = z
  .number()
  .min(0)
  .lt(10 ** versionDigits)

/** A node's knowledge of a program's last beat. It is sent between nodes, and stored. */
export const watchSchema = z.object({
  /** See `watchId`. */
  program: z.string().max(100),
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
  /** The latest failed run, unless a success has followed. `at` orders it like `version`. */
  failure: z.object({ at: amount.int(), text: z.string().max(2500), heading: optionalNodeText }).optional(),
  /** Orders the latest success among the failures. */
  succeededAt: amount.int().optional(),
})
export type Watch = z.infer<typeof watchSchema>

/** The watch of a whole program has the program's ID. */
export const watchId = (programId: string, address?: string): string =>
  address === undefined ? programId : `${programId} ${address}`

export function parseWatchId(id: string): { programId: string; address: string | undefined } {
  const [programId = '', address] = id.split(' ')
  return { programId, address }
}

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

export function failureText(heading: string, message: string): string {
  const { messageStart, messageEnd } = watchLimits
  const isLong = message.length > messageStart + messageEnd
  const shown = isLong ? `${message.slice(0, messageStart)}\n[…]\n${message.slice(-messageEnd)}` : message
  return `${heading}\n${shown}`.trim().toWellFormed()
}

/** The later beat wins, and so does the later run. For the same beat, the node with less downtime has observed more. */
export function merge(own: Watch, { failure, succeededAt = 0, ...reported }: Watch): void {
  if (failure && failure.at > (own.failure?.at ?? 0)) own.failure = failure
  if (succeededAt > (own.succeededAt ?? 0)) own.succeededAt = succeededAt
  if (own.failure && own.failure.at < (own.succeededAt ?? 0)) own.failure = undefined
  const other = reported.setAt === own.setAt ? reported : { ...reported, ...noSilence, setAt: own.setAt }
  if (other.version > own.version) Object.assign(own, other)
  if (other.version !== own.version) return
  own.silentMs = Math.max(own.silentMs, other.silentMs)
  own.excusedMs = Math.max(own.excusedMs, other.excusedMs)
  // A version that was taken from a stored alarm lacks these.
  if (own.beatAt === null) Object.assign(own, { beatAt: other.beatAt, site: other.site })
}
