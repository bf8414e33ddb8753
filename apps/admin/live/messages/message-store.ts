/**
 * Every message that the page holds, and the 2 ways in which the node reports a change. All functions are pure.
 *
 * 1. An entry reports an edit, a deletion or a reaction. The client delivers each one in order, also after an outage.
 * 2. A channel's state reports the rest: `floor` for retention, `historyVersion` for erased or expired files, and its absence for
 *    a loss of access. The node sends it at each change, and with each `ready`.
 */
import type { MessageRef } from '@holdfast/api/client/queued'
import { isSameMessage } from '@holdfast/api/client/queued'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { aboveFloor, type Conversation, outdatesEarlier, receive } from '../channels/conversation.ts'
import { emptied, emptyCache, type MessageCache, withLiveEntry } from './message-cache.ts'

export interface MessageStore {
  channels: ReadonlyMap<string, ChannelState>
  /** The window of each recently opened channel. */
  conversations: ReadonlyMap<string, Conversation>
  caches: ReadonlyMap<string, MessageCache>
  /** Counts the changes of existing messages. A list that the node computes, such as a search, notes it before each request. */
  revision: number
  /** By channel: the `revision` of its last such change. */
  revisions: ReadonlyMap<string, number>
  /** The newest message of somebody else, for the screen reader's live region. */
  news: Entry | null
}

export const emptyStore: MessageStore = {
  channels: new Map(),
  conversations: new Map(),
  caches: new Map(),
  revision: 0,
  revisions: new Map(),
  news: null,
}

/** Undefined removes the key. Without a change, the result is the same map. */
export function withValue<K, V>(map: ReadonlyMap<K, V>, key: K, value: V | undefined): ReadonlyMap<K, V> {
  if (map.get(key) === value) return map
  const next = new Map(map)
  if (value === undefined) next.delete(key)
  else next.set(key, value)
  return next
}

export const cacheOf = ({ caches }: MessageStore, channel: string): MessageCache =>
  caches.get(channel) ?? emptyCache

/** Undefined: the store does not hold it. */
export function findMessage(store: MessageStore, channel: string, message: MessageRef): Entry | undefined {
  const isWanted = (entry: Entry) =>
    typeof message === 'number' ? entry.seq === message : isSameMessage(entry, message)
  return (
    store.conversations.get(channel)?.entries.find(isWanted) ??
    cacheOf(store, channel).messages.find(isWanted)
  )
}

function revised<Store extends MessageStore>(store: Store, channel: string): Store {
  const revision = store.revision + 1
  return { ...store, revision, revisions: withValue(store.revisions, channel, revision) }
}

export function applyEntry<Store extends MessageStore>(store: Store, entry: Entry): Store {
  const { channel, kind, target } = entry
  const { conversations, caches, news } = store
  const [conversation, cache] = [conversations.get(channel), caches.get(channel)]
  const next = {
    ...store,
    conversations: withValue(conversations, channel, conversation && receive(conversation, entry)),
    caches: withValue(caches, channel, cache && withLiveEntry(cache, entry)),
  }
  if (kind !== 'edit' && kind !== 'delete' && !outdatesEarlier(entry)) return next
  return { ...revised(next, channel), news: news?.channel === channel && news.seq === target ? null : news }
}

/** @param channel undefined: the user may no longer read it */
function followChannel<Store extends MessageStore>(
  store: Store,
  known: ChannelState,
  channel: ChannelState | undefined,
): Store {
  const { id } = known
  const isRewritten = channel === undefined || channel.historyVersion !== known.historyVersion
  if (!isRewritten && channel.floor === known.floor) return store
  const { conversations, caches, news } = store
  const [conversation, cache] = [conversations.get(id), caches.get(id)]
  const isGone = (entry: Entry | undefined) => isRewritten || (entry?.seq ?? Infinity) < channel.floor
  return {
    ...revised(store, id),
    conversations: withValue(
      conversations,
      id,
      channel && conversation && aboveFloor(conversation, channel.floor),
    ),
    caches: cache && isGone(cache.messages[0]) ? withValue(caches, id, emptied(cache)) : caches,
    news: news?.channel === id && isGone(news) ? null : news,
  }
}

/** Replaces the channel list with the node's, and removes or outdates the messages that have changed without an entry. */
export function applyChannels<Store extends MessageStore>(
  store: Store,
  channels: MessageStore['channels'],
): Store {
  let next = { ...store, channels }
  for (const known of store.channels.values()) next = followChannel(next, known, channels.get(known.id))
  return next
}
