/** Mentions that this browser has shown. The read receipt cannot cover them while older messages of the channel are unread. */

import { unreadMentions } from '@holdfast/api/client/unread-mentions'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { useSyncExternalStore } from 'react'
import { once } from '../../../lib/once.ts'
import { browserItems } from '../../../lib/storage/items.ts'
import type { LiveState } from '../../../live/live-state.ts'
import { StoredKeys } from '../../../live/offline/stored-keys.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'

const seen = once(() => new StoredKeys(browserItems, 'holdfast-seen-mentions'))
const keyOf = (person: string | undefined, channel: string, seq: number) => `${person} ${channel} ${seq}`
const listeners = new Set<() => void>()
let revision = 0
const readRevision = () => revision

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

export function markMentionsSeen(
  { me, channels }: LiveState,
  channel: string,
  shown: readonly number[],
): void {
  const { mentions = [], read = 0 } = channels.get(channel) ?? {}
  const keys = mentions
    .filter((seq) => seq > read && shown.includes(seq))
    .map((seq) => keyOf(me?.id, channel, seq))
  if (keys.every((key) => seen().has(key))) return
  seen().add(keys)
  revision += 1
  for (const listener of listeners) listener()
}

/** Returns the function that lists a channel's unread mentions. One in a thread stays unread with its thread. */
export function useUnreadMentions(): (channel: ChannelState) => ReadonlySet<number> {
  const me = useLiveOr(undefined, (state) => state.me?.id)
  useSyncExternalStore(subscribe, readRevision, readRevision)
  return (channel) => {
    const { id, floor, preferences } = channel
    const inChannel = unreadMentions(channel).filter((seq) => !seen().has(keyOf(me, id, seq)))
    const inThreads = preferences?.unreadThreads?.flatMap(({ mention }) => mention ?? []) ?? []
    return new Set([...inChannel, ...inThreads].filter((seq) => seq >= floor))
  }
}
