/**
 * The one place where the message pages touch the connection: it feeds the live state from the client's events, and
 * turns what the person does into calls of the client.
 */

import { type Acknowledgement, type Client, ConnectionStoppedError } from '@holdfast/api/client'
import { handOver } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import type { NewOperation, OnDelayed } from '@holdfast/api/client/outbox'
import { type PinOptions, setPinned } from '@holdfast/api/client/pin'
import type { MessageRef } from '@holdfast/api/client/queued'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import { replaceEqualDeep } from '@tanstack/react-query'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { nodeNow } from '../lib/clock.ts'
import { noteReadOnly } from '../lib/connection/read-only.ts'
import { browserItems } from '../lib/storage/items.ts'
import { messageOf } from '../lib/text/error-text.ts'
import { renderNodeText } from '../lib/text/node-text.ts'
import {
  type Conversation,
  emptyConversation,
  extend,
  hasOlder,
  hasRow,
  reachesHead,
  showPage,
} from './channels/conversation.ts'
import { preferencesOf } from './channels/preferences.ts'
import { ReadReceipts } from './channels/read-receipts.ts'
import {
  dropConversation,
  expireTyping,
  initialState,
  type Link,
  type LiveState,
  onChannel,
  onChannels,
  onCoreLink,
  onEntry,
  onLink,
  onPending,
  onReceipts,
  onTimeline,
  onTyping,
  setConversation,
  type WaitingMessage,
  withoutStored,
} from './live-state.ts'
import { trim } from './offline/recent-conversations.ts'
import { type Draft, type SavedDraft, sendsOf } from './outbox/draft.ts'
import { begin, delay, discard, fail, idsWithFiles, merge, type PendingSend, settle } from './outbox/sends.ts'
import type { Unsent } from './outbox/unsent.ts'
import { ReuploadWatch } from './uploads/reupload-watch.ts'
import type { Uploads } from './uploads/uploads.ts'

/** Entries fetched at once: about two screens. */
const pageEntries = 60
/** A page that is mostly thread-only replies or changes is followed by the largest that the node allows. */
const nextPageEntries = (previous: readonly Entry[]): number =>
  previous.filter(hasRow).length < previous.length / 4 ? limits.pageEntries : pageEntries
/** Conversations kept in memory; the least recently opened one is dropped and loaded again when needed. */
const conversationsMax = 12
const typingTickMs = 1_000
/** In a channel in which somebody writes all the time, the rest is a step away. */
const newestTries = 3

interface MessagingOptions {
  unsent: Unsent
  uploads: Uploads
  isCluster?: () => boolean
}

/** What becomes of a change at a site whose line is cut. */
interface ChangeTold {
  /** The node keeps it until the line is back. */
  onWait: () => void
  /** The facility has refused it since. */
  onRefused: (error: Error) => void
}

export class Messaging {
  readonly uploads: Uploads
  readonly unsent: Unsent
  readonly reading: ReadReceipts
  /** The browser's stored copy of a conversation, which is shown until the node responds. */
  storedConversation: ((channel: string) => Conversation | undefined) | null = null
  readonly #client: Client
  readonly #isCluster: () => boolean
  readonly #store: StoreApi<LiveState>
  readonly #nextId = createMessageIds()
  /** Channel ids by when they were opened, oldest first. */
  readonly #opened = new Set<string>()
  /** Pages being fetched, so that scrolling does not ask twice. */
  readonly #loading = new Set<string>()
  /** What cancels a message with files, by its id. */
  readonly #cancels = new Map<string, AbortController>()
  #endings: (() => void)[] = []
  #isStopped = false
  /** Whether the channel list comes from the browser's store. */
  #showsStored = false

  constructor(client: Client, { unsent, uploads, isCluster = () => false }: MessagingOptions) {
    this.#isCluster = isCluster
    this.uploads = uploads
    this.#client = client
    const state = () => this.#state
    const update = (change: (state: LiveState) => LiveState) => this.#update(change)
    const prefer = (channel: string, change: PreferenceChange) =>
      void client.perform({ t: 'prefer', channel, ...change }).catch(() => {})
    this.reading = new ReadReceipts({ client, state, update, prefer, storage: browserItems })
    this.unsent = unsent
    this.#store = createStore(() => initialState(Date.now(), unsent.sends))
  }

  get state(): LiveState {
    return this.#store.getState()
  }

  get #state(): LiveState {
    return this.#store.getState()
  }

  /** Time since the last message from any node. */
  get silentMs(): number {
    return this.#client.silentMs
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#store.subscribe(listener)

  /** Follows the client's events until `stop`. */
  start(): void {
    const client = this.#client
    const ticker = setInterval(() => this.#update((state) => expireTyping(state, Date.now())), typingTickMs)
    this.#endings = [
      () => clearInterval(ticker),
      this.reading.start(),
      client.on('entry', (entry) => {
        this.#update((state) => onEntry(state, entry))
        this.reading.onStored(entry)
      }),
      client.on('marks', (frame) => this.#update((state) => onReceipts(state, frame))),
      client.on('channel', (frame) => this.#update((state) => onChannel(state, frame, nodeNow()))),
      client.on('groups', () => this.#update((state) => ({ ...state, me: client.person }))),
      client.on('typing', (frame) => this.#update((state) => onTyping(state, frame, Date.now()))),
      client.on('preferences', ({ quietHours = null }) =>
        this.#update((state) => ({ ...state, quietHours })),
      ),
      client.on('gap', ({ channel }) => this.#update((state) => dropConversation(state, channel))),
      client.on('branch', ({ undone }) => {
        if (undone.length > 0) this.reading.reset()
        this.#update((state) => onTimeline(state, undone))
      }),
      client.on('pending', (entry) => this.#update((state) => onPending(state, entry))),
      client.on('notice', ({ level, code, message, text, home: coreLink }) => {
        if (code === 'quorum') noteReadOnly(level === 'info' ? null : (text ?? message))
        if (coreLink !== undefined) this.#update((state) => onCoreLink(state, coreLink))
      }),
      client.on('state', ({ state, error }) => {
        const reason =
          error === undefined
            ? null
            : { code: error instanceof HoldfastError ? error.code : '', message: messageOf(error) }
        // After a reconnection to another node, no notice ends the previous node's outage.
        if (state === 'live') noteReadOnly(null)
        // `syncing` is announced just before the client has the node's channels.
        if (state === 'syncing') queueMicrotask(() => isConnected(client.state) && this.#takeChannels())
        else if (isLive(state)) this.#takeChannels()
        this.#update((now) => onLink(now, { state: linkOf(state), reason, now: Date.now() }))
        if (state === 'live') void this.reading.sendPending()
      }),
    ]
    client.start()
    // What was on its way when the page was left; their ids keep the node from storing any of them twice.
    for (const [channel, sends] of this.#state.sends)
      for (const send of sends) if (send.failure === null) void this.#submit(channel, send)
  }

  /** Replaces the stored or earlier channels without waiting for the sync, so that the open conversation loads beside it. */
  #takeChannels(): void {
    const { person, channels, home: coreLink } = this.#client
    if (person === null) return
    const [open = ''] = this.recentlyOpened
    this.#update((now) => onChannels(withoutStored(now, this.#showsStored, open), person, channels.values()))
    this.#showsStored = false
    if (this.#state.conversations.get(open)?.isOffline)
      // Without a window, the view loads it again and reports the error.
      this.open(open).catch(() => this.#update((now) => dropConversation(now, open)))
    this.#update((now) => onCoreLink(now, coreLink))
  }

  stop(): void {
    this.#isStopped = true
    for (const end of this.#endings) end()
    this.#endings = []
    this.#client.close()
  }

  /** Reports every live entry. @returns the function that ends this */
  onEntry(listener: (entry: Entry) => void): () => void {
    return this.#client.on('entry', listener)
  }

  /** Calls `handler` for each live entry and each queued operation; returns the function that ends this. */
  onIncoming(handler: (entry: Entry | WaitingMessage) => void): () => void {
    const endings = [this.#client.on('entry', handler), this.#client.on('pending', handler)]
    return () => {
      for (const end of endings) end()
    }
  }

  /** Cuts the wait for the next attempt short. */
  retryNow(): void {
    this.#client.start()
  }

  /** Shows the stored channel list until the node sends its own. */
  showStored(me: NonNullable<LiveState['me']>, channels: readonly ChannelState[]): void {
    if (this.#state.me !== null) return
    this.#showsStored = true
    this.#update((state) => onChannels(state, me, channels))
  }

  /** Applies the changes that other tabs have made to the stored outbox. */
  adopt({ added, removed }: { added: { channel: string; send: PendingSend }[]; removed: string[] }): void {
    for (const [channel, sends] of this.#state.sends)
      for (const { id, failure } of sends)
        if (failure !== null && removed.includes(id)) this.#discard(channel, id)
    this.#update((state) => (added.length === 0 ? state : { ...state, sends: merge(state.sends, added) }))
    for (const { channel, send } of added) if (send.failure === null) void this.#submit(channel, send)
  }

  /** Channel ids, most recently opened first. */
  get recentlyOpened(): string[] {
    return [...this.#opened].reverse()
  }

  forgetLost(): void {
    this.#update((state) => ({ ...state, lost: [] }))
  }

  setPresence(state: 'online' | 'away'): void {
    this.#client.setPresence(state)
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
      this.#update((state) => dropConversation(state, oldest))
    }
    const { read = 0, head = 0, unread = 0, floor = 1 } = this.#state.channels.get(channel) ?? {}
    const isLoaded = this.#window(channel) !== undefined
    if (!isLoaded && this.storedConversation !== null && !isConnected(this.#client.state)) {
      // Even an empty window shows the messages that are written meanwhile.
      const stored = this.storedConversation(channel) ?? { ...emptyConversation, head }
      this.#update((state) => setConversation(state, channel, { ...stored, isOffline: true }))
      return
    }
    const { unreadFrom } = preferencesOf(this.#state, channel)
    if (unreadFrom !== undefined) return this.showAround(channel, unreadFrom)
    if (isLoaded) return
    // Who has read nothing here yet begins with the newest, not with the channel's first day.
    if (read > 0 && unread > 0 && head - read > pageEntries / 2) return this.showAround(channel, read + 1)
    // A current stored page appears at once. It is still fetched, because a file can expire without a new entry.
    const stored = this.storedConversation?.(channel)
    if (stored?.head === head) this.#update((state) => setConversation(state, channel, trim(stored, floor)))
    await this.showNewest(channel)
  }

  /** A window from the browser's store counts only until the node can be asked. */
  #window(channel: string): Conversation | undefined {
    const known = this.#state.conversations.get(channel)
    return known?.isOffline && isConnected(this.#client.state) ? undefined : known
  }

  async showNewest(channel: string): Promise<void> {
    for (let left = newestTries; left > 0; left -= 1) {
      // Unchanged entries keep their identity, so their rows do not render again.
      const isNewest = await this.#load(channel, { limit: pageEntries }, (known, page) =>
        replaceEqualDeep(known, showPage(page)),
      )
      if (isNewest) return
    }
  }

  /** Goes to the newest page unless the window ends with it already. */
  async showEnd(channel: string): Promise<void> {
    const known = this.#state.conversations.get(channel)
    if (known === undefined || !reachesHead(known)) await this.showNewest(channel)
  }

  async showOlder(channel: string): Promise<void> {
    const known = this.#state.conversations.get(channel)
    const oldest = known?.entries[0]?.seq
    if (known === undefined || oldest === undefined || !hasOlder(known) || known.isOffline) return
    await this.#load(
      channel,
      { before: oldest, limit: nextPageEntries(known.entries.slice(0, pageEntries)) },
      (now, page) => extend(now, page, 'older'),
    )
  }

  async showNewer(channel: string): Promise<void> {
    const known = this.#state.conversations.get(channel)
    const newest = known?.entries.at(-1)?.seq
    if (known === undefined || newest === undefined || reachesHead(known) || known.isOffline) return
    await this.#load(
      channel,
      { after: newest, limit: nextPageEntries(known.entries.slice(-pageEntries)) },
      (now, page) => extend(now, page, 'newer'),
    )
  }

  /** Makes sure that entry `seq` is in the window, with what stands around it. */
  async showAround(channel: string, seq: number): Promise<void> {
    if (this.#window(channel)?.entries.some((entry) => entry.seq === seq)) return
    const before = seq + Math.ceil(pageEntries / 2)
    await this.#load(channel, { before, limit: pageEntries }, (_known, page) => showPage(page))
  }

  /** One entry from wherever it is, for a quotation; null when retention has removed it. */
  async entry(channel: string, seq: number): Promise<Entry | null> {
    const page = await this.#client.history(channel, { before: seq + 1, limit: 1 })
    const entry = page.entries[0]
    return entry?.seq === seq ? entry : null
  }

  /** Sends a draft with its attachments. Later messages do not wait for their upload. */
  send(channel: string, { place = channel, ...draft }: Draft): void {
    const sends = sendsOf(draft, {
      files: draft.fileIds === undefined ? this.uploads.at(place) : [],
      from: this.#state.me?.id ?? '',
      nextId: this.#nextId,
      replicatesFiles: this.#state.link.state !== 'live' || this.#client.home !== null || this.#isCluster(),
    })
    for (const send of sends) {
      if (send.withFiles) this.uploads.move(place, send.id)
      void this.#submit(channel, send)
    }
  }

  /** Sends a failed message again under the same id, so that it cannot be stored twice. */
  retry(channel: string, send: PendingSend): void {
    void this.#submit(channel, send)
  }

  /** Gives up a message that is not stored. A node that still copies its files refuses it once they are gone. */
  cancel(channel: string, id: string): void {
    this.#cancels.get(id)?.abort()
    this.uploads.withdraw(id)
    this.#discard(channel, id)
  }

  #discard(channel: string, id: string): void {
    this.#update((state) => ({ ...state, sends: discard(state.sends, channel, id) }))
  }

  /** Replaces the text of an own message. */
  edit(channel: string, message: MessageRef, body: string, tell: ChangeTold): Promise<void> {
    return this.#change((id) => this.#client.edit(channel, message, body, { id }), tell)
  }

  remove(channel: string, message: MessageRef, tell: ChangeTold): Promise<void> {
    return this.#change((id) => this.#client.delete(channel, message, { id }), tell)
  }

  perform(operation: NewOperation, tell: ChangeTold): Promise<void> {
    return this.#change((id) => this.#client.perform(operation, { id }), tell)
  }

  typing(channel: string): void {
    this.#client.typing(channel)
  }

  pin(pin: Parameters<typeof setPinned>[1], options: PinOptions): Promise<unknown> {
    return setPinned(this.#client, pin, options)
  }

  draft(channel: string): SavedDraft {
    return this.unsent.draft(channel)
  }

  keepDraft(channel: string, draft: SavedDraft): void {
    this.unsent.setDraft(channel, draft)
  }

  async #change(
    submit: (id: string) => Promise<Acknowledgement>,
    { onWait, onRefused }: ChangeTold,
  ): Promise<void> {
    const done = await handOver(this.#client, this.#nextId(), submit, onRefused)
    if ('pending' in done) onWait()
  }

  async #submit(channel: string, send: PendingSend): Promise<void> {
    const { id, body, priority, reply, threadOnly, format, ack, alarmKey, withFiles, fileIds = [] } = send
    this.#update((state) => ({ ...state, sends: begin(state.sends, channel, send) }))
    if (withFiles && priority !== 'normal') this.uploads.prioritize(id)
    const reupload = new ReuploadWatch()
    try {
      const files = withFiles === true ? (await this.uploads.arrived(id)).map((file) => file.id) : fileIds
      // Another connection has taken over what waits.
      if (this.#endings.length === 0) return
      const cancel = new AbortController()
      this.#cancels.set(id, cancel)
      if (withFiles) reupload.start(this.uploads, id, () => cancel.abort())
      const onDelayed: OnDelayed = ({ message, text, spooled: isSpooled }) => {
        const reason = renderNodeText(text ?? message)
        this.#update((state) => ({ ...state, sends: delay(state.sends, channel, { id, reason, isSpooled }) }))
      }
      const { duplicate } = await this.#client.send(channel, body, {
        id,
        // An alarm without a priority would be urgent.
        ...(ack ? { ack, priority } : priority === 'normal' ? {} : { priority }),
        ...(reply === null ? {} : { reply }),
        ...(format && { format }),
        ...(threadOnly && { threadOnly }),
        ...(alarmKey && { alarmKey }),
        forward: send.forward,
        ...(files.length === 0 ? {} : { files, signal: cancel.signal, onDelayed }),
        ...(isTimeCritical(send) && { onDelayed }),
      })
      // The entry may come a moment after the acknowledgement, and takes the place of what is shown as pending. That of a
      // message which the node had already was there before, and a channel that is not open shows neither.
      if (duplicate || !this.#state.conversations.has(channel)) this.#discard(channel, id)
    } catch (error) {
      // The session ended, not the message: it stays queued for the next sign-in.
      if (error instanceof ConnectionStoppedError || reupload.hasBegun) return
      const failure = messageOf(error)
      this.#update((state) => ({ ...state, sends: fail(state.sends, channel, { id, failure }) }))
    } finally {
      reupload.stop()
      this.#cancels.delete(id)
      if (reupload.hasBegun && this.uploads.at(id).length > 0) void this.#submit(channel, send)
    }
  }

  /** @returns false when an entry came live while the page was read, which is then in no window yet */
  async #load(
    channel: string,
    range: { before?: number; after?: number; limit: number },
    change: (known: Conversation, page: Awaited<ReturnType<Client['history']>>) => Conversation,
  ): Promise<boolean> {
    const key = `${channel} ${range.before ?? ''} ${range.after ?? ''}`
    if (this.#loading.has(key)) return true
    this.#loading.add(key)
    try {
      const page = await this.#client.history(channel, range)
      const newest = page.entries.at(-1)?.seq
      if (newest !== undefined) this.#client.markDelivered(channel, newest)
      this.#update((state) => {
        // An entry that came live while the page was read is not in it: the window has to know that there is more.
        const head = Math.max(page.head, state.channels.get(channel)?.head ?? 0)
        const known = state.conversations.get(channel) ?? emptyConversation
        return {
          ...setConversation(state, channel, change(known, { ...page, head })),
          sends: settle(state.sends, channel, { entries: page.entries, me: state.me?.id ?? '' }),
        }
      })
      return (this.#state.channels.get(channel)?.head ?? 0) <= page.head
    } finally {
      this.#loading.delete(key)
    }
  }

  #update(change: (state: LiveState) => LiveState): void {
    // What was on its way stays so, and is sent again with the next connection.
    if (this.#isStopped) return
    const next = change(this.#state)
    if (next === this.#state) return
    const before = this.#state.sends
    this.#store.setState(next, true)
    if (next.sends !== before) {
      this.unsent.setSends(next.sends)
      const left = new Set(idsWithFiles(next.sends))
      for (const id of idsWithFiles(before)) if (!left.has(id)) this.uploads.drop(id)
    }
  }
}

const isLive = (state: Client['state']) => linkOf(state) === 'live'
const isConnected = (state: Client['state']) => state === 'syncing' || isLive(state)

/** The connection's states as the banner tells them apart. */
function linkOf(state: Client['state']): Link['state'] {
  // That nothing can be stored is said on every page; what is here is as live as ever.
  if (state === 'live' || state === 'read-only') return 'live'
  if (state === 'waiting' || state === 'stopped') return state
  return 'connecting'
}
