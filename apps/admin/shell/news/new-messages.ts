/** Decides which incoming messages are announced. Alarms and urgent messages are left to `UrgentAlert`. */

import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { addsMention } from '@holdfast/api/contract/mentions'
import { notifies } from '@holdfast/api/contract/notifications'
import { isUnreadReply } from '@holdfast/api/contract/preferences'
import { isOneToOne, preferencesOf } from '../../live/channels/preferences.ts'
import type { LiveState, WaitingMessage } from '../../live/live-state.ts'

/** A message that is read within this time, on any device, is not announced. */
export const settleMs = 1_000
/** Queued messages that are remembered, so that they are not announced again when they are stored. */
const queuedMax = 1_000

export interface NewMessage {
  channel: ChannelState
  /** Null while it is queued at an edge node. */
  seq: number | null
  /** Of an edit: the sequence of its message. */
  target?: number | undefined
  isMention: boolean
  isHighPriority: boolean
}

export interface MessageSource {
  readonly state: Pick<LiveState, 'channels' | 'waiting' | 'me' | 'quietHours' | 'link'>
  onIncoming(handler: (entry: Entry | WaitingMessage) => void): () => void
}

/** Announces a burst in one channel once. Returns the function that stops watching. */
export function watchNewMessages(source: MessageSource, announce: (message: NewMessage) => void): () => void {
  const due = new Map<string, { entry: Entry | WaitingMessage; message: Omit<NewMessage, 'channel'> }[]>()
  const queued = new Set<string>()
  const settle = (id: string) => {
    const burst = due.get(id) ?? []
    due.delete(id)
    const channel = source.state.channels.get(id)
    if (channel === undefined) return
    const preferences = preferencesOf(source.state, id)
    const unread = burst.filter(
      ({ entry }) => !('seq' in entry) || entry.seq > channel.read || isUnreadReply(entry, preferences),
    )
    const chosen = unread.findLast(({ message }) => message.isMention) ?? unread.at(-1)
    if (chosen) announce({ ...chosen.message, channel })
  }
  const stop = source.onIncoming((entry) => {
    const { state } = source
    const { me, quietHours } = state
    const channel = state.channels.get(entry.channel)
    const key = `${entry.from} ${entry.id}`
    const rings = entry.priority === 'urgent' || entry.data?.ack !== undefined
    if (queued.has(key) || 'refused' in entry || rings || !channel || !me) return
    const isMention = addsMention(entry, me)
    const level = preferencesOf(state, channel.id).notify
    const isDirect = isOneToOne(channel)
    if (
      !notifies(entry, { personId: me.id, level, isDirect, isMentioned: isMention, quietHours }, Date.now())
    )
      return
    const seq = 'seq' in entry ? entry.seq : null
    if (seq === null) {
      queued.add(key)
      for (const oldest of queued) if (queued.size <= queuedMax || !queued.delete(oldest)) break
      // An edge node repeats its whole queue to each new connection.
      if (state.link.state !== 'live') return
    }
    const target = entry.kind === 'edit' ? entry.target : undefined
    if (!due.has(channel.id)) {
      due.set(channel.id, [])
      setTimeout(settle, settleMs, channel.id)
    }
    due
      .get(channel.id)
      ?.push({ entry, message: { seq, target, isMention, isHighPriority: entry.priority === 'high' } })
  })
  return () => {
    stop()
    due.clear()
  }
}
