/**
 * What the browser holds of one channel: a contiguous window of entries. Everything here is pure, so that the order of
 * pages and live entries can be tested.
 */

import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { isChange } from '@holdfast/api/contract/protocol'
import { withReaction } from '@holdfast/api/contract/reactions'
import { changesDistantReply, isThreadOnly, withDistantReply, withoutChangedReply } from './reply-counts.ts'

/** Timeline rows kept in the window. Beyond it, the far end is dropped, and fetched again when the user scrolls there. */
export const windowRowsMax = 300
/** Including the entries without a row: changes and thread-only replies. */
export const windowEntriesMax = 1500

/** Whether the channel's timeline shows the entry. */
export const hasRow = (entry: Entry): boolean => !isChange(entry.kind) && !isThreadOnly(entry)

/** Gives a row to the thread-only replies whose root the user cannot read, because no link leads to their thread. */
function withOrphansShown(entries: readonly Entry[], floor: number): readonly Entry[] {
  const isOrphan = (entry: Entry) => isThreadOnly(entry) && (entry.data?.thread?.root ?? floor) < floor
  if (!entries.some(isOrphan)) return entries
  return entries.map((entry) => {
    const { threadOnly: _, ...data } = entry.data ?? {}
    return isOrphan(entry) ? { ...entry, data } : entry
  })
}

/** Cuts a window to its limits. Entries without a row never displace rows: the oldest of them are dropped, leaving gaps. */
export function limited(
  entries: readonly Entry[],
  keep: 'older' | 'newer',
  max = { rows: windowRowsMax, entries: windowEntriesMax },
): readonly Entry[] {
  const rows = entries.filter(hasRow)
  const cut = rows.at(keep === 'older' ? max.rows : -max.rows - 1)?.seq
  const kept =
    cut === undefined ? entries : entries.filter(({ seq }) => (keep === 'older' ? seq < cut : seq > cut))
  let excess = kept.length - max.entries
  return excess <= 0 ? kept : kept.filter((entry, index) => index === 0 || hasRow(entry) || excess-- <= 0)
}

export interface Conversation {
  /** Sorted by sequence. No row is missing between the first and the last. */
  entries: readonly Entry[]
  /** Oldest sequence that retention has left. */
  floor: number
  /** Newest sequence known to exist. */
  head: number
  /** It comes from the browser's store and is replaced when the connection is restored. */
  isOffline?: true
  /** The channel's `historyVersion` when the window was read. */
  historyVersion?: number | undefined
  /** An entry has changed the window in a way that only the node can compute. */
  needsReread?: true
}

export const emptyConversation: Conversation = { entries: [], floor: 1, head: 0 }

export interface EntryPage {
  entries: readonly Entry[]
  floor: number
  head: number
}

/** Whether the window reaches the newest entry, so that a live entry can be appended to it. */
export function reachesHead(state: Conversation): boolean {
  return (state.entries.at(-1)?.seq ?? state.head) >= state.head
}

/** Whether there may be entries above the window that are not loaded yet. */
export function hasOlder(state: Conversation): boolean {
  const oldest = state.entries[0]
  return oldest !== undefined && oldest.seq > Math.max(1, state.floor)
}

export const isOutdated = (state: Conversation, channel: ChannelState): boolean =>
  state.needsReread === true || state.historyVersion !== channel.historyVersion

/** A notice with a target changes how the messages from there on are shown. */
export const outdatesEarlier = ({ kind, target }: Entry): boolean => kind === 'notice' && target !== undefined

/** The window without the expired entries; undefined if nothing is left of it. */
export function aboveFloor(state: Conversation, floor: number): Conversation | undefined {
  if (floor <= state.floor) return state
  const entries = state.entries.filter(({ seq }) => seq >= floor)
  return entries.length === 0 ? undefined : { ...state, floor, entries: withOrphansShown(entries, floor) }
}

/** Applies an edit, deletion or reaction, if it acts on this entry. */
export function revise(entry: Entry, change: Entry): Entry {
  if (isChange(entry.kind) || entry.seq !== change.target || entry.deleted) return entry
  if (change.kind === 'reaction') return { ...entry, reactions: withReaction(entry.reactions ?? [], change) }
  if ((entry.revision ?? 0) >= change.seq) return entry
  const { files: _, data: __, reactions, ...rest } = entry
  const revised = { ...rest, revision: change.seq, ...(change.lostNode && { lostNode: change.lostNode }) }
  return change.kind === 'delete'
    ? { ...revised, body: '', deleted: true, ...(isThreadOnly(entry) && { data: { threadOnly: true } }) }
    : {
        ...revised,
        body: change.body,
        ...(reactions && { reactions }),
        ...(change.files && { files: change.files }),
        ...(change.data && { data: change.data }),
      }
}

/** Puts a page in place of the window: the newest page, or one around an entry that was searched for. */
export function showPage(page: EntryPage): Conversation {
  return {
    entries: withOrphansShown(page.entries, page.floor),
    floor: page.floor,
    head: Math.max(page.head, page.entries.at(-1)?.seq ?? 0),
  }
}

/**
 * Joins a page to the window's upper or lower end; the other end is cut to the bound. Overlap is harmless; a page that
 * was asked for beside another window, which has been replaced since, is left out.
 */
export function extend(state: Conversation, page: Conversation, side: 'older' | 'newer'): Conversation {
  const [first, last] = [page.entries[0], page.entries.at(-1)]
  const [oldest, newest] = [state.entries[0], state.entries.at(-1)]
  if (first && last && oldest && newest && (first.seq > newest.seq + 1 || last.seq < oldest.seq - 1))
    return state
  const bySeq = new Map<number, Entry>()
  for (const entry of [...state.entries, ...page.entries]) {
    const known = bySeq.get(entry.seq)
    if (known === undefined || (known.revision ?? 0) <= (entry.revision ?? 0)) bySeq.set(entry.seq, entry)
  }
  const merged = [...bySeq.values()].sort((a, b) => a.seq - b.seq)
  const floor = Math.max(state.floor, page.floor)
  const retained = merged.filter(({ seq }) => seq >= floor)
  return {
    ...state,
    ...(page.needsReread && { needsReread: true }),
    entries: limited(withOrphansShown(retained, floor), side),
    floor,
    head: Math.max(state.head, page.head),
  }
}

/**
 * Takes one live entry. It is appended when it follows the window's last; otherwise only the head moves, and the
 * view fetches what lies between when the person goes there.
 */
export function receive(state: Conversation, entry: Entry): Conversation {
  const last = state.entries.at(-1)
  const contiguous = last === undefined ? state.head + 1 >= entry.seq : entry.seq === last.seq + 1
  const revised = isChange(entry.kind)
    ? withoutChangedReply(state.entries, entry).map((known) => revise(known, entry))
    : state.entries
  const entries = contiguous ? limited([...revised, entry], 'newer') : withDistantReply(revised, entry)
  return {
    ...state,
    ...((outdatesEarlier(entry) || changesDistantReply(state.entries, entry)) && { needsReread: true }),
    entries: withOrphansShown(entries, state.floor),
    head: Math.max(state.head, entry.seq),
  }
}

/**
 * The read receipt after the messages `shown` were on the screen. It passes only those, the user's own, and entries without a row.
 */
export function readThrough(
  { entries, floor }: Conversation,
  { read, shown, me }: { read: number; shown: ReadonlySet<number>; me: string },
): number {
  let upTo = Math.max(read, floor - 1)
  for (const entry of entries) {
    if (entry.seq <= upTo) continue
    if (entry.seq > upTo + 1 || !(shown.has(entry.seq) || !hasRow(entry) || entry.from === me)) break
    upTo = entry.seq
  }
  return upTo
}
