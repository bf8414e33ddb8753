/** Finds the pages that a pager has missed. Nothing is stored per pager: they are read from the channels. */
import type { Entry } from '@holdfast/api/contract/frames'
import type { RemoteCore } from '../../../../data/standing.ts'
import type { Reader } from '../../../../reader/reader.ts'
import { firstReadable } from '../../../../state/conversation.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { Pager } from '../pager-registry.ts'
import { positionOf, timeOf } from './event-ids.ts'
import type { LatePages } from './late-pages.ts'
import { laneOf, recentPages } from './message-tray.ts'
import { keepNewest, type Page, type PageRules, pageOf, queuedPages, scanLimitPage } from './pages.ts'

/** One request considers this many of the newest alarms, urgent messages, all-clears and other pages each. */
const maxPages = 500

/** `from`: milliseconds since 1970, inclusive. */
export type Since = 'none' | 'latest' | { from: number } | { after: string }

export interface CatchUpOptions {
  directory: Directory
  reader: Pick<Reader, 'askFor'>
  rules: PageRules
  remoteCore: Pick<RemoteCore, 'pending' | 'state'> | null
  /** Null on a core node, where the times of entries never decrease. */
  late: LatePages | null
  /** Limits the search to some of the user's channels. */
  includes?: (channelId: string) => boolean
  /** At an edge node: reads the pages of the channels that it does not replicate. */
  readForwarded?: (from: number) => Promise<Page[]> | undefined
}

/** @returns oldest first */
export async function missedPages(
  options: CatchUpOptions,
  pager: Pager,
  since: Exclude<Since, 'none'>,
): Promise<Page[]> {
  if (since === 'latest') return (await pagesFrom(options, pager, 0)).slice(-1)
  if ('from' in since) return await pagesFrom(options, pager, since.from)
  const { late } = options
  const time = timeOf(since.after)
  const pages = await pagesFrom(options, pager, late?.rewind(time) ?? time)
  const last = pages.find(({ id }) => id === positionOf(since.after))?.entry
  if (last === undefined) return pages
  // A site delivers a queued message before the entries that the core stored ahead of it.
  if (late !== null && last.writtenAt !== undefined) return pages.filter(({ entry }) => entry !== last)
  // Within one millisecond, only the order in a channel is known.
  return pages.filter(({ entry }) =>
    entry.channel === last.channel && entry.seq > 0
      ? entry.seq > last.seq
      : late !== null || entry.at >= last.at,
  )
}

/** The last pages up to a time, whose notifications may still be on the phone. Their texts are omitted. */
export async function earlierPages(options: CatchUpOptions, pager: Pager, until: number): Promise<Page[]> {
  const stored = await readPages(options, pager, { from: pager.createdAt, until, limit: recentPages })
  const queue = options.remoteCore?.state.waiting ? await options.remoteCore.pending() : []
  const rings = (page: Page) => page.entry.at <= until && options.rules.rings(page, pager)
  return [
    ...stored.filter(rings),
    ...queuedPages(queue, options.directory, options.rules).filter(rings).slice(-recentPages),
  ]
}

async function pagesFrom(options: CatchUpOptions, pager: Pager, time: number): Promise<Page[]> {
  const { directory, rules, remoteCore } = options
  const forwarded = (await options.readForwarded?.(time)) ?? []
  // The queue is read first, so that a message that is stored meanwhile appears twice rather than never.
  const queue = remoteCore?.state.waiting ? await remoteCore.pending() : []
  const stored = await readPages(options, pager, { from: Math.max(time, pager.createdAt), limit: maxPages })
  const ids = new Set(stored.map(({ id }) => id))
  const queued = queuedPages(queue, directory, options.rules).filter(
    ({ id, entry }) => entry.at >= time && !ids.has(id),
  )
  const rings = (page: Page) => rules.rings(page, pager)
  const newestQueued = Object.values(Object.groupBy(queued.filter(rings), laneOf))
    .flatMap((pages) => keepNewest(pages, maxPages))
    .sort((a, b) => a.entry.at - b.entry.at)
  const own = [...stored.filter(rings), ...newestQueued]
  return forwarded.length === 0 ? own : [...own, ...forwarded].sort((a, b) => a.entry.at - b.entry.at)
}

async function readPages(
  { directory, reader, remoteCore, includes }: CatchUpOptions,
  { personId, personNo }: Pager,
  range: { from: number; until?: number; limit: number },
): Promise<Page[]> {
  const channels = [...directory.channelsOf(personNo)]
    .filter((channel) => channel.head > 0 && (remoteCore !== null || channel.lastAt >= range.from))
    .filter(({ id }) => includes?.(id) ?? true)
    .map((channel) => ({
      id: channel.id,
      channelNo: channel.no,
      after: firstReadable(channel, personNo) - 1,
      isDirect: channel.kind === 'direct',
    }))
  if (channels.length === 0) return []
  const user = { id: personId, groups: directory.groupIdsOf(personId) }
  const messages = await reader.askFor(personId, 'pagerMessages', { user, channels, ...range })
  return messages.map(({ text, omitted, isScanLimit }) => {
    const entry = JSON.parse(text) as Entry
    if (isScanLimit) return scanLimitPage(entry)
    return { ...pageOf(entry, directory.channels.get(entry.channel)), ...(omitted && { omitted }) }
  })
}
