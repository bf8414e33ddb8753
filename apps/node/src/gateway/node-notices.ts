import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Holds } from '../data/holds.ts'
import type { Part } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import type { Gateway } from './gateway.ts'
import type { LiveQueries } from './live/live-queries.ts'

/** Tells clients that this node takes no changes, and why, or that it takes them again. */
const quorumNotice = (reason: string | null): ServerFrame => ({
  t: 'notice',
  level: reason === null ? 'info' : 'alert',
  code: 'quorum',
  message: reason ?? 'This node accepts writes again.',
})

const unreadyFor = (reason: string | null) => ({ unready: reason === null ? null : { reason } })

/** Tells clients and /readyz when a node that is alone takes no changes for now. */
export const holdsPart = ({
  holds,
  gateway,
}: {
  holds: Holds
  gateway: Pick<Gateway, 'broadcast'>
}): Part => ({
  name: 'holds',
  start: () => holds.onChange((reason) => gateway.broadcast(quorumNotice(reason))),
  status: () => unreadyFor(holds.reason),
})

/** Tells clients and /readyz how the line of an edge node is, and whether anything can be stored there. */
export function linePart({
  standing,
  gateway,
  liveQueries,
  onRemoved,
}: {
  liveQueries: Pick<LiveQueries, 'changed'>
  onRemoved: () => void
  standing: Pick<Standing, 'readOnly' | 'home'>
  gateway: Pick<Gateway, 'broadcast' | 'lineChanged' | 'drain'>
}): Part & { changed(): void; coreChecked(): void } {
  /** Why nothing can be stored here, as clients were told last; null: it can. */
  let told: string | null | undefined
  let wasLive = false
  const tell = () => {
    const reason = standing.readOnly()
    if (reason !== told) gateway.broadcast(quorumNotice(reason))
    told = reason
  }
  return {
    name: 'line',
    status: () => {
      const { isLive, refused } = standing.home?.state ?? {}
      // A gateway whose core node is read-only still serves.
      return isLive && refused === null ? { readOnly: standing.readOnly() } : unreadyFor(standing.readOnly())
    },
    coreChecked: () => {
      if ((standing.readOnly() === null) !== (told == null)) tell()
    },
    changed: () => {
      tell()
      gateway.lineChanged()
      const isLive = standing.home?.state.isLive === true
      if (isLive !== wasLive) liveQueries.changed('link')
      wasLive = isLive
      const refused = standing.home?.state.refused
      if (refused == null) return
      gateway.drain(refused)
      onRemoved()
    },
  }
}
