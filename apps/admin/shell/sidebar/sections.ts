/** The order of the conversation list. */
import type { ChannelState } from '@holdfast/api/contract/frames'
import type { WaitingMessage } from '../../live/live-state.ts'

export const sectionNames = ['favourites', 'recent', 'archived'] as const
export type SectionName = (typeof sectionNames)[number]

export interface Row {
  id: string
  title: string
  section: SectionName
  isMuted: boolean
  activeAt: number
}

export const sectionOf = ({ archived, kind }: ChannelState, isFavourite: boolean): SectionName =>
  archived && kind !== 'direct' ? 'archived' : isFavourite ? 'favourites' : 'recent'

/** The time of the last message, stored or queued at this edge node. Reactions, edits, notices and thread-only replies do not count. */
export const activeAt = (channel: ChannelState, queued: readonly WaitingMessage[] = []): number =>
  queued.reduce(
    (newest, { kind, at, data }) => (kind === 'text' && !data?.threadOnly ? Math.max(newest, at) : newest),
    Math.max(channel.last?.at ?? 0, channel.activeAt ?? 0),
  )

const collator = new Intl.Collator(undefined, { numeric: true })

/** Newest first. Muted conversations follow the others, so that a busy one does not stay at the top. */
export const byRecency = (a: Row, b: Row): number =>
  Number(a.isMuted) - Number(b.isMuted) || b.activeAt - a.activeAt || collator.compare(a.title, b.title)

/** The current rows in the places that they have in `held`. New rows are appended. */
export function inHeldOrder<R extends Row>(rows: readonly R[], held: readonly R[] | null): readonly R[] {
  if (held === null) return rows
  const left = new Map(rows.map((row) => [row.id, row]))
  const kept = held.flatMap(({ id, section }) => {
    const row = left.get(id)
    left.delete(id)
    return row ? { ...row, section } : []
  })
  return [...kept, ...left.values()]
}
