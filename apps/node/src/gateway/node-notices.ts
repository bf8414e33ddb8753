import type { ServerFrame } from '@holdfast/api/contract/frames'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Holds } from '../data/holds.ts'
import type { Part } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import { wording } from '../platform/texts.ts'
import type { Gateway } from './gateway.ts'
import type { LiveQueries } from './live/live-queries.ts'

/** Tells clients that this node takes no changes, and why, or that it takes them again. */
const quorumNotice = (reason: Text | null): ServerFrame => ({
  t: 'notice',
  level: reason === null ? 'info' : 'alert',
  code: 'quorum',
  ...wording(reason ?? msg`This node accepts writes again.`),
})

const unreadyFor = (reason: Text | null) => ({
  unready: reason === null ? null : { reason: inEnglish(reason) },
})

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
  standing: Pick<Standing, 'readOnly' | 'remoteCore'>
  gateway: Pick<Gateway, 'broadcast' | 'lineChanged' | 'drain'>
}): Part & { changed(): void; coreChecked(): void } {
  /** Why nothing can be stored here, as clients were told last; null: it can. */
  let told: string | null | undefined
  let wasLive = false
  const tell = () => {
    const reason = standing.readOnly()
    const english = reason && inEnglish(reason)
    if (english !== told) gateway.broadcast(quorumNotice(reason))
    told = english
  }
  return {
    name: 'line',
    status: () => {
      const { isLive, refused } = standing.remoteCore?.state ?? {}
      // A gateway whose core node is read-only still serves.
      const reason = standing.readOnly()
      return isLive && refused === null ? { readOnly: reason && inEnglish(reason) } : unreadyFor(reason)
    },
    coreChecked: () => {
      if ((standing.readOnly() === null) !== (told == null)) tell()
    },
    changed: () => {
      tell()
      gateway.lineChanged()
      const isLive = standing.remoteCore?.state.isLive === true
      if (isLive !== wasLive) liveQueries.changed('link')
      wasLive = isLive
      const refused = standing.remoteCore?.state.refused
      if (refused == null) return
      gateway.drain(refused)
      onRemoved()
    },
  }
}
