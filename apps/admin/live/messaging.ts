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
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { nodeNow } from '../lib/clock.ts'
import { noteReadOnly } from '../lib/connection/read-only.ts'
import { browserItems } from '../lib/storage/items.ts'
import { messageOf } from '../lib/text/error-text.ts'
import { renderNodeText } from '../lib/text/node-text.ts'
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
  type WaitingMessage,
  withoutStored,
} from './live-state.ts'
import { MessageLoader } from './messages/message-loader.ts'
import { type Draft, type SavedDraft, sendsOf } from './outbox/draft.ts'
import { begin, delay, discard, fail, idsWithFiles, merge, type PendingSend } from './outbox/sends.ts'
import type { Unsent } from './outbox/unsent.ts'
import { ReuploadWatch } from './uploads/reupload-watch.ts'
import type { Uploads } from './uploads/uploads.ts'

const typingTickMs = 1_000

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
  readonly loader: MessageLoader
  readonly #client: Client
  readonly #isCluster: () => boolean
  readonly #store: StoreApi<LiveState>
  readonly #nextId = createMessageIds()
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
    this.loader = new MessageLoader({ client, state, update, isConnected: () => isConnected(client.state) })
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
      this.subscribe(() => this.loader.followState()),
      client.on('entry', (entry) => {
        this.loader.receive(entry)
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
    const [open = ''] = this.loader.recentlyOpened
    this.#update((now) => onChannels(withoutStored(now, this.#showsStored, open), person, channels.values()))
    this.#showsStored = false
    if (this.#state.conversations.get(open)?.isOffline)
      // Without a window, the view loads it again and reports the error.
      this.loader.open(open).catch(() => this.#update((now) => dropConversation(now, open)))
    this.#update((now) => onCoreLink(now, coreLink))
  }

  stop(): void {
    this.#isStopped = true
    for (const end of this.#endings) end()
    this.#endings = []
    this.#client.close()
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

  forgetLost(): void {
    this.#update((state) => ({ ...state, lost: [] }))
  }

  setPresence(state: 'online' | 'away'): void {
    this.#client.setPresence(state)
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
