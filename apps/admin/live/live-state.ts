/**
 * Everything the message pages show that comes over the client protocol, and how each frame changes it. Pure functions
 * over one immutable state; messaging.ts keeps and feeds it.
 */
import type { Gap } from '@holdfast/api/client'
import { hasEnded, isSameMessage } from '@holdfast/api/client/queued'
import { afterReading, isMessageOfOthers } from '@holdfast/api/client/unread'
import type { ChannelState, CoreLinkState, Entry, ServerFrame } from '@holdfast/api/contract/frames'
import type { QuietHours } from '@holdfast/api/contract/preferences'
import { type Conversation, reachesHead } from './channels/conversation.ts'
import { withLast } from './channels/last-message.ts'
import { newest, withEntry } from './channels/unread.ts'
import {
  applyChannels,
  applyEntry,
  emptyStore,
  type MessageStore,
  withValue,
} from './messages/message-store.ts'
import type { WaitingMessage } from './outbox/operation.ts'

type ReadyFrame = Extract<ServerFrame, { t: 'ready' }>
type ReceiptsFrame = Extract<ServerFrame, { t: 'marks' }>
type ChannelFrame = Extract<ServerFrame, { t: 'channel' }>
type TypingFrame = Extract<ServerFrame, { t: 'typing' }>

export type { WaitingMessage }

/** A typing sign counts so long after the last one; the composer sends one every third of it. */
export const typingMs = 6_000

export interface Link {
  /** `waiting`: the connection is gone and is tried again; `stopped`: trying again is of no use. */
  state: 'connecting' | 'live' | 'waiting' | 'stopped'
  /** Milliseconds since 1970, by this computer's clock. */
  since: number
  reason: { code: string; message: string } | null
}

interface Receipt {
  delivered: number
  read: number
}

export interface LiveState extends MessageStore {
  link: Link
  me: ReadyFrame['person'] | null
  /** Operations that are queued at this site or in the outbox, in order, by channel. */
  waiting: ReadonlyMap<string, readonly WaitingMessage[]>
  /** The mentions and queued messages that this browser has shown, and that no read receipt covers; keys of channels/counts.ts. */
  seen: ReadonlySet<string>
  /** By channel: the sequence up to which the user has read or marked it, while the node cannot be told yet. */
  pendingReceipts: ReadonlyMap<string, number>
  /** At an edge node: its line to the facility. */
  coreLink: CoreLinkState | null
  /** By channel, by person; only what came live, on top of what a query said. */
  receipts: ReadonlyMap<string, ReadonlyMap<string, Receipt>>
  /** By channel, by person: until when the sign counts, by this computer's clock. */
  typing: ReadonlyMap<string, ReadonlyMap<string, number>>
  /** Entries that were here and are no more, because the node was set back. */
  lost: readonly Gap[]
  quietHours: QuietHours | null
}

export const initialState = (now: number): LiveState => ({
  ...emptyStore,
  link: { state: 'connecting', since: now, reason: null },
  me: null,
  waiting: new Map(),
  seen: new Set(),
  pendingReceipts: new Map(),
  coreLink: null,
  receipts: new Map(),
  typing: new Map(),
  lost: [],
  quietHours: null,
})

/** Takes the person and the channels that the node named when it let this connection in. */
export function onChannels(
  state: LiveState,
  me: ReadyFrame['person'],
  channels: Iterable<ChannelState>,
): LiveState {
  // The client goes on counting in its own objects; what is kept here has to stay as it is.
  const merged = [...channels].map((channel) => newest(state.channels.get(channel.id), channel))
  return applyChannels({ ...state, me }, new Map(merged.map((channel) => [channel.id, channel])))
}

/**
 * Drops the data from the browser's store, which must not count as newer than the node's.
 * @param open the conversation that stays on the screen until the node's page replaces it
 */
export function withoutStored(state: LiveState, hasStoredChannels: boolean, open?: string): LiveState {
  const current = [...state.conversations].filter(([id, { isOffline }]) => !isOffline || id === open)
  return {
    ...state,
    channels: hasStoredChannels ? new Map() : state.channels,
    conversations: current.length < state.conversations.size ? new Map(current) : state.conversations,
  }
}

/** A new state of the connection; `since` moves only when the state does. */
export function onLink(
  state: LiveState,
  { state: link, reason, now }: { state: Link['state']; reason: Link['reason']; now: number },
): LiveState {
  const isTrying = link === 'connecting' && state.link.state === 'waiting'
  // While it is tried again the loss goes on: the banner counts from when the connection went away.
  if (isTrying) return state
  const hasFailed = link === 'waiting' && state.link.state === 'connecting'
  const since = link === state.link.state || hasFailed ? state.link.since : now
  const next = { ...state, link: { state: link, since, reason } }
  // The node that answers next says again what waits there.
  return link === 'waiting' ? { ...next, waiting: new Map(), coreLink: null } : next
}

/** @param now puts a channel that the user has just joined at the top of the list */
export function onChannel(state: LiveState, frame: ChannelFrame, now = 0): LiveState {
  const { id } = frame.channel
  if (frame.change === 'removed') return applyChannels(state, withValue(state.channels, id, undefined))
  const channel =
    frame.change === 'added'
      ? { ...frame.channel, ...(now > 0 && { activeAt: now }) }
      : newest(state.channels.get(id), frame.channel)
  return applyChannels(state, withValue(state.channels, id, channel))
}

export const onCoreLink = (state: LiveState, coreLink: CoreLinkState | null): LiveState => ({
  ...state,
  coreLink,
})

export function onPending(state: LiveState, entry: WaitingMessage): LiveState {
  const { channel } = entry
  if (hasEnded(entry)) return { ...state, waiting: arrived(state.waiting, entry) }
  const queue = state.waiting.get(channel) ?? noneWaiting
  // A resent operation keeps its place in the queue.
  if (queue.some((known) => !known.unsent && isSameMessage(known, entry))) return state
  // One that is queued while the page connects can precede the node's list.
  const later =
    state.link.state === 'live' ? -1 : queue.findIndex(({ at, unsent }) => !unsent && at > entry.at)
  const next = queue.toSpliced(later === -1 ? queue.length : later, 0, entry)
  return { ...state, waiting: withValue(state.waiting, channel, next) }
}

/** For a channel without any: always the same, so that nothing draws again for it. */
export const noneWaiting: readonly WaitingMessage[] = []

/** What was waiting has come. */
function arrived(
  waiting: LiveState['waiting'],
  { channel, id, from }: Pick<Entry, 'channel' | 'id' | 'from'>,
): LiveState['waiting'] {
  const known = waiting.get(channel)
  const left = known?.filter((entry) => entry.id !== id || entry.from !== from)
  if (known === undefined || left === undefined || left.length === known.length) return waiting
  return left.length === 0 ? withValue(waiting, channel, undefined) : withValue(waiting, channel, left)
}

export function onEntry(state: LiveState, entry: Entry): LiveState {
  const me = state.me?.id
  const channel = state.channels.get(entry.channel)
  const typing = state.typing.get(entry.channel)
  const next = applyEntry(state, entry)
  return {
    ...next,
    channels: withValue(state.channels, entry.channel, channel && withEntry(channel, entry, state.me)),
    waiting: arrived(state.waiting, entry),
    typing:
      typing?.has(entry.from) === true
        ? withValue(state.typing, entry.channel, withValue(typing, entry.from, undefined))
        : state.typing,
    news: isMessageOfOthers(entry, me) && !entry.deleted ? entry : next.news,
  }
}

export function onReceipts(state: LiveState, frame: ReceiptsFrame): LiveState {
  const known = state.receipts.get(frame.channel) ?? new Map<string, Receipt>()
  const before = known.get(frame.person)
  const mark = {
    delivered: Math.max(before?.delivered ?? 0, frame.delivered),
    read: Math.max(before?.read ?? 0, frame.read),
  }
  const channel = state.channels.get(frame.channel)
  const isMine = frame.person === state.me?.id && channel !== undefined
  return {
    ...state,
    receipts: withValue(state.receipts, frame.channel, withValue(known, frame.person, mark)),
    channels: isMine
      ? withValue(state.channels, frame.channel, {
          ...afterReading(channel, frame.read),
          delivered: Math.max(channel.delivered, frame.delivered),
        })
      : state.channels,
  }
}

/** The node was set back: what is held here may be no more, and is loaded again. */
export function onTimeline(state: LiveState, undone: readonly Gap[]): LiveState {
  // It mostly has only restarted.
  if (undone.length === 0) return state
  const lost = [...state.lost, ...undone]
  return { ...applyChannels(state, new Map()), receipts: new Map(), lost }
}

/** Notes that this person has read up to `seq` here, before the node repeats it to the person's other devices. */
export function onOwnRead(state: LiveState, channelId: string, seq: number): LiveState {
  const channel = state.channels.get(channelId)
  if (channel === undefined || channel.read >= seq) return state
  return { ...state, channels: withValue(state.channels, channelId, afterReading(channel, seq)) }
}

export function onTyping(state: LiveState, frame: TypingFrame, now: number): LiveState {
  if (frame.person === state.me?.id) return state
  const known = state.typing.get(frame.channel) ?? new Map<string, number>()
  return {
    ...state,
    typing: withValue(state.typing, frame.channel, withValue(known, frame.person, now + typingMs)),
  }
}

/** Drops typing signs that are over; the same state when there is none. */
export function expireTyping(state: LiveState, now: number): LiveState {
  let isChanged = false
  const typing = new Map<string, ReadonlyMap<string, number>>()
  for (const [channel, people] of state.typing) {
    const still = new Map([...people].filter(([, until]) => until > now))
    if (still.size < people.size) isChanged = true
    if (still.size > 0) typing.set(channel, still)
  }
  return isChanged ? { ...state, typing } : state
}

export function setConversation(state: LiveState, channel: string, conversation: Conversation): LiveState {
  const known = state.channels.get(channel)
  // A channel that the user joined after `ready` has no last message yet.
  const channels =
    known === undefined || known.last !== undefined || !reachesHead(conversation)
      ? state.channels
      : withValue(state.channels, channel, withLast(known, conversation.entries))
  return { ...state, channels, conversations: withValue(state.conversations, channel, conversation) }
}

export function dropConversation(state: LiveState, channel: string): LiveState {
  return { ...state, conversations: withValue(state.conversations, channel, undefined) }
}
