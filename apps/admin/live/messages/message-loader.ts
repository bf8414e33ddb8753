/** Fills the message store from the node: the windows of opened conversations, and the messages that other views refer to. */
import type { Client } from '@holdfast/api/client'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { replaceEqualDeep } from '@tanstack/react-query'
import {
  aboveFloor,
  type Conversation,
  type EntryPage,
  emptyConversation,
  extend,
  hasOlder,
  hasRow,
  isOutdated,
  reachesHead,
  receive,
  showPage,
} from '../channels/conversation.ts'
import { preferencesOf } from '../channels/preferences.ts'
import { dropConversation, type LiveState, setConversation } from '../live-state.ts'
import { trim } from '../offline/recent-conversations.ts'
import { withLiveEntry, withLoaded } from './message-cache.ts'
import { cacheOf, withValue } from './message-store.ts'

/** Entries fetched at once: about two screens. */
const pageEntries = 60
/** A page that is mostly thread-only replies or changes is followed by the largest that the node allows. */
const nextPageEntries = (previous: readonly Entry[]): number =>
  previous.filter(hasRow).length < previous.length / 4 ? limits.pageEntries : pageEntries
/** Conversations kept in memory; the least recently opened one is dropped and loaded again when needed. */
const conversationsMax = 12

interface LoaderOptions {
  client: Pick<Client, 'history' | 'markDelivered'>
  isConnected: () => boolean
  /** Told of the entries of each page. */
  onPage?: (entries: readonly Entry[]) => void
  state: () => LiveState
  update: (change: (state: LiveState) => LiveState) => void
}

/** An answer of the node, which reflects at least the channel's entries up to `head`. */
export type Answer = Pick<EntryPage, 'entries' | 'head'>

/** A request in progress. */
interface Read {
  channel: string
  /** The channel when it was sent. */
  asked: ChannelState | undefined
  /** The live entries that its answer may not reflect. */
  since: Entry[]
  /** Messages have changed without an entry, or the user has lost the channel in between. */
  isVoid: boolean
}

export class MessageLoader {
  /** The browser's stored copy of a conversation, which is shown until the node responds. */
  storedConversation: ((channel: string) => Conversation | undefined) | null = null
  readonly #o: LoaderOptions
  /** Channel IDs by when they were opened, oldest first. */
  readonly #opened = new Set<string>()
  /** Pages being fetched, so that scrolling does not ask twice. */
  readonly #loading = new Set<string>()
  readonly #reads = new Set<Read>()

  constructor(options: LoaderOptions) {
    this.#o = options
  }

  /** Channel IDs, most recently opened first. */
  get recentlyOpened(): string[] {
    return [...this.#opened].reverse()
  }

  /** Call it with each live entry. */
  receive(entry: Entry): void {
    for (const { channel, since } of this.#reads) if (channel === entry.channel) since.push(entry)
  }

  /** Call it after each change of the state. The open conversation is read again in place, so that it keeps its scroll position. */
  followState(): void {
    const { conversations, channels } = this.#o.state()
    for (const read of this.#reads) {
      const now = channels.get(read.channel)
      read.isVoid ||= now?.floor !== read.asked?.floor || now?.historyVersion !== read.asked?.historyVersion
    }
    for (const [id, conversation] of conversations) {
      const channel = channels.get(id)
      if (channel === undefined || conversation.isOffline || !isOutdated(conversation, channel)) continue
      // Without a window, the view loads it again and reports any error.
      if (id === this.recentlyOpened[0]) this.#reread(id).catch(() => this.#drop(id))
      else this.#drop(id)
    }
  }

  /**
   * Loads a page of a channel unless one is there: where the person stopped reading, or the newest.
   * @throws HoldfastError
   */
  async open(channel: string): Promise<void> {
    this.#opened.delete(channel)
    this.#opened.add(channel)
    for (const oldest of this.#opened) {
      if (this.#opened.size <= conversationsMax) break
      this.#opened.delete(oldest)
      this.#drop(oldest)
    }
    const { state, update, isConnected } = this.#o
    const known = state().channels.get(channel)
    const { read = 0, head = 0, unread = 0, floor = 1 } = known ?? {}
    const isLoaded = this.#window(channel) !== undefined
    const stored = this.storedConversation?.(channel)
    if (!isLoaded && this.storedConversation !== null && !isConnected()) {
      // Even an empty window shows the messages that are written meanwhile.
      const shown = trim(stored ?? { ...emptyConversation, head }, floor)
      return update((now) => setConversation(now, channel, { ...shown, isOffline: true }))
    }
    const { unreadFrom } = preferencesOf(state(), channel)
    if (unreadFrom !== undefined) return this.showAround(channel, unreadFrom)
    if (isLoaded) return
    // Who has read nothing here yet begins with the newest, not with the channel's first day.
    if (read > 0 && unread > 0 && head - read > pageEntries / 2) return this.showAround(channel, read + 1)
    // A current stored page appears at once. It is still fetched, because a node of the previous release has no `historyVersion`.
    if (known && stored?.head === head && !isOutdated(stored, known))
      update((now) => setConversation(now, channel, trim(stored, floor)))
    await this.#showNewest(channel)
  }

  /** Goes to the newest page unless the window ends with it already. */
  async showEnd(channel: string): Promise<void> {
    const known = this.#o.state().conversations.get(channel)
    if (known === undefined || !reachesHead(known)) await this.#showNewest(channel)
  }

  async showOlder(channel: string): Promise<void> {
    const known = this.#o.state().conversations.get(channel)
    const before = known?.entries[0]?.seq
    if (known === undefined || before === undefined || !hasOlder(known) || known.isOffline) return
    const range = { before, limit: nextPageEntries(known.entries.slice(0, pageEntries)) }
    await this.#load(
      channel,
      `before ${before}`,
      () => this.#page(channel, range),
      (now, page) => now && extend(now, page, 'older'),
    )
  }

  async showNewer(channel: string): Promise<void> {
    const known = this.#o.state().conversations.get(channel)
    const after = known?.entries.at(-1)?.seq
    if (known === undefined || after === undefined || reachesHead(known) || known.isOffline) return
    const range = { after, limit: nextPageEntries(known.entries.slice(-pageEntries)) }
    await this.#load(
      channel,
      `after ${after}`,
      () => this.#page(channel, range),
      (now, page) => now && extend(now, page, 'newer'),
    )
  }

  /** Loads the window around entry `seq`, or around the oldest entry if that one has expired. */
  async showAround(channel: string, seq: number): Promise<void> {
    if (this.#window(channel)?.entries.some((entry) => entry.seq === seq)) return
    const request = async () => {
      const page = await this.#page(channel, { before: seq + pageEntries / 2, limit: pageEntries })
      return page.entries.length > 0 ? page : this.#page(channel, { after: seq, limit: pageEntries })
    }
    await this.#load(channel, `around ${seq}`, request, (_known, page) => page)
  }

  /** Puts the messages of an answer into the channel's cache. @returns the rest of the answer */
  async loadIntoCache<Result extends Answer>(
    channel: string,
    request: () => Promise<Result>,
  ): Promise<Omit<Result, 'entries'>> {
    const { entries: _, ...rest } = await this.#read(channel, request, ({ entries }, later) =>
      this.#o.update((state) => {
        const cache = later.reduce(withLiveEntry, withLoaded(cacheOf(state, channel), entries))
        return { ...state, caches: withValue(state.caches, channel, cache) }
      }),
    )
    return rest
  }

  /** Puts 1 message into the channel's cache, if it still exists. */
  loadMessage(channel: string, seq: number): Promise<unknown> {
    return this.loadIntoCache(channel, () => this.#o.client.history(channel, { before: seq + 1, limit: 1 }))
  }

  /** Reads a window that is current when `take` gets it. `take` is not called if the user has left the channel. */
  async readWindow(
    channel: string,
    request: () => Promise<EntryPage>,
    take: (window: Conversation) => void,
  ): Promise<void> {
    await this.#read(channel, request, (page, later) => {
      const { head = 0, historyVersion } = this.#o.state().channels.get(channel) ?? {}
      const window = later.reduce(receive, showPage(page))
      take({ ...window, head: Math.max(window.head, head), historyVersion })
    })
  }

  /**
   * Every read passes here, because the node may change a message while its answer is on the way. `take` gets the entries that
   * arrived meanwhile. After a change without an entry, the request is repeated.
   */
  async #read<Result extends Answer>(
    channel: string,
    request: () => Promise<Result>,
    take: (result: Result, later: readonly Entry[]) => void,
  ): Promise<Result> {
    for (;;) {
      const read: Read = { channel, asked: this.#o.state().channels.get(channel), since: [], isVoid: false }
      this.#reads.add(read)
      try {
        const result = await request()
        if (!this.#o.state().channels.has(channel)) return result
        if (read.isVoid) continue
        const later = read.since.filter(({ seq }) => seq > result.head)
        take(result, later)
        return result
      } finally {
        this.#reads.delete(read)
      }
    }
  }

  /** A window from the browser's store counts only until the node can be asked. */
  #window(channel: string): Conversation | undefined {
    const known = this.#o.state().conversations.get(channel)
    return known?.isOffline && this.#o.isConnected() ? undefined : known
  }

  #drop(channel: string): void {
    this.#o.update((state) => dropConversation(state, channel))
  }

  #showNewest(channel: string): Promise<void> {
    const request = () => this.#page(channel, { limit: pageEntries })
    // Unchanged entries keep their identity, so their rows do not render again.
    return this.#load(channel, 'newest', request, replaceEqualDeep)
  }

  #reread(channel: string): Promise<void> {
    const held = () => this.#o.state().conversations.get(channel)?.entries ?? []
    const request = async (): Promise<EntryPage> => {
      const from = (seq: number) => this.#page(channel, { after: seq - 1, limit: limits.pageEntries })
      const first = await from(held()[0]?.seq ?? 1)
      const entries = [...first.entries]
      for (let page = first; page.more; entries.push(...page.entries)) {
        const next = held().find(({ seq }) => seq > (entries.at(-1)?.seq ?? Infinity))
        if (next === undefined) break
        page = await from(next.seq)
      }
      const wanted = new Set(held().map(({ seq }) => seq))
      return { ...first, entries: entries.filter(({ seq }) => wanted.has(seq)) }
    }
    return this.#load(channel, 'again', request, (known, page) => {
      if (known === undefined) return undefined
      const fresh = new Map(page.entries.map((entry) => [entry.seq, entry]))
      const entries = known.entries.map((entry) => replaceEqualDeep(entry, fresh.get(entry.seq) ?? entry))
      return aboveFloor({ ...page, entries, floor: known.floor, head: known.head }, page.floor)
    })
  }

  async #page(channel: string, range: { before?: number; after?: number; limit: number }) {
    const page = await this.#o.client.history(channel, range)
    this.#o.onPage?.(page.entries)
    const newest = page.entries.at(-1)?.seq
    if (newest !== undefined) this.#o.client.markDelivered(channel, newest)
    return page
  }

  /** @param merge returns the new window; undefined: there is none */
  async #load(
    channel: string,
    name: string,
    request: () => Promise<EntryPage>,
    merge: (known: Conversation | undefined, page: Conversation) => Conversation | undefined,
  ): Promise<void> {
    const key = `${channel} ${name}`
    if (this.#loading.has(key)) return
    this.#loading.add(key)
    const take = (page: Conversation) =>
      this.#o.update((state) => {
        const window = merge(state.conversations.get(channel), page)
        return window ? setConversation(state, channel, window) : dropConversation(state, channel)
      })
    await this.readWindow(channel, request, take).finally(() => this.#loading.delete(key))
    this.followState()
  }
}
