/** The frames and calls of the browser chat (apps/admin/live), without its state and rendering. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import { clientBounds, defaultTiming } from '@holdfast/api/client/bounds'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { ClientFrame, Entry, ServerFrame } from '@holdfast/api/contract/frames'
import { operationKinds } from '@holdfast/api/contract/protocol'
import { version } from '../../apps/node/src/platform/version.ts'
import { BenchError } from '../lib/bench-error.ts'
import { Cursor } from './cursor.ts'
import type { FrameListener } from './frame-reader.ts'
import type { Ledger } from './ledger.ts'
import type { Channel, Person } from './model.ts'
import { Queries } from './queries.ts'
import { clientFrame, opcodes, Transport } from './transport.ts'

/** The chat's constants: page-client.ts, messaging.ts and alarm-store.ts. */
const chat = { clusterIdleMs: 2_000, hiddenIdleMs: 17_000, pageEntries: 60, alarmLookupMs: 150 }
/** Frames that are counted but not parsed. */
const unparsed = new Set(['typing', 'marks', 'pong'])
const ping = clientFrame(opcodes.text, JSON.stringify({ t: 'ping' } satisfies ClientFrame))

export class Browser implements FrameListener, Disposable {
  readonly person: Person
  readonly transport: Transport
  readonly queries: Queries
  /** The conversation on the screen; null in a hidden tab. */
  shown: Channel | null = null
  isLive = false
  readonly #ledger: Ledger
  readonly #cursors = new Map<string, Cursor>()
  readonly #unread = new Set<string>()
  readonly #loaded = new Set<string>()
  readonly #receiptsDue = new Set<string>()
  readonly #alarms = new Set<string>()
  readonly #unacknowledged = new Map<unknown, ClientFrame>()
  #socket: TLSSocket | null = null
  #timeline: string | undefined
  #isAway: boolean
  #heardAt = Number.POSITIVE_INFINITY
  #isHidden = false
  #rollCall: Entry | undefined
  /** The queries that follow a connect. */
  #loading: Promise<unknown> | undefined
  /** The frames of this tick, which leave as one message. */
  readonly #outgoing: ClientFrame[] = []
  readonly #visibleIdleMs: number
  readonly #name: string

  constructor(person: Person, device: number, ports: readonly number[], ledger: Ledger) {
    const port = ports[(person.index + device) % ports.length]!
    this.person = person
    this.transport = new Transport(port, person.index, person.tokens[device])
    this.queries = new Queries(this.transport, ledger, (frame) => this.send(frame))
    this.#ledger = ledger
    this.#name = `${person.name}/${device}`
    this.#isAway = device > 0
    this.#visibleIdleMs = ports.length > 1 ? chat.clusterIdleMs : defaultTiming.idleMs
  }

  /** Resolves when the device has synced and has the results of its queries. */
  async connect(): Promise<void> {
    this.#socket = this.transport
      .openWebSocket(this)
      .on('error', this.#ledger.fail)
      .on('close', this.#onClose)
    await this.#ledger.expect(`sync ${this.#name}`, [this])
    await this.#loading
    this.isLive = true
  }

  disconnect(): void {
    this.isLive = false
    this.#socket?.off('close', this.#onClose).destroy()
    this.#socket = null
    this.queries.setConnected(false)
  }

  send(...frames: ClientFrame[]): void {
    if (this.#outgoing.length === 0) queueMicrotask(() => this.#flush())
    this.#outgoing.push(...frames)
  }

  #flush(): void {
    const frames = this.#outgoing.splice(0)
    this.#socket?.write(clientFrame(opcodes.text, JSON.stringify(frames.length === 1 ? frames[0] : frames)))
  }

  /** Resolves with the time of the node's acknowledgement. */
  perform(operation: ClientFrame & { id: string }): Promise<number> {
    this.#unacknowledged.set(operation.id, operation)
    this.send(operation)
    return this.#ledger.expect(`ack ${operation.id}`, [this])
  }

  get oldestUnread(): Channel | undefined {
    const [oldest] = this.#unread
    return this.person.channels.find(({ id }) => id === oldest)
  }

  async open(channel: Channel): Promise<void> {
    this.shown = channel
    this.#setHidden(false)
    const rollCall = this.#rollCall?.channel === channel.id ? this.#rollCall.seq : undefined
    const loads = [this.queries.open(channel.id, rollCall)]
    if (this.#unread.delete(channel.id)) this.#queueReceipt(channel.id)
    if (!this.#loaded.has(channel.id)) {
      this.#loaded.add(channel.id)
      const id = `${this.#name}/${channel.no}`
      this.send({ t: 'history', id, channel: channel.id, limit: chat.pageEntries })
      loads.push(this.#ledger.expect(`page ${id}`, [this]))
    }
    await Promise.all(loads)
  }

  hide(): void {
    this.shown = null
    this.#setHidden(true)
  }

  #setHidden(isHidden: boolean): void {
    this.#isHidden = isHidden
    this.queries.setHidden(isHidden)
  }

  async renewFailover(): Promise<void> {
    await this.queries.query('auth.failover', { thumbprint: 'a'.repeat(43) })
  }

  toggleAway(): void {
    this.#isAway = !this.#isAway
    this.send({ t: 'presence', state: this.#isAway ? 'away' : 'online' })
  }

  pingIfIdle(now: number): void {
    const idleMs = this.#isHidden ? chat.hiddenIdleMs : this.#visibleIdleMs
    if (now < this.#heardAt + idleMs || !this.isLive) return
    this.#heardAt = Number.POSITIVE_INFINITY
    this.#socket?.write(ping)
  }

  wants(prefix: string, bytes: number): boolean {
    if (bytes === 0) return true
    this.#heardAt = performance.now()
    const type = prefix[0] === '[' ? 'batched' : prefix.slice(6, prefix.indexOf('"', 6) >>> 0)
    this.#ledger.count(type, bytes)
    return !unparsed.has(type)
  }

  frame(opcode: number, text: string): void {
    try {
      if (opcode === opcodes.close)
        throw new BenchError(`the node disconnected ${this.#name}: ${text.slice(2)}`)
      if (opcode === opcodes.ping) this.#socket?.write(clientFrame(opcodes.pong, text))
      else {
        const frames = JSON.parse(text) as ServerFrame | ServerFrame[]
        for (const frame of Array.isArray(frames) ? frames : [frames]) this.#handle(frame)
      }
    } catch (error) {
      this.#ledger.fail(error)
    }
  }

  [Symbol.dispose](): void {
    this.disconnect()
    this.transport[Symbol.dispose]()
  }

  readonly #onClose = () => this.#ledger.fail(new BenchError(`${this.#name} lost its connection`))

  #handle(frame: ServerFrame): void {
    switch (frame.t) {
      case 'hello':
        this.send({
          t: 'auth',
          ordered: true,
          kinds: [...operationKinds],
          client: `holdfast-browser/${version}`,
          previews: true,
          memberChanges: false,
          branch: this.#timeline,
        })
        break
      case 'ready':
        this.#sync(frame)
        break
      case 'synced':
        this.#ledger.arrived(`sync ${this.#name}`, this)
        break
      case 'ack':
        this.#unacknowledged.delete(frame.id)
        this.#ledger.check(frame)
        this.#ledger.arrived(`ack ${frame.id}`, this)
        break
      case 'entry':
        this.#receive(frame, true)
        break
      case 'page':
        if (frame.id === undefined) for (const entry of frame.entries) this.#receive(entry, false)
        else this.#ledger.arrived(`page ${frame.id}`, this)
        break
      case 'result':
        this.queries.receive(frame)
        break
      case 'alarm':
        this.#ring(frame.alarm, this.isLive)
        break
      case 'error':
        this.#retry(frame)
        break
      case 'resync':
        throw new BenchError(`${this.#name} got ${JSON.stringify(frame)}`)
    }
  }

  #retry(error: Extract<ServerFrame, { t: 'error' }>): void {
    const operation = this.#unacknowledged.get(error.id)
    if (operation === undefined || (error.code !== 'no-quorum' && error.code !== 'busy'))
      throw new BenchError(`${this.#name} got ${JSON.stringify(error)}`)
    const waitMs = error.retryAfterMs ?? clientBounds.busyMs
    const now = performance.now()
    this.#ledger.time(`retry after ${error.code}`, now, now + waitMs)
    setTimeout(() => this.send(operation), waitMs)
  }

  #sync({ channels, branch: timeline }: Extract<ServerFrame, { t: 'ready' }>): void {
    this.#timeline = timeline
    const since: Record<string, number> = {}
    for (const { id, head } of channels) {
      const cursor = this.#cursors.get(id) ?? new Cursor(head)
      this.#cursors.set(id, cursor)
      cursor.reconnected(head)
      since[id] = cursor.position
    }
    const away: ClientFrame[] = this.#isAway ? [{ t: 'presence', state: 'away' }] : []
    this.queries.setConnected(true)
    const isFirst = this.#loading === undefined
    const alarms = this.#loadAlarms({ state: 'unacknowledged', offset: 0 })
    this.#loading = Promise.all([alarms, isFirst && this.queries.load(channels)])
    this.send({ t: 'sync', since }, ...away)
  }

  #receive(entry: Entry, isLive: boolean): void {
    const { channel, id, seq } = entry
    const cursor = this.#cursors.get(channel)
    if (cursor === undefined) throw new BenchError(`${this.#name} got an entry of a foreign channel`)
    if (!cursor.accept(seq, isLive)) return
    this.#ledger.check(entry)
    this.#ledger.arrived(`message ${id}`, this, isLive)
    if (channel !== this.shown?.id) this.#unread.add(channel)
    this.#queueReceipt(channel)
    if (entry.data?.ack?.rollCall) this.#rollCall = entry
    if (entry.data?.ack) this.#ledger.track(this.#lookUpAlarm(entry))
  }

  #queueReceipt(channel: string): void {
    if (this.#receiptsDue.size === 0) setTimeout(() => this.#sendReceipts(), clientBounds.marksMs)
    this.#receiptsDue.add(channel)
  }

  #sendReceipts(): void {
    const frames = [...this.#receiptsDue].map((channel): ClientFrame => {
      const { position } = this.#cursors.get(channel)!
      return {
        t: 'mark',
        channel,
        delivered: position,
        ...(channel === this.shown?.id && { read: position }),
      }
    })
    this.#receiptsDue.clear()
    if (this.isLive) this.send(...frames)
  }

  #ring({ id }: AlarmView, isTimed: boolean): void {
    this.#alarms.add(id)
    this.#ledger.arrived(`alarm ${id}`, this, isTimed)
  }

  /** The chat asks for an alarm whose frame does not follow its message in time. */
  async #lookUpAlarm({ id, channel, seq }: Entry): Promise<void> {
    const wasLive = this.isLive
    await sleep(chat.alarmLookupMs)
    if (!this.#alarms.has(id)) await this.#loadAlarms({ channel, state: 'all', seqs: [seq] }, wasLive)
  }

  async #loadAlarms(query: object, isTimed = false): Promise<void> {
    const { alarms } = await this.queries.query<{ alarms: AlarmView[] }>('alarms.list', query)
    for (const alarm of alarms) this.#ring(alarm, isTimed)
  }
}
