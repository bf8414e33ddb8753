import { deflateRawSync } from 'node:zlib'
import type { EdgeCost, EdgesApi } from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ChannelRecord, Directory, EdgeRecord } from '../../../../state/directory.ts'
import { isInScope } from '../../../../state/edge-scope.ts'
import type { Feed } from '../feed/feed.ts'

export type Scope = Pick<EdgeRecord, 'channels' | 'groups' | 'days'>

const dayMs = 86_400_000
/** Of so many days the traffic is known. */
const knownDays = 7
/** Entries whose size on the line is measured. */
const sampled = 500
/** What the record of a person or channel takes on the line. */
const recordBytes = 60
/** What a message brings along when it comes by itself: its frame, the answer and the marks of those who have it. */
const overheadBytes = 60

/** Of an edge node that there is, or as it is asked for. @throws HoldfastError `not-found` */
export function scopeOf(value: Parameters<EdgesApi['cost']>[0], { edges }: Pick<Directory, 'edges'>): Scope {
  const set = (ids: readonly string[] | null) => (ids === null ? null : new Set(ids))
  if (!('id' in value)) return { channels: set(value.channels), groups: set(value.groups), days: value.days }
  const edge = edges.get(value.id)
  if (edge === undefined) throw new HoldfastError('not-found', 'There is no such edge node.')
  return edge
}

/** What a scope costs on the line, by the traffic of the last days. Files are not included. */
export function costOf(
  scope: Scope,
  { directory, feed, now }: { directory: Directory; feed: Feed; now: number },
): EdgeCost {
  const channels = [...directory.channels.values()].filter((each) => isInScope(directory, scope, each))
  const since = (channel: ChannelRecord, days: number) => {
    const from = now - days * dayMs
    // Looking for the first entry since then takes a dozen reads; most channels have had none.
    return channel.lastAt < from ? 0 : Math.max(0, channel.head + 1 - feed.firstSince(channel, from))
  }
  const sum = (count: (channel: ChannelRecord) => number) =>
    channels.reduce((total, channel) => total + count(channel), 0)
  const { days } = scope
  const first = sum((each) => (days === null ? each.head + 1 - each.floor : since(each, days)))
  const lately = sum((each) => since(each, knownDays))
  const each = entryBytes(channels, feed)
  // Staff have not chosen the conversations in which they get alerts.
  const forAlerts = Object.values(directory.settings.get('alerts.recipients'))
  return {
    channels: channels.filter(({ id }) => !forAlerts.includes(id)).length,
    firstBytes: Math.round(first * each + (channels.length + directory.people.size) * recordBytes),
    dayBytes: Math.round((lately / knownDays) * (each + overheadBytes)),
  }
}

/** What an entry takes, compressed with its neighbours, as the newest of the busiest channels show. */
function entryBytes(channels: readonly ChannelRecord[], feed: Feed): number {
  const entries: unknown[] = []
  for (const { no, head } of channels.toSorted((a, b) => b.head - a.head)) {
    const limit = sampled - entries.length
    if (limit <= 0) break
    entries.push(...feed.entries(no, { after: Math.max(0, head - limit), until: head, limit, at: 0 })[2])
  }
  return entries.length === 0 ? 0 : deflateRawSync(JSON.stringify(entries)).length / entries.length
}
