/**
 * The alarms in the user's channels.
 *
 * 1. The open (ringing or cleared) alarms are loaded after each connect and after joining a channel, and `alarm` frames keep them current.
 * 2. The alarms of other messages (closed, or joined by a grouped message) are looked up by sequence, in batches.
 * 3. Alarms that wait in a node's spool join the list from `UnstoredLists`.
 * 4. A response never replaces a frame that arrived after its request.
 */

import type { Client } from '@holdfast/api/client'
import { type AlarmFrame, type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { AlarmsApi, AlarmsQuery } from '@holdfast/api/contract/alarms'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { isRewrite } from '@holdfast/api/contract/protocol'
import { createStore } from 'zustand'
import type { Outbox } from '../outbox/outbox.ts'
import {
  type Alarm,
  type AlarmMessage,
  type Answer,
  contentKey,
  isOpen,
  isRinging,
  strictestFirst,
} from './alarm.ts'
import { Answers, type UnsentAnswer } from './answers.ts'
import {
  noUnstored,
  type Unstored,
  UnstoredLists,
  type UnstoredSources,
  unstoredView,
} from './unstored-alarms.ts'

const retryMs = 5_000
/** Lets the frame of a new alarm arrive first, which saves the lookup. */
const batchMs = 150
/** The pause between lookups, which limits the requests during an alarm storm. */
const pauseMs = 1_000
const closedMax = 1_000
const lookupsMax = 5_000
/** The open alarms that one query loads. */
const loadedMax = 10_000
/** With more alarms than this, the frames within `publishMs` are rendered together. */
const stormAlarms = 10
const publishMs = 200
/** A smaller change of a deadline is network latency, and must not reorder the alarms. */
const jitterMs = 2_000

export interface AlarmsState {
  /** Newest first. */
  all: readonly Alarm[]
  /** The open alarms that the user has not answered, except those on standby; strictest first. */
  waiting: readonly Alarm[]
  /** The newest alarm with new requests for help. */
  helpNotice: Alarm | undefined
  unsent: readonly Answer[]
  /** The latest answer that the node has refused. */
  refusal: UnsentAnswer | null
  /** The reports that wait in a node's spool. `all` has a view of each. */
  unstored: Unstored
  /** Counts the loads of the open alarms. Frames may have been missed before each. */
  connects: number
}

export const noAlarms: AlarmsState = {
  all: [],
  waiting: [],
  helpNotice: undefined,
  unsent: [],
  refusal: null,
  unstored: noUnstored,
  connects: 0,
}

/** @param key of the alarm whose notice of requests for help the user has dismissed */
type TellOtherTabs = (key: string) => void

interface AlarmStoreOptions {
  client: Pick<Client, 'on' | 'channels' | 'person'>
  outbox: Outbox
  list: (query: Partial<AlarmsQuery>) => ReturnType<AlarmsApi['list']>
  unstoredSources?: UnstoredSources
}

export class AlarmStore {
  readonly answers: Answers
  readonly unstored = new UnstoredLists((list) => {
    this.#unstored = list
    this.#publish()
  })
  tellOtherTabs: TellOtherTabs | undefined
  readonly published = createStore(() => noAlarms)
  readonly #o: AlarmStoreOptions
  readonly #lastRepeat = createStore(() => ({ key: '', isReminder: false }))
  readonly #alarms = new Map<string, Alarm>()
  /** By alarm key: the value of `#changes` at its last frame. */
  readonly #changedAt = new Map<string, number>()
  /** By "channel sequence": the key of the message's alarm, or null if it has none. */
  readonly #lookedUp = new Map<string, string | null>()
  readonly #wanted = new Map<string, AlarmMessage & { seq: number }>()
  /** The channels whose open alarms were requested; null before the first connect. */
  #loadedChannels: Set<string> | null = null
  #isRestored = false
  #unstored = noUnstored
  #publishing: ReturnType<typeof setTimeout> | undefined
  #changes = 0
  #connects = 0
  #lookup: ReturnType<typeof setTimeout> | undefined
  #retry: ReturnType<typeof setTimeout> | undefined
  #isStopped = false

  constructor(options: AlarmStoreOptions) {
    this.#o = options
    this.answers = new Answers(options.outbox, {
      queued: ({ alarm }) => {
        // The escalation of a request for help has stood in for its notice.
        const { escalates } = this.of(alarm) ?? {}
        if (escalates?.isHelp) this.#update(escalates.id, { newHelpRequests: 0 })
        this.#update(alarmId(alarm))
      },
      sent: ({ alarm, shown }) =>
        this.#update(alarmId(alarm), this.of(alarm)?.revision === shown ? { mine: 'acknowledged' } : {}),
      refused: ({ alarm }) => {
        this.#update(alarmId(alarm))
        this.#reloadAfter(batchMs)
      },
    })
  }

  get state(): AlarmsState {
    return this.published.getState()
  }

  /** Reports each repeat or reminder that the node sends; returns the function that ends this. */
  onRepeat(listener: (key: string, isReminder: boolean) => void): () => void {
    return this.#lastRepeat.subscribe(({ key, isReminder }) => listener(key, isReminder))
  }

  /** Follows the connection; returns the function that stops it. */
  start(): () => void {
    const { client } = this.#o
    const endings = [
      client.on('state', ({ state, previous }) => {
        // `syncing` is announced just before the client has the node's channels.
        if (state === 'syncing') queueMicrotask(() => void this.#loadOpen())
        else if ((state === 'live' || state === 'read-only') && previous !== 'syncing') void this.#loadOpen()
      }),
      client.on('alarm', ({ alarm, ...flags }) => {
        this.#changedAt.set(alarmId(alarm), ++this.#changes)
        this.#put(alarm, flags)
        this.#publishSoon()
      }),
      this.unstored.follow(client, this.#o.unstoredSources),
      // A grouped message causes no frame, but changes its alarm's count.
      client.on('entry', (entry) => {
        if (entry.kind === 'text' && entry.data?.ack) this.lookUp(entry)
        else if (entry.kind === 'delete' || isRewrite(entry.id)) this.#replaceText(entry)
      }),
      client.on('channel', () => {
        const loaded = this.#loadedChannels
        for (const id of loaded ?? []) if (!client.channels.has(id)) loaded?.delete(id)
        if (loaded !== null && loaded.size < client.channels.size) this.#reloadAfter(batchMs)
        this.#publishSoon()
      }),
    ]
    return () => {
      this.#isStopped = true
      clearTimeout(this.#lookup)
      clearTimeout(this.#retry)
      clearTimeout(this.#publishing)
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

  /** Loads alarms into the store. */
  async load(query: Partial<AlarmsQuery>): ReturnType<AlarmsApi['list']> {
    const since = this.#changes
    const page = await this.#o.list(query)
    const now = performance.now()
    for (const { forSeq, ...view } of page.alarms) {
      const key = alarmId(view)
      if (forSeq !== undefined) this.#lookedUp.set(placeOf({ channel: view.channel, seq: forSeq }), key)
      if ((this.#changedAt.get(key) ?? 0) <= since) this.#put(view, {}, now)
    }
    this.#publish()
    return page
  }

  /** Shows the browser's stored alarms until the node lists its own. */
  restore(views: readonly AlarmView[]): void {
    if (this.#connects > 0 || this.#isRestored || this.#isStopped) return
    this.#isRestored = true
    for (const view of views) if (!this.#alarms.has(alarmId(view))) this.#put(view, {})
    this.#publish()
  }

  /** Applies an action in this tab and the others. */
  dismissHelp(key: string): void {
    this.forgetHelp(key)
    this.tellOtherTabs?.(key)
  }

  forgetHelp(key: string): void {
    this.#update(key, { newHelpRequests: 0 })
  }

  /** The node sends no frame for an alarm that has ended long ago. */
  #replaceText({ channel, target, body, data }: Entry): void {
    for (const [key, alarm] of this.#alarms)
      if (alarm.channel === channel && (alarm.textSeq ?? alarm.seq) === target && alarm.closed !== null)
        this.#update(key, { text: body, nodeTexts: data?.nodeText ? [data.nodeText] : [] })
  }

  #unsentFor(view: AlarmView): Answer | null {
    const unsent = this.answers.unsentTo(view)
    return unsent !== undefined && unsent.shown === view.revision ? unsent.answer : null
  }

  #update(key: string, change: Partial<Alarm> = {}): void {
    const known = this.#alarms.get(key)
    if (known) this.#alarms.set(key, { ...known, ...change, unsent: this.#unsentFor(known) })
    this.#publishSoon()
  }

  #put(
    view: AlarmView,
    { ring, reminder }: Pick<AlarmFrame, 'ring' | 'reminder'>,
    now = performance.now(),
  ): void {
    const key = alarmId(view)
    const known = this.#alarms.get(key)
    const dueAt = now + view.remainingMs
    const help = othersNeedingHelp(view)
    const moreHelp = Math.max(0, help - (known ? othersNeedingHelp(known) : 0))
    const alarm: Alarm = {
      ...view,
      key,
      // A delayed frame must not postpone the deadline of the same revision. The end of maintenance sets a new one.
      dueAt:
        known?.closed === null &&
        known.revision === view.revision &&
        known.silencedUntil === undefined &&
        dueAt > known.dueAt - jitterMs
          ? known.dueAt
          : dueAt,
      helpAskedAt: moreHelp > 0 ? now : known?.helpAskedAt,
      unsent: this.#unsentFor(view),
      newHelpRequests: Math.min(help, (known?.newHelpRequests ?? 0) + moreHelp),
    }
    this.#alarms.set(key, alarm)
    // New content rings by itself.
    if (ring && known && isRinging(known) && contentKey(known) === contentKey(alarm))
      this.#lastRepeat.setState({ key, isReminder: reminder === true })
  }

  #reloadAfter(ms: number): void {
    clearTimeout(this.#retry)
    if (!this.#isStopped) this.#retry = setTimeout(() => void this.#loadOpen(), ms)
  }

  /** Adds the keys of all pages to `keys`. `shifted`: an alarm closed between 2 pages, so another may have been skipped. */
  async #loadPages(
    query: Partial<AlarmsQuery>,
    keys: Set<string>,
  ): Promise<'complete' | 'shifted' | 'truncated'> {
    let [offset, previousTotal, hasShifted] = [0, 0, false]
    while (offset < loadedMax && !this.#isStopped) {
      const { alarms, total = 0 } = await this.load({ ...query, offset })
      for (const alarm of alarms) keys.add(alarmId(alarm))
      hasShifted ||= total < previousTotal
      previousTotal = total
      offset += alarms.length
      if (offset >= total || alarms.length === 0) return hasShifted ? 'shifted' : 'complete'
    }
    return 'truncated'
  }

  async #loadOpen(): Promise<void> {
    clearTimeout(this.#retry)
    const since = this.#changes
    const open = new Set<string>()
    const channels = new Set(this.#o.client.channels.keys())
    this.#loadedChannels = channels
    try {
      let result = await this.#loadPages({ state: 'unacknowledged' }, open)
      if (result === 'truncated')
        result = await this.#loadPages({ state: 'unacknowledged', waiting: true }, open)
      // A later load may include further channels.
      if (this.#loadedChannels !== channels) return
      if (result === 'shifted') return this.#reloadAfter(retryMs)
      // These have closed meanwhile. A message on the screen looks its alarm up again.
      for (const [key, alarm] of this.#alarms)
        if (isOpen(alarm) && !open.has(key) && (this.#changedAt.get(key) ?? 0) <= since) this.#forget(key)
      for (const [place, key] of this.#lookedUp)
        if (!this.#alarms.has(key ?? '')) this.#lookedUp.delete(place)
      this.#connects += 1
      this.#publish()
    } catch {
      this.#reloadAfter(retryMs)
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

  #visible(): Alarm[] {
    // The client knows no channels before it has connected.
    const showsStored = this.#isRestored && this.#loadedChannels === null
    const { channels } = this.#o.client
    return [
      ...[...this.#alarms.values()].filter(({ channel }) => showsStored || channels.has(channel)),
      ...this.#unstored.alarms.map((report) => unstoredView(report, channels.get(report.channel)?.name)),
    ]
  }

  #publishSoon(): void {
    if (this.state.all.length <= stormAlarms) this.#publish()
    else this.#publishing ??= setTimeout(() => this.#publish(), publishMs)
  }

  #publish(): void {
    clearTimeout(this.#publishing)
    this.#publishing = undefined
    const closed = [...this.#alarms.values()].filter((alarm) => !isOpen(alarm))
    for (const { key } of closed.slice(0, -closedMax)) this.#forget(key)
    const all = this.#visible().sort((a, b) => b.at - a.at || b.seq - a.seq)
    const isArchived = ({ channel }: Alarm) => this.#o.client.channels.get(channel)?.archived
    this.published.setState({
      all,
      waiting: strictestFirst(all.filter((alarm) => isRinging(alarm) && !isArchived(alarm))),
      helpNotice: all.find(({ newHelpRequests }) => newHelpRequests > 0),
      unsent: this.answers.unsent.map(({ answer }) => answer),
      refusal: this.answers.refused ?? null,
      unstored: this.#unstored,
      connects: this.#connects,
    })
  }
}

const othersNeedingHelp = ({ canManage, closed, helpRequests = 0, needsHelp }: AlarmView): number =>
  canManage && closed === null ? Math.max(0, helpRequests - (needsHelp ? 1 : 0)) : 0

const placeOf = ({ channel, seq }: Pick<AlarmMessage, 'channel' | 'seq'>) => `${channel} ${seq}`
