/**
 * The one place where the message pages touch the connection: it feeds the live state from the client's events, and
 * turns what the person does into calls of the client.
 */

import type { Client } from '@holdfast/api/client'
import { handOver } from '@holdfast/api/client/hand-over'
import type { NewOperation } from '@holdfast/api/client/outbox'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { nodeNow } from '../lib/clock.ts'
import { noteReadOnly } from '../lib/connection/read-only.ts'
import { browserItems } from '../lib/storage/items.ts'
import { messageOf } from '../lib/text/error-text.ts'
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
import { type Draft, sendsOf } from './outbox/draft.ts'
import type { Outbox } from './outbox/outbox.ts'
import { Sender } from './outbox/sender.ts'
import { withOutbox } from './outbox/waiting.ts'
import type { Uploads } from './uploads/uploads.ts'

const typingTickMs = 1_000

interface MessagingOptions {
  outbox: Outbox
  uploads: Uploads
  isCluster?: () => boolean
}

export class Messaging {
  readonly uploads: Uploads
  readonly outbox: Outbox
  readonly reading: ReadReceipts
  readonly loader: MessageLoader
  readonly #client: Client
  readonly #isCluster: () => boolean
  readonly #store: StoreApi<LiveState>
  #endings: (() => void)[] = []
  #isStopped = false
  /** Whether the channel list comes from the browser's store. */
  #showsStored = false

  constructor(client: Client, { outbox, uploads, isCluster = () => false }: MessagingOptions) {
    this.#isCluster = isCluster
    this.uploads = uploads
    this.#client = client
    const state = () => this.#state
    const update = (change: (state: LiveState) => LiveState) => this.#update(change)
    this.loader = new MessageLoader({
      client,
      state,
      update,
      isConnected: () => isConnected(client.state),
      onPage: (entries) => outbox.settle(entries),
    })
    const prefer = (channel: string, change: PreferenceChange) =>
      outbox.add({ t: 'prefer', channel, ...change }, { isAutomatic: true })
    this.reading = new ReadReceipts({ client, state, update, prefer, storage: browserItems })
    this.outbox = outbox
    this.#store = createStore(() => this.#withOutbox(initialState(Date.now())))
    // The user can write before the connection starts.
    this.#endings.push(
      outbox.store.subscribe(({ operations, stored }, before) => {
        if (operations !== before.operations || stored !== before.stored)
          this.#update((state) => this.#withOutbox(state))
      }),
    )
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
      ...this.#endings,
      new Sender(client, this.outbox).start(),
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

  forgetLost(): void {
    this.#update((state) => ({ ...state, lost: [] }))
  }

  setPresence(state: 'online' | 'away'): void {
    this.#client.setPresence(state)
  }

  /** Queues a message with its attachments. */
  send(channel: string, draft: Draft): void {
    const { outbox } = this
    const sends = sendsOf(draft, {
      channel,
      files: (draft.files ?? []).flatMap((key) => outbox.state.attachments[key] ?? []),
      from: outbox.person,
      nextId: outbox.nextId,
      replicatesFiles: this.#state.link.state !== 'live' || this.#client.home !== null || this.#isCluster(),
    })
    const answered = this.#state.conversations.get(channel)?.entries.find(({ seq }) => seq === draft.reply)
    for (const { frame, files } of sends) {
      const target = 'reply' in frame && answered ? { from: answered.from, id: answered.id } : undefined
      outbox.add(frame, { files, target })
    }
  }

  /** Gives up an unsent operation. A node that still copies its files refuses it once they are gone. */
  withdraw(id: string): void {
    this.uploads.takeBack(this.outbox.find(id)?.attachments ?? [])
    this.outbox.withdraw(id)
  }

  /**
   * Sends an operation that must not wait in the outbox.
   * @param onRefused told if the core refuses it after an edge node has queued it
   * @returns whether an edge node has queued it
   */
  async perform(operation: NewOperation, onRefused: (error: Error) => void): Promise<boolean> {
    const submit = (id: string) => this.#client.perform(operation, { id })
    return 'pending' in (await handOver(this.#client, this.outbox.nextId(), submit, onRefused))
  }

  typing(channel: string): void {
    this.#client.typing(channel)
  }

  #update(change: (state: LiveState) => LiveState): void {
    if (this.#isStopped) return
    const next = change(this.#state)
    if (next === this.#state) return
    this.#store.setState(next.waiting === this.#state.waiting ? next : this.#withOutbox(next), true)
  }

  #withOutbox(state: LiveState): LiveState {
    const waiting = withOutbox(state.waiting, this.outbox.state, this.outbox.person)
    return waiting === state.waiting ? state : { ...state, waiting }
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
