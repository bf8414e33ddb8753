/**
 * What the nodes agree about the time. Each tells now and then what its clocks say; what a majority has reached is true as
 * long as most clocks are not ahead, so that no single one decides. Until the first such report, the time of a
 * batch is not limited.
 */
import type { ChannelRecord, Directory } from './directory.ts'
import { messageKey } from './keys.ts'

/** A batch of a cluster's log may be this far ahead of what the nodes agree about, which they tell more often. */
export const aheadMs = 20 * 60_000
const dayMs = 86_400_000

type Known = Pick<Directory, 'settings' | 'nodes'>

/** The greatest time that a majority has reached. */
const reached = (times: readonly number[]): number =>
  times.toSorted((a, b) => b - a)[Math.floor(times.length / 2)] ?? 0

/** The time by which entries and sessions are deleted; null: the log has none yet. */
export function certainTime(directory: Known): number | null {
  const told = directory.settings.get('time')
  // Who has told nothing yet has reached nothing.
  return told && reached([...directory.nodes.keys()].map((id) => told[id]?.certain ?? 0))
}

/** The latest time that a batch of a cluster's log can have. */
export function latestTime(directory: Known): number {
  const told = directory.settings.get('time') ?? {}
  const times = [...directory.nodes.keys()].flatMap((id) => told[id]?.now ?? [])
  // A node that is about to join has told nothing, and must not hold up the others.
  return times.length * 2 > directory.nodes.size ? reached(times) + aheadMs : Number.POSITIVE_INFINITY
}

/**
 * The oldest sequence that a channel's retention keeps at a time; entries' times never go back, so halving finds it.
 * @param timeAt time of the entry with a key
 */
export function keptFrom(
  channel: Pick<ChannelRecord, 'no' | 'floor' | 'head' | 'retentionDays'>,
  certain: number,
  timeAt: (key: number) => number | undefined,
): number {
  if (channel.retentionDays === null) return channel.floor
  return firstSince(channel, certain - channel.retentionDays * dayMs, timeAt)
}

/** The sequence of the first entry that is not older than `since`; behind the newest one when there is none. */
export function firstSince(
  channel: Pick<ChannelRecord, 'no' | 'floor' | 'head'>,
  since: number,
  timeAt: (key: number) => number | undefined,
): number {
  let low = channel.floor
  let high = channel.head + 1
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    const at = timeAt(messageKey(channel.no, middle))
    if (at === undefined || at < since) low = middle + 1
    else high = middle
  }
  return low
}
