/**
 * The alarms in the user's channels.
 *
 * 1. The open alarms are loaded after each connect, and `alarm` frames keep them current.
 * 2. The alarms of other messages (closed, or joined by a grouped message) are looked up by sequence, in batches.
 * 3. A response never replaces a frame that arrived after its request.
 */
import type { Client } from '@holdfast/api/client'
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { AlarmsApi, AlarmsQuery } from '@holdfast/api/contract/alarms'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'

const retryMs = 5_000
/** Lets the frame of a new alarm arrive first, which saves the lookup. */
const batchMs = 150
/** The pause between lookups, which limits the requests during an alarm storm. */
const pauseMs = 1_000
const closedMax = 1_000
const lookupsMax = 5_000

export interface Alarm extends AlarmView {
  key: string
  /** The deadline by `performance.now()`, because the wall clock may be wrong. */
  dueAt: number
  /** The user's acknowledgement has not reached the node yet. */
  isAnswering: boolean
}

export interface AlarmsState {
  /** Newest first. */
  all: readonly Alarm[]
  /** The open alarms that the user has not acknowledged: urgent ones first, then newest first. */
  waiting: readonly Alarm[]
  /** Counts the connects. Frames may have been missed before each. */
  connects: number
}

export const noAlarms: AlarmsState = { all: [], waiting: [], connects: 0 }

export const isWaiting = ({ mine, closed }: AlarmView): boolean => mine === 'waiting' && closed === null

export type AlarmMessage = Pick<Entry, 'channel' | 'from' | 'id'> & { seq?: number | undefined }

interface AlarmStoreOptions {
  client: Pick<Client, 'on' | 'channels'>
  list: (query: Partial<AlarmsQuery>) => ReturnType<AlarmsApi['list']>
}

export class AlarmStore {
  readonly #o: AlarmStoreOptions
  readonly #listeners = new Set<() => void>()
  readonly #ringListeners = new Set<(alarm: Alarm) => void>()
  readonly #alarms = new Map<string, Alarm>()
  /** By alarm key: the value of `#changes` at its last frame or local change. */
  readonly #changedAt = new Map<string, number>()
  /** By "channel sequence": the key of the message's alarm, or null if it has none. */
  readonly #lookedUp = new Map<string, string | null>()
  readonly #wanted = new Map<string, AlarmMessage & { seq: number }>()
  #changes = 0
  #connects = 0
  #lookup: ReturnType<typeof setTimeout> | undefined
  #retry: ReturnType<typeof setTimeout> | undefined
  #isStopped = false
  #state = noAlarms

  constructor(options: AlarmStoreOptions) {
    this.#o = options
  }

  get state(): AlarmsState {
    return this.#state
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Reports each new urgent alarm, repeat and reminder that waits for the user; returns the function that ends this. */
  onRing(listener: (alarm: Alarm) => void): () => void {
    this.#ringListeners.add(listener)
    return () => this.#ringListeners.delete(listener)
  }

  /** Follows the connection; returns the function that stops it. */
  start(): () => void {
    const { client } = this.#o
    const endings = [
      client.on('state', ({ state }) => {
        if (state === 'live' || state === 'read-only') void this.#loadOpen()
      }),
      client.on('alarm', ({ alarm, ring }) => {
        this.#changedAt.set(alarmId(alarm), ++this.#changes)
        this.#put(alarm, ring === true)
        this.#publish()
      }),
      // A grouped message causes no frame, but changes its alarm's count.
      client.on('entry', (entry) => {
        if (entry.kind === 'text' && entry.data?.ack) this.lookUp(entry)
      }),
      client.on('channel', () => this.#publish()),
    ]
    return () => {
      this.#isStopped = true
      clearTimeout(this.#lookup)
      clearTimeout(this.#retry)
      for (const end of endings) end()
    }
  }

  /** The alarm that a message has opened or joined, if it is known. */
  of(message: AlarmMessage): Alarm | undefined {
    return this.#alarms.get(alarmId(message)) ?? this.#alarms.get(this.#lookedUp.get(placeOf(message)) ?? '')
  }

  /** Asks the node for the alarm of a stored message, unless it is known. */
  lookUp({ channel, from, id, seq }: AlarmMessage): void {
    if (!seq) return
    const message = { channel, from, id, seq }
    if (this.of(message) || this.#lookedUp.has(placeOf(message)) || this.#wanted.size >= lookupsMax) return
    this.#wanted.set(placeOf(message), message)
    this.#lookup ??= setTimeout(() => void this.#lookUpBatch(), batchMs)
  }

  /** Loads alarms into the store. @returns their keys */
  async load(query: Partial<AlarmsQuery>): Promise<Set<string>> {
    const since = this.#changes
    const { alarms } = await this.#o.list(query)
    for (const { forSeq, ...view } of alarms) {
      const key = alarmId(view)
      if (forSeq !== undefined) this.#lookedUp.set(placeOf({ channel: view.channel, seq: forSeq }), key)
      if ((this.#changedAt.get(key) ?? 0) <= since) this.#put(view, false)
    }
    this.#publish()
    return new Set(alarms.map(alarmId))
  }

  /** Runs the user's acknowledgement. The alarm keeps waiting until the node has it. @throws as `submit` */
  async answer(key: string, submit: () => Promise<void>): Promise<void> {
    this.#change(key, { isAnswering: true })
    try {
      await submit()
      this.#change(key, { mine: 'acknowledged' })
    } finally {
      this.#change(key, { isAnswering: false })
    }
  }

  #change(key: string, change: Partial<Alarm>): void {
    const known = this.#alarms.get(key)
    if (known === undefined) return
    this.#alarms.set(key, { ...known, ...change })
    this.#changedAt.set(key, ++this.#changes)
    this.#publish()
  }

  #put(view: AlarmView, isRing: boolean): void {
    const key = alarmId(view)
    const known = this.#alarms.get(key)
    const dueAt = performance.now() + view.remainingMs
    const alarm = { ...view, key, dueAt, isAnswering: known?.isAnswering ?? false }
    this.#alarms.set(key, alarm)
    // The first arrival of a message that is not urgent is announced like that of any other.
    const rings = isRing || (known === undefined && view.priority === 'urgent')
    if (rings && isWaiting(alarm) && !alarm.isAnswering)
      for (const listener of this.#ringListeners) listener(alarm)
  }

  async #loadOpen(): Promise<void> {
    clearTimeout(this.#retry)
    const since = this.#changes
    try {
      const open = await this.load({ state: 'open' })
      // These have closed meanwhile. A message on the screen looks its alarm up again.
      for (const [key, { closed }] of this.#alarms)
        if (closed === null && !open.has(key) && (this.#changedAt.get(key) ?? 0) <= since) this.#forget(key)
      for (const [place, key] of this.#lookedUp)
        if (!this.#alarms.has(key ?? '')) this.#lookedUp.delete(place)
      this.#connects += 1
      this.#publish()
    } catch {
      if (!this.#isStopped) this.#retry = setTimeout(() => void this.#loadOpen(), retryMs)
    }
  }

  /** One request for each channel, with its newest wanted messages. */
  async #lookUpBatch(): Promise<void> {
    for (const [place, message] of this.#wanted) if (this.of(message)) this.#wanted.delete(place)
    this.#lookup = this.#wanted.size === 0 || this.#isStopped ? undefined : this.#lookup
    if (this.#lookup === undefined) return
    let waitMs = pauseMs
    for (const [channel, wanted] of Map.groupBy(this.#wanted.values(), (message) => message.channel)) {
      const batch = wanted.slice(-limits.pageEntries)
      try {
        if (this.#o.client.channels.has(channel))
          await this.load({ channel, state: 'all', seqs: batch.map(({ seq }) => seq) })
        for (const place of batch.map(placeOf)) {
          this.#wanted.delete(place)
          if (!this.#lookedUp.has(place)) this.#lookedUp.set(place, null)
        }
      } catch {
        waitMs = retryMs
      }
    }
    for (const oldest of this.#lookedUp.keys()) {
      if (this.#lookedUp.size <= lookupsMax) break
      this.#lookedUp.delete(oldest)
    }
    if (!this.#isStopped) this.#lookup = setTimeout(() => void this.#lookUpBatch(), waitMs)
  }

  #forget(key: string): void {
    this.#alarms.delete(key)
    this.#changedAt.delete(key)
  }

  #publish(): void {
    const { channels } = this.#o.client
    const closed = [...this.#alarms.values()].filter((alarm) => alarm.closed !== null)
    for (const { key } of closed.slice(0, -closedMax)) this.#forget(key)
    const all = [...this.#alarms.values()]
      .filter(({ channel }) => channels.has(channel))
      .sort((a, b) => b.at - a.at || b.seq - a.seq)
    const waiting = all
      .filter((alarm) => isWaiting(alarm) && !channels.get(alarm.channel)?.archived)
      .sort((a, b) => Number(b.priority === 'urgent') - Number(a.priority === 'urgent'))
    this.#state = { all, waiting, connects: this.#connects }
    for (const listener of this.#listeners) listener()
  }
}

const placeOf = ({ channel, seq }: Pick<AlarmMessage, 'channel' | 'seq'>) => `${channel} ${seq}`
