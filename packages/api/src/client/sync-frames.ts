import { clientLimits } from '../contract/client-limits.ts'
import type { ClientFrame } from '../contract/frames.ts'
import type { Gap } from './entry-feed.ts'

type SyncFrame = Extract<ClientFrame, { t: 'sync' }>

/** Asks for what comes after `positions`, in as few frames as the protocol allows; the first one tells what was given up. */
export function syncFrames(positions: Readonly<Record<string, number>>, undone: readonly Gap[]): SyncFrame[] {
  const since = Object.entries(positions)
  const frames: SyncFrame[] = []
  for (let i = 0; i === 0 || i < since.length; i += clientLimits.syncChannels)
    frames.push({ t: 'sync', since: Object.fromEntries(since.slice(i, i + clientLimits.syncChannels)) })
  const [first] = frames
  if (first !== undefined && undone.length > 0)
    first.lost = Object.fromEntries(
      undone
        .slice(0, clientLimits.syncChannels)
        .map(({ channel, from, to }) => [channel, [from, to]] as const),
    )
  return frames
}
