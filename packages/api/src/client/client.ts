/**
 * The client of the messaging protocol (docs/reference/client-protocol.md); runs in browsers and in Node.
 *
 * What it promises the application: entries of a channel come in sequence order, each once, none left out; a `send`
 * resolves when the node has stored the message, and is repeated with the same id until then.
 */

import type { ChannelState, ClientFrame, CoreLinkState, Entry, ServerFrame } from '../contract/frames.ts'
import { ClientEmitter } from './client-emitter.ts'
import type {
  ChangeOptions,
  ClientEvents,
  ClientOptions,
  EditOptions,
  SendOptions,
} from './client-options.ts'
import { Connection, type HelloFrame, type ReadyFrame, type StateChange } from './connection.ts'
import type { ConnectionState } from './connection-state.ts'
import type { Handler } from './emitter.ts'
import type { Gap } from './entry-feed.ts'
import { closedByProgram, entryStream } from './entry-stream.ts'
import { ConnectionStoppedError, errorOf } from './errors.ts'
import { Inbox } from './inbox.ts'
import { createMessageIds } from './message-id.ts'
import { type Acknowledgement, type NewOperation, Outbox, type Submission } from './outbox.ts'
import { messageFrame } from './outgoing.ts'
import { type MessageRef, targetFields } from './queued.ts'
import { Receipts } from './receipts.ts'
import { type HistoryPage, type HistoryRange, Requests } from './requests.ts'
import { Sender } from './sender.ts'
import { Signatures } from './signed.ts'
import { Waiters } from './waiters.ts'

export type * from './client-options.ts'
export type { Acknowledgement, ConnectionState, Gap, HistoryPage, StateChange, Submission }
export { ConnectionStoppedError }

/** Connects, and stays connected until `close` or until the node says that it is of no use. */
export function connect(options: ClientOptions): Client {
  const client = new Client(options)
  client.start()
  return client
}

export class Client {
  readonly #options: ClientOptions
  readonly #connection: Connection
  readonly #events = new ClientEmitter()
  readonly #outbox: Outbox
  readonly #requests = new Requests()
  readonly #receipts: Receipts
  readonly #inbox: Inbox
  readonly #nextId = createMessageIds()
  readonly #sender: Sender
  readonly #liveWaiters = new Waiters()
  readonly signatures = new Signatures((frame) => this.write(frame))
  #person: ReadyFrame['person'] | null = null
  #device: string | null = null
  #coreLink: CoreLinkState | null = null
  #watch: Extract<ClientFrame, { t: 'watch' }> = { t: 'watch', presence: false }
  #presence: 'online' | 'away' = 'online'
  #stopped: ConnectionStoppedError | null = null

  constructor(options: ClientOptions) {
    this.#options = options
    const outbox = new Outbox({ maxEntries: options.outboxEntries })
    const isOpen = () => this.#authenticated
    const write = (frame: ClientFrame) => this.#connection.write(frame)
    const receipts = new Receipts({ isOpen, write })
    this.#outbox = outbox
    this.#receipts = receipts
    this.#inbox = new Inbox(options, {
      events: this.#events,
      requests: this.#requests,
      user: () => this.#person,
      receipts,
      outbox,
      write,
      synced: () => this.#connection.synced(),
    })
    this.#connection = new Connection(options, {
      onState: (change) => this.#stateChanged(change),
      onReady: (frame) => this.#ready(frame),
      onFrames: (frames) => this.#receive(frames),
      onLost: () => this.#lost(),
      onStopped: (error) => this.#stop(error),
      onHeld: (ms) => this.#sender.pump.hold(ms),
      isOwed: () => this.#inbox.isOwed || outbox.inFlight > 0 || this.#requests.size > 0,
      isStalled: (ms) => this.#outbox.isStalled(ms),
      hasUnstored: () => this.#outbox.size > 0,
      timeline: () => this.branch,
    })
    this.#sender = new Sender(outbox, this.#connection, isOpen)
  }

  get state(): ConnectionState {
    return this.#connection.state
  }

  /** Whose connection this is; null before the first `ready`. */
  get person(): ReadyFrame['person'] | null {
    return this.#person
  }

  /** Id of the device the session is bound to. */
  get device(): string | null {
    return this.#device
  }

  /** The node it talks to, or talked to last. */
  get node(): { url: string; name: string | null; facility: string | null; version: string | null } {
    const { url, hello } = this.#connection
    return {
      url,
      name: hello?.nodeName ?? null,
      facility: hello?.facility ?? null,
      version: hello?.version ?? null,
    }
  }

  /** That node's first frame. */
  get hello(): HelloFrame | null {
    return this.#connection.hello
  }

  /** Addresses of the nodes that are known now, the best first. */
  get nodes(): string[] {
    return this.#connection.nodes.urls
  }

  /** The person's channels by id. */
  get channels(): ReadonlyMap<string, ChannelState> {
    return this.#inbox.channels.byId
  }

  /** Dials now; also cuts a back-off short, for example when the network is back. */
  start(): void {
    this.#connection.start()
  }

  /** Moves a live connection to one of `nodes`. It stays where it is if that node does not accept it. */
  moveTo(url: string): void {
    this.#connection.moveTo(url)
  }

  /** Time since the last message from any node. */
  get silentMs(): number {
    return this.#connection.silentMs
  }

  /** Calls `handler` at every event; returns the function that ends this. */
  on<Name extends keyof ClientEvents>(name: Name, handler: Handler<ClientEvents[Name]>): () => void {
    const off = this.#events.on(name, handler)
    if (name === 'entry') this.#inbox.feed.pump()
    return off
  }

  /** Resolves when the connection is live, or up to date at a node that can store nothing now. @throws ConnectionStoppedError */
  live(): Promise<void> {
    if (this.#stopped) return Promise.reject(this.#stopped)
    if (this.#upToDate) return Promise.resolve()
    return this.#liveWaiters.wait()
  }

  /**
   * The entries as an endless loop: `for await (const entry of client.entries())`. The next entry is taken when the
   * loop comes back for it, so a slow loop makes the client fetch later, not hold more. Ends when the client is closed.
   * @throws ConnectionStoppedError when the node refused this client.
   */
  entries(): AsyncGenerator<Entry, void, void> {
    return entryStream({
      onEntry: (handler) => this.on('entry', handler),
      onState: (handler) => this.on('state', handler),
      stopped: () => this.#stopped,
    })
  }

  /**
   * Sends a text. Resolves when the node has stored it for good.
   * @throws HoldfastError with the node's code, `busy` when the outbox is full, `bad-request` for a text the protocol
   * cannot carry, ConnectionStoppedError when the connection ended before the acknowledgement.
   */
  send(channel: string, body: string, options: SendOptions = {}): Promise<Acknowledgement> {
    const id = options.id ?? this.#nextId()
    return this.#sender.submit(messageFrame(channel, id, body, options), options.signal, options.onDelayed)
  }

  /** Replaces the text of an own message. */
  edit(channel: string, seq: MessageRef, body: string, options?: EditOptions): Promise<Acknowledgement> {
    return this.perform({ t: 'edit', channel, ...targetFields(seq), body, format: options?.format }, options)
  }

  /** Deletes a message's text, or withdraws an own queued message. */
  delete(channel: string, seq: MessageRef, options?: ChangeOptions): Promise<Acknowledgement> {
    return this.perform({ t: 'delete', channel, ...targetFields(seq) }, options)
  }

  /** Submits any operation of contract/operations.ts, with the guarantees of `send`. */
  perform(operation: NewOperation, options: ChangeOptions = {}): Promise<Acknowledgement> {
    return this.#sender.submit(
      { ...operation, id: options.id ?? this.#nextId() },
      options.signal,
      options.onDelayed,
    )
  }

  /** Resolves when the outbox has room; await it between sends to send without end at the node's pace. */
  drained(): Promise<void> {
    return this.#outbox.drained()
  }

  /** Messages the node has not acknowledged, oldest first. */
  unacknowledged(): Submission[] {
    return this.#outbox.unacknowledged()
  }

  /** The newest sequence the application has handled, by channel: what to give as `since` next time. */
  positions(): Record<string, number> {
    return this.#inbox.positions()
  }

  /** Of an edge node that the client is connected to: how its line to the facility is. Null elsewhere. */
  get home(): CoreLinkState | null {
    return this.#coreLink
  }

  /** The timeline of `positions`; null before the first `ready`. */
  get branch(): string | null {
    return this.#inbox.timeline
  }

  /** Notes that the person has read up to `seq`. Sent soon, together with other marks. */
  markRead(channel: string, seq: number): void {
    this.#receipts.note(channel, { read: seq })
  }

  /** Notes that entries up to `seq` have arrived here. Needed only with `markDelivered: false`. */
  markDelivered(channel: string, seq: number): void {
    this.#receipts.note(channel, { delivered: seq })
  }

  /** A page of a channel's history: the newest below `before`, or the oldest above `after`. */
  async history(channel: string, range: HistoryRange = {}): Promise<HistoryPage> {
    if (this.#stopped) throw this.#stopped
    const frame = { t: 'history', id: this.#requests.nextId(), channel, ...range } as const
    const answer = this.#requests.add(frame)
    this.write(frame)
    return await answer
  }

  /** Begins or ends the `presence` events; the first one names everybody. With `devices: false`, the node may leave the device lists empty, and split the users over several events. */
  watchPresence(watching: boolean, options?: { devices?: boolean }): void {
    this.#watch = { t: 'watch', presence: watching, ...(options?.devices === false && { devices: false }) }
    this.write(this.#watch)
  }

  /** Says whether the person is at this device. */
  setPresence(state: 'online' | 'away'): void {
    this.#presence = state
    this.write({ t: 'presence', state })
  }

  /** Says that the person is writing in a channel. Not kept, not repeated. */
  typing(channel: string): void {
    this.write({ t: 'typing', channel })
  }

  /** Ends the connection. What is not acknowledged is refused to its sender with ConnectionStoppedError. */
  close(): void {
    this.#receipts.flush()
    this.#connection.stop(closedByProgram())
  }

  /** Sends a frame if there is a connection. It is not kept or repeated. */
  write(frame: ClientFrame): void {
    if (this.#authenticated) this.#connection.write(frame)
  }

  get #authenticated(): boolean {
    return this.state === 'syncing' || this.#upToDate
  }

  get #upToDate(): boolean {
    return this.state === 'live' || this.state === 'read-only'
  }

  #ready(frame: ReadyFrame): void {
    this.#coreLink = frame.home ?? null
    this.#person = frame.person
    this.#device = frame.device
    this.#inbox.ready(frame)
    if (this.#watch.presence) this.#connection.write(this.#watch)
    if (this.#presence !== 'online') this.#connection.write({ t: 'presence', state: this.#presence })
    for (const request of this.#requests.frames()) this.#connection.write(request)
    this.#receipts.flush()
    this.#sender.pump.begin()
  }

  #receive(frames: ServerFrame[]): void {
    for (const frame of frames) this.#handle(frame)
    this.#inbox.feed.pump()
    this.#sender.pump.flush()
  }

  #handle(frame: ServerFrame): void {
    switch (frame.t) {
      case 'entry':
        this.#inbox.entry(frame)
        return
      case 'pending':
        if (frame.from === this.#person?.id) this.#outbox.wait(frame.id)
        if (frame.sign)
          this.signatures.add(frame, this.#options.deviceKey, this.#outbox).catch(this.#events.failed)
        this.#events.publish('pending', frame)
        return
      case 'ack':
        this.#outbox.acknowledge(frame)
        // A node that stores messages has a quorum.
        this.#connection.quorumBack()
        return
      case 'page':
        if (!this.#requests.answer(frame)) this.#inbox.feed.page(frame)
        return
      case 'synced':
        this.#inbox.synced()
        return
      case 'resync':
        this.#inbox.sync()
        return
      case 'branch':
        this.#inbox.goTo({ branch: frame.branch, channels: [], whole: true })
        return
      case 'channel':
        this.#inbox.channelChanged(frame)
        return
      case 'presence':
        this.#events.publish('presence', frame.people)
        return
      case 'notice':
        if (frame.home !== undefined) this.#coreLink = frame.home
        if (frame.level === 'info' && (frame.code === 'quorum' || frame.code === 'disk')) {
          this.#connection.quorumBack()
          this.#sender.pump.begin()
        } else if (frame.code === 'quorum')
          this.#connection.quorumLost(errorOf({ ...frame, code: 'no-quorum' }))
        this.#events.publish('notice', frame)
        return
      case 'groups':
        this.#person &&= { ...this.#person, groups: frame.groups }
        this.#events.publish('groups', frame.groups)
        return
      case 'marks':
        if (frame.person === this.#person?.id) this.#inbox.channels.markRead(frame.channel, frame.read)
        this.#events.publish('marks', frame)
        return
      case 'alarm':
      case 'preferences':
      case 'probe':
      case 'profile':
      case 'result':
      case 'typing':
      case 'unstored':
        this.#events.publish(frame.t, frame)
        return
      case 'error':
        this.#refused(frame)
        return
      // The connection has handled `hello`, `ready` and `pong`.
    }
  }

  #refused(frame: Extract<ServerFrame, { t: 'error' }>): void {
    if (typeof frame.id === 'string') {
      this.#sender.refused(frame.id, frame, this.#inbox.channels)
      return
    }
    if (
      frame.id !== undefined &&
      (this.#requests.refuse(frame.id, frame) || this.#inbox.feed.refused(frame.id, frame))
    )
      return
    const error = errorOf(frame)
    // While it syncs, an error that names no request is the answer to the sync: without one there is no going on.
    if (this.state === 'syncing') this.#connection.fail(error)
    else this.#events.publish('failure', error)
  }

  #lost(): void {
    this.#outbox.connectionLost()
    this.#inbox.connectionLost()
  }

  #stateChanged(change: StateChange): void {
    if (change.state === 'live' || change.state === 'read-only') this.#liveWaiters.resolve()
    this.#events.publish('state', change)
  }

  #stop(error: ConnectionStoppedError): void {
    this.#stopped = error
    this.#receipts.stop()
    this.#liveWaiters.reject(error)
    this.#inbox.feed.stop()
    this.#requests.fail(error)
    this.#sender.stop(error)
  }
}
