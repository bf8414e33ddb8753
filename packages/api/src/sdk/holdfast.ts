/** The connection of a program to its facility: channels by name, one message at a time. */

import { type Client, type ClientOptions, connect as connectClient } from '../client/client.ts'
import { ConnectionStoppedError, UnreachableError } from '../client/errors.ts'
import { handOver } from '../client/hand-over.ts'
import { createMessageIds } from '../client/message-id.ts'
import type { Acknowledgement, OnDelayed, Submission } from '../client/outbox.ts'
import { setPreferences } from '../client/preferences.ts'
import { wholeThread } from '../client/threads.ts'
import type { AlarmReport } from '../contract/alarm-report-view.ts'
import type { AlarmRecipient } from '../contract/alarm-state.ts'
import { HoldfastError } from '../contract/errors.ts'
import type { ChannelState, Entry } from '../contract/frames.ts'
import { mentionsUser } from '../contract/mentions.ts'
import type { SearchHit, ThreadView } from '../contract/messages.ts'
import { findNamed } from '../contract/name-text.ts'
import { emojiOf } from '../contract/reactions.ts'
import { clientSendOptions, listAlarms, recipientOf, shelve } from './alarms.ts'
import type {
  AcknowledgeOptions,
  Alarm,
  AlarmReportOptions,
  AlarmsOptions,
  Applied,
  CancelOptions,
  Channel,
  ConnectionStatus,
  ConnectOptions,
  DownloadOptions,
  EditOptions,
  Escalation,
  HistoryOptions,
  Holdfast,
  MarkSafeOptions,
  MemberPage,
  MentionsOptions,
  Message,
  NotifyLevel,
  PageOptions,
  Pager,
  ReceiptsOptions,
  Recipient,
  SearchOptions,
  SendOptions,
  ShelveOptions,
  Stored,
  UploadOptions,
} from './api.ts'
import { callNode, credentialsOf, type Fetch } from './credentials.ts'
import { createDuty } from './duty.ts'
import { escalation } from './escalation.ts'
import { downloadFile, type FileAccess, uploadFile } from './files.ts'
import { iterateMessages } from './message-iterator.ts'
import type { NodeCalls } from './node-calls.ts'
import { loadProgress, type Progress, ProgressWriter } from './progress.ts'
import { SenderNames } from './sender-names.ts'
import { createSilences } from './silences.ts'
import { unlessAborted } from './unless-aborted.ts'
import { channelOf, contentOf, nameOf } from './views.ts'

/** Between two tries at a node. A facility has few programs, and an alarm has to be there soon after the node is back. */
const backoff = { baseMs: 250, maxMs: 2000 }

/** What differs between Node and browsers. */
export interface Platform {
  fetch: Fetch
  openSocket?: ClientOptions['openSocket']
}

/**
 * Connects, and resolves when messages come and go. It waits for a node that is not there yet, and comes back to one that goes away.
 * @throws HoldfastError when the nodes refuse the program for good, such as `session-ended` for a revoked token
 */
export async function connectWith(options: ConnectOptions, platform: Platform): Promise<Holdfast> {
  const progress = await loadProgress(options.store)
  options.signal?.throwIfAborted()
  const { onError = (error) => console.error(error instanceof UnreachableError ? error.message : error) } =
    options
  const holdfast = new ProgramClient({ ...options, onError }, platform, progress)
  // The program has no connection yet that it could ask what it waits for.
  let told = ''
  const end = holdfast.onStatus(({ state, error }) => {
    if (state !== 'connecting' || error === undefined || error.message === told) return
    told = error.message
    onError(error)
  })
  try {
    await holdfast.live(options)
    return holdfast
  } catch (error) {
    await holdfast.close()
    throw error
  } finally {
    end()
  }
}

class ProgramClient implements Holdfast {
  readonly #nextId = createMessageIds()
  readonly #client: Client
  readonly #writer: ProgressWriter
  readonly #fetch: Fetch
  readonly #token: () => string | undefined
  readonly #fail: (error: unknown) => void
  readonly #handlers = new Set<(message: Message) => unknown>()
  readonly #watchers = new Set<(status: ConnectionStatus) => unknown>()
  /** The newest message whose handlers are done; the client hears of it a moment later. */
  #handled: Pick<Entry, 'channel' | 'seq'> | null = null
  /** Ends the taking of entries: without a handler they wait. */
  #unlisten: (() => void) | null = null
  #error: Error | undefined
  readonly #calls: NodeCalls = {
    query: (procedure, input, options) => this.#query(procedure, input, options?.signal),
    mutate: (procedure, input, options) => this.#query(procedure, input, options?.signal, 'POST'),
    perform: async (operation, options) => {
      const id = this.#nextId()
      const done = handOver(
        this.#client,
        id,
        () => this.#client.perform(operation, { ...options, id }),
        this.#fail,
      )
      this.#save()
      return { id, pending: 'pending' in (await done) }
    },
    channelId: (reference) => this.#find(reference).id,
    account: () => this.#client.person,
  }
  readonly #names = new SenderNames(this.#calls)
  readonly duty = createDuty(this.#calls)
  readonly silences = createSilences(this.#calls)

  constructor(
    options: ConnectOptions & Required<Pick<ConnectOptions, 'onError'>>,
    { fetch, openSocket }: Platform,
    progress: Progress,
  ) {
    const { url, store, begin = 'now', program, onError } = options
    const { current, ...credentials } = credentialsOf(options, fetch)
    this.#fetch = fetch
    this.#token = current
    this.#fail = (error) => onError(error instanceof Error ? error : new Error(String(error)))
    this.#client = connectClient({
      ...credentials,
      urls: typeof url === 'string' ? [url] : url,
      since: progress.places,
      begin,
      backoff,
      ...(progress.branch !== null && { branch: progress.branch }),
      ...(program !== undefined && { program }),
      ...(openSocket && { openSocket }),
    })
    this.#writer = new ProgressWriter(store, () => this.#progress())
    this.#client.on('failure', this.#fail)
    this.#client.on('state', ({ error }) => {
      this.#error = error
      // Where it begins in a channel is kept at once: a program may be killed before anything comes there.
      this.#save()
      for (const watch of this.#watchers) watch(this.status)
    })
    this.#client.on('channel', () => this.#save())
    this.#client.on('branch', () => {
      this.#handled = null
      this.#save()
    })
    // What an earlier run did not see confirmed. The node stores each once.
    for (const frame of progress.outbox)
      this.#sendAgain(frame).catch((error) => error instanceof ConnectionStoppedError || this.#fail(error))
  }

  get name(): string {
    return this.#client.person?.name ?? ''
  }

  get channels(): Channel[] {
    return [...this.#client.channels.values()].map(channelOf)
  }

  get status(): ConnectionStatus {
    const { state, node } = this.#client
    const shown = state === 'live' || state === 'read-only' ? state : 'connecting'
    return {
      state: state === 'stopped' ? 'closed' : shown,
      node: node.url,
      ...(this.#error && { error: this.#error }),
    }
  }

  async send(channel: string, text: string, options: SendOptions = {}): Promise<Stored> {
    // The connection's state does not tell that too few nodes take its files.
    const onDelayed: OnDelayed = ({ code, message }) => {
      if (options.files !== undefined) this.#fail(new HoldfastError(code, message))
    }
    const send = (more = {}) =>
      this.#client.send(this.#find(channel).id, text, { ...clientSendOptions(options), onDelayed, ...more })
    if (!options.acceptQueued) return this.#stored(send())
    const id = options.id ?? this.#nextId()
    const sent = send({ id })
    this.#save()
    const done = await handOver(
      this.#client,
      id,
      () => sent,
      (error) => this.#fail(error),
    )
    if (!('pending' in done)) return this.#stored(sent)
    return { id, seq: 0, at: new Date(done.at), duplicate: false, pending: true }
  }

  async edit(channel: string, seq: number, text: string, options: EditOptions = {}): Promise<Stored> {
    return this.#stored(this.#client.edit(this.#find(channel).id, seq, text, options))
  }

  async delete(channel: string, seq: number, options: CancelOptions = {}): Promise<Stored> {
    return this.#stored(this.#client.delete(this.#find(channel).id, seq, options))
  }

  async react(
    channel: string,
    seq: number,
    emoji: string,
    { remove = false, ...options }: CancelOptions & { remove?: boolean } = {},
  ): Promise<Stored> {
    const reaction = {
      channel: this.#find(channel).id,
      seq,
      emoji: emojiOf(emoji),
      ...(remove && { remove }),
    }
    return this.#stored(this.#client.perform({ t: 'react', ...reaction }, options))
  }

  async acknowledge(
    channel: string,
    seq: number,
    { revision, answer, ...options }: AcknowledgeOptions = {},
  ): Promise<void> {
    const reply = { ...(revision && { shown: revision }), ...(answer && { answer }) }
    await this.#stored(
      this.#client.perform({ t: 'acknowledge', channel: this.#find(channel).id, seq, ...reply }, options),
    )
  }

  async remind(channel: string, seq: number, options?: CancelOptions): Promise<void> {
    await this.#stored(this.#client.perform({ t: 'remind', channel: this.#find(channel).id, seq }, options))
  }

  async cancelAlarm(channel: string, seq: number, options?: CancelOptions): Promise<void> {
    await this.#stored(
      this.#client.perform({ t: 'cancelAlarm', channel: this.#find(channel).id, seq }, options),
    )
  }

  clearAlarm(channel: string, seq: number, options?: CancelOptions): Promise<Applied> {
    return this.#onAlarm({ t: 'clearAlarm', channel, seq }, options)
  }

  handBack(channel: string, seq: number, options?: CancelOptions): Promise<Applied> {
    return this.#onAlarm({ t: 'handBackAlarm', channel, seq }, options)
  }

  escalate(channel: string, seq: number, options?: CancelOptions): Promise<Applied> {
    return this.#onAlarm({ t: 'escalateAlarm', channel, seq }, options)
  }

  markSafe(
    channel: string,
    seq: number,
    person: string,
    { remove, endsHelp, revision, ...options }: MarkSafeOptions = {},
  ): Promise<Applied> {
    const fields = {
      ...(remove && { remove }),
      ...(endsHelp && { endsHelp }),
      ...(revision && { shown: revision }),
    }
    return this.#onAlarm({ t: 'markSafe', channel, seq, person, ...fields }, options)
  }

  async #onAlarm(operation: Parameters<NodeCalls['perform']>[0], options?: CancelOptions): Promise<Applied> {
    return this.#calls.perform({ ...operation, channel: this.#find(operation.channel).id }, options)
  }

  escalation(channel: string, changes?: Partial<Escalation>, options?: CancelOptions): Promise<Escalation> {
    return escalation(this.#calls, channel, changes, options)
  }

  async alarmReport({ channel, signal, ...period }: AlarmReportOptions = {}): Promise<AlarmReport> {
    const input = { ...period, channel: channel && this.#find(channel).id }
    return (await this.#query('alarms.report', input, signal)) as AlarmReport
  }

  async acks(channel: string, seq: number, { signal }: CancelOptions = {}): Promise<Recipient[]> {
    const answer = await this.#query('alarms.recipients', { channel: this.#find(channel).id, seq }, signal)
    return (answer as { recipients: AlarmRecipient[] }).recipients.map(recipientOf)
  }

  alarms(options?: AlarmsOptions): Promise<Alarm[]> {
    return listAlarms(this.#calls, options)
  }

  shelve(channel: string, seq: number, options: ShelveOptions): Promise<Applied & { id: string }> {
    return shelve(this.#calls, channel, seq, options)
  }

  async members(channel: string, { signal, ...page }: PageOptions = {}): Promise<MemberPage> {
    const input = { ...page, channel: this.#find(channel).id }
    return (await this.#query('messages.receipts', input, signal)) as MemberPage
  }

  async receipts(
    channel: string,
    seq: number,
    { signal, ...page }: ReceiptsOptions = {},
  ): Promise<MemberPage> {
    const input = { ...page, channel: this.#find(channel).id, seq }
    return (await this.#query('messages.receipts', input, signal)) as MemberPage
  }

  async addPager(name: string, { signal }: CancelOptions = {}): Promise<Pager> {
    return (await this.#query('pagers.add', { name }, signal, 'POST')) as Pager
  }

  async notify(channel: string, level?: NotifyLevel, options: CancelOptions = {}): Promise<NotifyLevel> {
    const { id } = this.#find(channel)
    if (level === undefined) return this.#client.channels.get(id)?.preferences?.notify ?? 'all'
    await setPreferences(this.#client, id, { notify: level }, { ...options, onRefused: this.#fail })
    return level
  }

  async beat(options: CancelOptions = {}): Promise<void> {
    await this.live(options)
    // Every authenticated request is a beat, and a site answers this one during an outage.
    await this.#query('auth.me', {}, options.signal)
  }

  upload(content: Blob | Uint8Array, options: UploadOptions): Promise<string> {
    return uploadFile(this.#access, new Blob([content as BlobPart]), options)
  }

  download(id: string, options: DownloadOptions = {}): AsyncGenerator<Uint8Array, void, void> {
    return downloadFile(this.#access, id, options)
  }

  get #access(): FileAccess {
    return { fetch: this.#fetch, node: () => this.#client.node.url, token: this.#token }
  }

  async history(channel: string, { signal, ...range }: HistoryOptions = {}): Promise<Message[]> {
    const { entries } = await unlessAborted(this.#client.history(this.#find(channel).id, range), signal)
    const messages: Message[] = []
    for (const entry of entries) messages.push(await this.#messageOf(entry))
    return messages
  }

  async thread(channel: string, seq: number, { signal }: CancelOptions = {}): Promise<Message[]> {
    const page = async (range: { after: number; limit: number }) => {
      await this.live(signal && { signal })
      const token = this.#token()
      const answer = callNode(this.#fetch, `${this.#client.node.url}/trpc/messages.thread`, {
        input: { channel: this.#find(channel).id, seq, ...range },
        ...(token !== undefined && { token }),
      })
      return (await unlessAborted(answer, signal)) as ThreadView
    }
    const messages: Message[] = []
    for await (const entry of wholeThread(page)) messages.push(await this.#messageOf(entry))
    return messages
  }

  async search(
    text: string,
    { signal, timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone, ...page }: SearchOptions = {},
  ): Promise<{ messages: Message[]; more: boolean }> {
    const input = { text, filters: true, timeZone, ...page }
    const { hits, more } = (await this.#query('messages.search', input, signal)) as {
      hits: SearchHit[]
      more: boolean
    }
    const messages: Message[] = []
    for (const hit of hits) {
      this.#names.set(hit.from, hit.fromName)
      messages.push(await this.#messageOf(hit))
    }
    return { messages, more }
  }

  async mentions({ signal, ...input }: MentionsOptions = {}): Promise<Message[]> {
    const { mentions } = (await this.#query('messages.mentions', input, signal)) as { mentions: Entry[] }
    const messages: Message[] = []
    for (const entry of mentions) messages.push(await this.#messageOf(entry))
    return messages
  }

  onMessage(handler: (message: Message) => unknown): () => void
  onMessage(pattern: RegExp, handler: (message: Message, match: RegExpExecArray) => unknown): () => void
  onMessage(
    first: RegExp | ((message: Message) => unknown),
    second?: (message: Message, match: RegExpExecArray) => unknown,
  ): () => void {
    return this.onEntry((message) => {
      if (message.kind !== 'text' || message.isOwn || message.isImported) return undefined
      if (typeof first === 'function') return first(message)
      // A pattern with `g` would go on where it found something last.
      first.lastIndex = 0
      const match = first.exec(message.text)
      return match && second?.(message, match)
    })
  }

  onEntry(handler: (message: Message) => unknown): () => void {
    const own = (message: Message) => handler(message)
    this.#handlers.add(own)
    this.#unlisten ??= this.#client.on('entry', (entry) => this.#handle(entry))
    return () => {
      this.#handlers.delete(own)
      if (this.#handlers.size > 0) return
      this.#unlisten?.()
      this.#unlisten = null
    }
  }

  messages(options?: CancelOptions): AsyncGenerator<Message, void, void> {
    return iterateMessages(this, options)
  }

  onStatus(handler: (status: ConnectionStatus) => unknown): () => void {
    const own = (status: ConnectionStatus) => handler(status)
    this.#watchers.add(own)
    return () => void this.#watchers.delete(own)
  }

  async live({ signal }: CancelOptions = {}): Promise<void> {
    await unlessAborted(this.#client.live(), signal)
  }

  async close(): Promise<void> {
    try {
      await this.#writer.save()
    } finally {
      this.#client.close()
    }
  }

  #query<Result>(
    procedure: string,
    input: object,
    signal: AbortSignal | undefined,
    method: 'GET' | 'POST' = 'GET',
  ): Promise<Result> {
    const token = this.#token()
    const url = `${this.#client.node.url}/trpc/${procedure}`
    const call = callNode(this.#fetch, url, { input, method, ...(token !== undefined && { token }) }).catch(
      (error) => {
        // A rejected query does not end the connection.
        throw error instanceof ConnectionStoppedError ? new HoldfastError(error.code, error.message) : error
      },
    )
    return unlessAborted(call as Promise<Result>, signal)
  }

  async #handle(entry: Entry): Promise<void> {
    const message = await this.#messageOf(entry)
    // A program that is killed handles the message again, and its answers are stored once.
    let replies = 0
    message.reply = (text, options) => {
      replies += 1
      const id = `${entry.channel}.${entry.seq}.${replies}`
      return this.send(entry.channel, text, { id, ...options, reply: entry.seq })
    }
    const done = await Promise.allSettled([...this.#handlers].map(async (handler) => handler(message)))
    for (const each of done) if (each.status === 'rejected') this.#fail(each.reason)
    this.#handled = entry
    await this.#writer.save().catch(this.#fail)
  }

  /** Null before the first node has answered: what was kept before is still true then. */
  #progress(): Progress | null {
    const { branch: timeline, person } = this.#client
    if (person === null) return null
    const channelPositions = this.#client.positions()
    const { channel, seq } = this.#handled ?? { channel: '', seq: 0 }
    if (channel in channelPositions) channelPositions[channel] = Math.max(seq, channelPositions[channel] ?? 0)
    return { branch: timeline, places: channelPositions, outbox: this.#client.unacknowledged() }
  }

  #save(): void {
    this.#writer.save().catch(this.#fail)
  }

  async #stored(acknowledged: Promise<Acknowledgement>): Promise<Stored> {
    this.#save()
    const { id, seq, at, duplicate } = await acknowledged
    return { id, seq, at: new Date(at), duplicate }
  }

  #sendAgain(frame: Submission): Promise<unknown> {
    return this.#client.perform(frame, { id: frame.id })
  }

  /** @throws HoldfastError `not-found`, naming the channels that there are */
  #find(reference: string): ChannelState {
    const all = [...this.#client.channels.values()]
    const found = this.#client.channels.get(reference) ?? findNamed(all, reference.replace(/^#/, ''), nameOf)
    if (found) return found
    const names = all.map(nameOf).join(', ') || 'none'
    throw new HoldfastError(
      'not-found',
      `This program is not in channel "${reference}". Its channels: ${names}.`,
    )
  }

  async #messageOf(entry: Entry): Promise<Message> {
    const { channel: id, seq, from } = entry
    const channel = this.#client.channels.get(id)
    return {
      channel: channel ? channelOf(channel) : { id, name: id, topic: '', mayPost: false },
      ...contentOf(entry),
      mentionsMe: mentionsUser(entry, this.#client.person),
      from: { id: from, name: await this.#names.of(from, id) },
      isOwn: from === this.#client.person?.id,
      reply: (text, options) => this.send(id, text, { ...options, ...(seq > 0 && { reply: seq }) }),
    }
  }
}
