/**
 * Decides whether another node has stored an alarm already, and whether an all-clear may close the stored faults.
 *
 * 1. A stored message matches an alarm by its fingerprint, and by the device's stamp or the time of receipt.
 * 2. If a later message has replaced that state, the alarm may also be its return. It is a copy only with evidence of the order.
 * 3. An all-clear closes only faults that this node had received or applied before it.
 */
import type { Received, SpooledAlarm } from '../alarm.ts'
import { type Entry, historyLimits, isOtherDevice, mayReplace, originOf } from './entry.ts'

export const copyLimits = {
  /** The time for which a device may retry a node with a stamped alarm. */
  stampMs: 24 * 3_600_000,
  /** An all-clear that equals one that only other nodes have received may be a retry for this long. */
  retryMs: 3_600_000,
  /** 2 times of receipt prove an order beyond this difference, plus `drift` of the wait. */
  orderMs: 1000,
  /** The facility's time runs this much slower while it is ahead of the clock. */
  drift: 0.02,
} as const

export interface Comparison {
  alarm: Received
  /** The alarm's current record, and those of its device that wait behind it. */
  queue: readonly SpooledAlarm[]
  /** The present time minus the monotonic wait, because the clock may have been wrong during an isolation. */
  receivedAt: number
  waitedMs: number
  /** The stream's latest messages. */
  recent: readonly Entry[]
  /** Up to `historyLimits.messages` that follow a message. */
  after(entry: Entry): Entry[]
  /** Whether the message stands for an earlier alarm of this node. */
  isClaimed(entry: Entry): boolean
}

/**
 * @param identical the messages with the alarm's fingerprint, oldest first
 * @param isOutdated it is an all-clear that could close nothing, so its order needs no evidence
 */
export function findCopy(
  comparison: Comparison,
  identical: readonly Entry[],
  isOutdated: boolean,
): Entry | 'doubtful' | undefined {
  const { alarm, waitedMs, isClaimed } = comparison
  const unclaimed = identical.filter((entry) => !isClaimed(entry))
  const stamped = unclaimed.find((entry) => hasSameStamp(comparison, entry))
  // A repeat that has joined the waiting alarm may be a return.
  if (stamped && comparison.queue[0]?.repeatedAt === undefined) return stamped
  const matches = stamped ? [stamped] : unclaimed.filter((entry) => isSimultaneous(comparison, alarm, entry))
  const isCurrent = (entry: Entry, withoutSuccessor: boolean) => {
    const successor = successorOf(comparison, entry)
    return successor ? precedes(comparison, successor) : withoutSuccessor
  }
  // The other node stores no message for a repeat.
  const repeated = identical.findLast((entry) => isDroppedRepeatOf(comparison, entry))
  // Claiming a later match would let a delayed all-clear close it.
  const match = matches.some((entry) => isOutdated || isCurrent(entry, true)) ? matches[0] : undefined
  const successorSeq = (repeated && successorOf(comparison, repeated))?.seq ?? Infinity
  if (match && match.seq < successorSeq) return match
  if (repeated && isCurrent(repeated, waitedMs > historyLimits.skewMs)) return repeated
  if (match) return match
  return matches.length > 0 || successorSeq < Infinity ? 'doubtful' : undefined
}

/**
 * @param reports the messages with the all-clear's key, oldest first
 * @param appliedSeq the stream's latest message that this node had applied when it received the all-clear
 */
export function effectOfAllClear(
  comparison: Comparison,
  reports: readonly Entry[],
  appliedSeq: number,
): 'none' | 'closes' | 'outdated' {
  const { alarm, receivedAt, isClaimed } = comparison
  const cleared = reports.findLast(({ allClear }) => allClear)
  const open = reports.filter(
    ({ allClear, seq, at }) => !allClear && (seq > (cleared?.seq ?? 0) || at > (cleared?.clearsUntil ?? at)),
  )
  if (open.length === 0) return 'none'
  const { fingerprint } = originOf(alarm)
  const mayBeRetry = reports.some(
    (entry) =>
      entry.fingerprint === fingerprint &&
      !isClaimed(entry) &&
      (alarm.stamp && entry.stamp
        ? alarm.stamp === entry.stamp || isSimultaneous(comparison, alarm, entry)
        : receivedAt - entry.at < copyLimits.retryMs),
  )
  const isOlder = (entry: Entry) =>
    (entry.seq <= appliedSeq && !mayBeRetry) ||
    (isClaimed(entry) && (entry.receivedAt ?? 0) <= receivedAt + copyLimits.orderMs)
  return open.every(isOlder) ? 'closes' : 'outdated'
}

/** A stopped clock gives all events 1 stamp, so the device must have used another, and this one only once for the text. */
function hasSameStamp({ alarm, recent, after }: Comparison, entry: Entry): boolean {
  if (alarm.stamp === undefined || entry.stamp !== alarm.stamp) return false
  const isOther = isOtherDevice(alarm)
  const own = [...recent, ...after(entry)].filter(
    (each) => each.protocol === entry.protocol && !isOther(each),
  )
  return (
    own.some(({ stamp }) => stamp && stamp !== entry.stamp) &&
    !own.some(
      ({ id, stamp, fingerprint, allClear }) =>
        id !== entry.id && stamp === entry.stamp && (allClear || fingerprint === entry.fingerprint),
    )
  )
}

/** A message without a time of receipt, such as a single node stores, may have waited for any time. */
function isSimultaneous({ alarm, receivedAt }: Comparison, queued: SpooledAlarm, entry: Entry): boolean {
  const at = receivedAt + queued.at - alarm.at
  return (entry.receivedAt == null ? at - entry.at : Math.abs(at - entry.receivedAt)) <= historyLimits.skewMs
}

const isDroppedRepeatOf = ({ alarm, receivedAt }: Comparison, entry: Entry): boolean =>
  alarm.run === 'continues' &&
  (entry.receivedAt ?? entry.at) <= receivedAt &&
  receivedAt - (entry.receivedAt ?? entry.at) < historyLimits.repeatMs + historyLimits.skewMs

/** The first message that may have replaced the entry's state. If the search reaches its limit, the last one stands for the rest. */
function successorOf({ alarm, after }: Comparison, entry: Entry): Entry | undefined {
  const later = after(entry)
  const replaces = mayReplace(alarm)
  const isEarlier = ({ allClear, receivedAt }: Entry) =>
    !allClear && (receivedAt ?? Infinity) < (entry.receivedAt ?? 0) - historyLimits.skewMs
  return later.find((each) => replaces(each) && !isEarlier(each)) ?? later[historyLimits.messages - 1]
}

/** Whether the device sent the alarm before the message. */
function precedes(comparison: Comparison, entry: Entry): boolean {
  const { alarm, queue, receivedAt, waitedMs, isClaimed } = comparison
  const isCopy = (queued: SpooledAlarm) =>
    queued.fingerprint.startsWith(entry.fingerprint) &&
    ((queued.stamp && queued.stamp === entry.stamp) || isSimultaneous(comparison, queued, entry))
  if (!isClaimed(entry) && queue.slice(1).some(isCopy)) return true
  const repeatedAt = receivedAt + Math.abs((queue[0]?.repeatedAt ?? alarm.at) - alarm.at)
  const marginMs = copyLimits.orderMs + waitedMs * copyLimits.drift
  return !alarm.isRestored && (entry.receivedAt ?? 0) > repeatedAt + marginMs
}
