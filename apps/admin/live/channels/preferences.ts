/** Selectors for the user's preferences in the live state. Operations that are queued at an edge node count at once. */

import { lastRead } from '@holdfast/api/client/unread'
import type { ChannelState } from '@holdfast/api/contract/frames'
import {
  type ChannelPreferences,
  type UnreadThread,
  withQueuedPreferences,
} from '@holdfast/api/contract/preferences'
import type { LiveState } from '../live-state.ts'
import { effectsIn } from '../outbox/waiting.ts'

type Source = Pick<LiveState, 'channels' | 'waiting'>

/** May return a new object each time: select one of its fields in `useLive`. */
export const preferencesOf = ({ channels, waiting }: Source, channel: string): ChannelPreferences =>
  withQueuedPreferences(channels.get(channel)?.preferences, effectsIn(waiting.get(channel)))

/** Returns a new array each time. Threads whose replies have expired are left out. */
export function unreadThreadsOf(state: Source, channel: string): UnreadThread[] {
  const floor = state.channels.get(channel)?.floor ?? 1
  return (preferencesOf(state, channel).unreadThreads ?? [])
    .filter(({ last }) => last >= floor)
    .map((thread) => (thread.first < floor ? { ...thread, first: thread.last } : thread))
}

/** In such a conversation every message counts as a mention. */
export const isOneToOne = ({ kind, peers }: ChannelState): boolean => kind === 'direct' && peers === undefined

export interface ChannelFlags {
  isFavourite: boolean
  /** Its notification level is `none`. */
  isMuted: boolean
  isMarkedUnread: boolean
  unreadThreads: number
}

export function flagsOf(state: Source, channel: string): ChannelFlags {
  const { favourite, notify, unreadFrom } = preferencesOf(state, channel)
  return {
    isFavourite: favourite === true,
    isMuted: notify === 'none',
    isMarkedUnread: unreadFrom !== undefined,
    unreadThreads: unreadThreadsOf(state, channel).length,
  }
}

/** The sequence below which the unread line stands when a channel is opened; null: there is no line. */
export function unreadLineOf(state: Source, channel: ChannelState): number | null {
  const { unreadFrom } = preferencesOf(state, channel.id)
  if (unreadFrom !== undefined) return unreadFrom - 1
  return channel.read < channel.head ? lastRead(channel) : null
}
