/** Queries over a client's connection, and subscriptions to their results (docs/reference/client-protocol.md#live-queries). */
import type { QueryError, ResultFrame } from '../contract/frames.ts'
import type { Client } from './client.ts'
import type { ConnectionState } from './connection-state.ts'

/** Results without a subscriber that are kept, so that the node need not send them again. */
const keptResults = 64

export interface LiveQueriesOptions {
  /** Makes the call over HTTP: without a connection, or when the node asks for it. */
  fetch(path: string, input: unknown): Promise<unknown>
  toError(error: QueryError): Error
  /** Why the user's role forbids the procedure. Such a query fails without being sent. */
  refusalOf?(path: string): Error | null
}

export interface Listener {
  onData(data: unknown): void
  /** Not called for an error that a pending `query` receives. */
  onError?(error: unknown): void
  /** The shortest wait between a change and its result. */
  delayMs?: number | undefined
  /** Gets changes while the page is hidden. */
  isBackground?: boolean | undefined
}

type Waiter = Pick<PromiseWithResolvers<unknown>, 'resolve' | 'reject'>
type Socket = Pick<Client, 'on' | 'write' | 'state'>

interface Entry {
  key: string
  path: string
  input: unknown
  listeners: Set<Listener>
  waiters: Waiter[]
  /** The ID of the frame that the node is answering or has subscribed. */
  id: number | null
  isSubscribed: boolean
  result: { version: string; data: unknown } | null
  /** Rises with each request and result, so that an overtaken HTTP response is dropped. */
  turn: number
}

const keyOf = (path: string, input: unknown): string => `${path} ${JSON.stringify(input)}`

const isConnected = (state: ConnectionState): boolean =>
  state === 'syncing' || state === 'live' || state === 'read-only'

export class LiveQueries {
  readonly #o: LiveQueriesOptions
  /** The least recently used first. */
  readonly #entries = new Map<string, Entry>()
  readonly #sent = new Map<number, Entry>()
  /** Entries that need a request, at the end of this task or when the wait for a connection ends. */
  readonly #due = new Set<Entry>()
  /** The procedures that the node answers only once. */
  readonly #notLive = new Set<string>()
  #socket: Socket | null = null
  #lastId = 0
  #isHidden = false
  #expecting: ReturnType<typeof setTimeout> | null = null

  constructor(options: LiveQueriesOptions) {
    this.#o = options
  }

  /** Whether subscribed results are being kept current. */
  get isLive(): boolean {
    return this.#socket !== null
  }

  /** Whether a query goes over the connection, now or as soon as it opens. */
  get isInUse(): boolean {
    return this.isLive || this.#expecting !== null
  }

  /** Whether the node keeps this result current. */
  follows(path: string, input: unknown): boolean {
    const entry = this.#entries.get(keyOf(path, input))
    return entry !== undefined && entry.id !== null && entry.isSubscribed
  }

  /** Uses this client whenever it is connected. @returns the function that ends this */
  attach(client: Socket): () => void {
    const follow = (state: ConnectionState) => {
      if (state === 'syncing') this.#connected(client)
      else if (!isConnected(state)) this.#disconnected()
      // This attempt to connect has ended, whatever its outcome.
      if (state !== 'idle' && state !== 'connecting') this.#stopExpecting()
    }
    const endings = [
      client.on('state', ({ state }) => follow(state)),
      client.on('result', (frame) => this.#receive(frame)),
    ]
    follow(isConnected(client.state) ? 'syncing' : client.state)
    return () => {
      for (const end of endings) end()
      if (this.#socket === client) this.#disconnected()
    }
  }

  /** Holds queries for up to `ms`, because a connection is about to open. */
  expectConnection(ms: number): void {
    if (this.#socket === null) this.#expecting ??= setTimeout(() => this.#stopExpecting(), ms)
  }

  /** While the page is hidden, the node holds back most changes, and sends no typing indicators. */
  setHidden(hidden: boolean): void {
    if (hidden !== this.#isHidden) this.#socket?.write({ t: 'visibility', hidden })
    this.#isHidden = hidden
    this.#flush()
  }

  /** Resolves with a result that is no older than this call. */
  query(path: string, input: unknown): Promise<unknown> {
    const entry = this.#entry(path, input)
    this.#request(entry)
    return new Promise((resolve, reject) => entry.waiters.push({ resolve, reject }))
  }

  /** Gives the listener the first result and each change, while there is a connection. @returns the function that ends this */
  subscribe(path: string, input: unknown, listener: Listener): () => void {
    const entry = this.#entry(path, input)
    entry.listeners.add(listener)
    if (this.#subscribes(entry)) this.#request(entry)
    return () => {
      entry.listeners.delete(listener)
      // A component that renders again subscribes again within the same task.
      queueMicrotask(() => this.#release(entry))
    }
  }

  /** Forgets the kept results, as at the end of a session. */
  clear(): void {
    for (const entry of this.#entries.values()) entry.result = null
    this.#evict(0)
  }

  #entry(path: string, input: unknown): Entry {
    const key = keyOf(path, input)
    const entry = this.#entries.get(key) ?? {
      ...{ key, path, input, listeners: new Set<Listener>(), waiters: [] },
      ...{ id: null, isSubscribed: false, result: null, turn: 0 },
    }
    this.#entries.delete(key)
    this.#evict(keptResults)
    this.#entries.set(key, entry)
    return entry
  }

  #evict(kept: number): void {
    const unused = [...this.#entries.values()].filter((entry) => !isUsed(entry) && entry.id === null)
    for (const { key } of unused.slice(0, Math.max(0, unused.length - kept))) this.#entries.delete(key)
  }

  #subscribes({ path, listeners }: Entry): boolean {
    return listeners.size > 0 && !this.#notLive.has(path)
  }

  #request(entry: Entry): void {
    this.#due.add(entry)
    queueMicrotask(() => this.#flush())
  }

  #flush(): void {
    const socket = this.#socket
    if (socket === null && this.#expecting !== null) return
    for (const entry of this.#due) {
      const isAwaited = entry.waiters.length > 0
      const subscribes = socket !== null && this.#subscribes(entry)
      // After a failover, only the pages that someone looks at subscribe at once.
      if (subscribes && !isAwaited && this.#isHidden && !isBackground(entry)) continue
      this.#due.delete(entry)
      const refusal = this.#o.refusalOf?.(entry.path)
      if (refusal) this.#fail(entry, refusal)
      else if (socket !== null && (isAwaited || subscribes)) this.#send(entry, socket)
      else if (isAwaited) this.#fetch(entry)
    }
  }

  #send(entry: Entry, socket: Socket): void {
    this.#cancel(entry)
    const { path, input, listeners, result } = entry
    const id = ++this.#lastId
    const delayMs = Math.min(...[...listeners].map((listener) => listener.delayMs ?? 0))
    entry.id = id
    entry.turn += 1
    entry.isSubscribed = this.#subscribes(entry)
    this.#sent.set(id, entry)
    const subscription = entry.isSubscribed && {
      subscribe: true,
      ...(delayMs > 0 && { delayMs }),
      ...(isBackground(entry) && { background: true }),
    }
    socket.write({ t: 'query', id, path, input, ...subscription, ...(result && { version: result.version }) })
  }

  #cancel(entry: Entry): void {
    if (entry.id === null) return
    if (entry.isSubscribed) this.#socket?.write({ t: 'unsubscribe', id: entry.id })
    this.#sent.delete(entry.id)
    entry.id = null
  }

  #release(entry: Entry): void {
    if (!isUsed(entry) || (!entry.isSubscribed && entry.waiters.length === 0)) this.#cancel(entry)
  }

  #receive({ id, version, data, error, fetch, once }: ResultFrame): void {
    const entry = this.#sent.get(id)
    // A newer request is about to replace this one.
    if (entry === undefined || this.#due.has(entry)) return
    entry.turn += 1
    if (once) {
      this.#notLive.add(entry.path)
      entry.isSubscribed = false
    }
    if (fetch) this.#fetch(entry, version)
    else if (error) this.#fail(entry, this.#o.toError(error))
    else this.#settle(entry, data === undefined ? entry.result?.data : data, version)
  }

  #fetch(entry: Entry, version?: string): void {
    const turn = ++entry.turn
    this.#o.fetch(entry.path, entry.input).then(
      (data) => turn === entry.turn && this.#settle(entry, data, version),
      (error) => turn === entry.turn && this.#fail(entry, error),
    )
  }

  #settle(entry: Entry, data: unknown, version: string | undefined): void {
    entry.result = version === undefined ? null : { version, data }
    for (const { resolve } of entry.waiters.splice(0)) resolve(data)
    for (const listener of [...entry.listeners]) listener.onData(data)
    this.#release(entry)
  }

  #fail(entry: Entry, error: unknown): void {
    entry.result = null
    if (entry.waiters.length === 0) for (const listener of [...entry.listeners]) listener.onError?.(error)
    for (const { reject } of entry.waiters.splice(0)) reject(error)
    this.#release(entry)
  }

  /** Also after a `resync`, because the node has then dropped results. */
  #connected(client: Socket): void {
    this.#socket = client
    for (const entry of this.#entries.values()) if (isUsed(entry)) this.#request(entry)
    if (this.#isHidden) client.write({ t: 'visibility', hidden: true })
  }

  #disconnected(): void {
    this.#socket = null
    for (const entry of [...this.#sent.values()]) {
      this.#cancel(entry)
      if (entry.waiters.length > 0) this.#request(entry)
    }
  }

  #stopExpecting(): void {
    if (this.#expecting === null) return
    clearTimeout(this.#expecting)
    this.#expecting = null
    this.#flush()
  }
}

const isUsed = ({ listeners, waiters }: Entry): boolean => listeners.size > 0 || waiters.length > 0
const isBackground = ({ listeners }: Entry): boolean => [...listeners].some((each) => each.isBackground)
