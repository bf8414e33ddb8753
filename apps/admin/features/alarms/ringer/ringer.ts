/**
 * Decides when this tab rings, for alarms, requests for help and urgent messages alike.
 *
 * 1. New content rings at once. The rings of a storm are grouped.
 * 2. The node sends the repeats of an alarm. The tab repeats the rest, and everything while it has no connection.
 * 3. Silence stops the sound of the whole list. An alarm that the user can acknowledge rings again after 1 minute.
 */

import { createStore } from 'zustand'
import type { Items } from '../../../lib/storage/items.ts'
import type { AlarmStore } from '../../../live/alarms/alarm-store.ts'
import { StoredKeys } from '../../../live/offline/stored-keys.ts'
import type { UrgentInbox } from '../../messaging/urgent/urgent-inbox.ts'
import { type RingItem, ringList } from './ring-list.ts'

export const silenceMs = 60_000
/** Under 30 s: Chrome throttles the timers of a hidden tab that has been silent for that long. */
export const repeatMs = 15_000
const offlineRepeatMs = 60_000
/** New items within the gap share 1 ring at its end. The gap doubles while they keep arriving. */
const gap = { minMs: 4_000, maxMs: 16_000 }

/** `timer`: each tab has its own, so the tabs do not ring at the same moment. */
export type RingCause = 'new' | 'repeat' | 'timer'

export interface RingerState {
  items: readonly RingItem[]
  /** The keys of the items, the one with the newest content first. */
  newestFirst: readonly string[]
  /** The user has silenced every item. */
  isSilenced: boolean
  /** From a silence until the next ring or new item, a phone shows a bar instead of the full screen. */
  isMinimized: boolean
}

export const nothingRings: RingerState = { items: [], newestFirst: [], isSilenced: false, isMinimized: false }

interface RingerOptions {
  alarms: Pick<AlarmStore, 'state' | 'published' | 'onRepeat'>
  urgent: Pick<UrgentInbox, 'state' | 'published'>
  isConnected(): boolean
  personId: string
  storage: Items
}

export const returnsAfterSilence = ({ repeatedBy }: RingItem): boolean => repeatedBy.length > 0

export class Ringer {
  readonly published = createStore(() => nothingRings)
  readonly #o: RingerOptions
  readonly #lastRing = createStore<{ item: RingItem; cause: RingCause } | null>(() => null)
  /** The contents that stay silent. */
  readonly #silenced: StoredKeys
  /** Keys of the items whose ring was deferred. */
  readonly #deferred = new Set<string>()
  #tabs: BroadcastChannel | undefined
  #items: readonly RingItem[] = []
  #newestFirst: readonly string[] = []
  #isMinimized = false
  #rungAt = Number.NEGATIVE_INFINITY
  #gap: ReturnType<typeof setTimeout> | undefined
  /** A gap after a lower priority does not delay an urgent item. */
  #isGapUrgent = false
  #silence: ReturnType<typeof setTimeout> | undefined
  #repeat: ReturnType<typeof setTimeout> | undefined

  constructor(options: RingerOptions) {
    this.#o = options
    this.#silenced = new StoredKeys(options.storage, `holdfast-urgent-silenced-${options.personId}`)
  }

  get state(): RingerState {
    return this.published.getState()
  }

  /** Reports each ring; returns the function that ends this. */
  onRing(listener: (item: RingItem, cause: RingCause) => void): () => void {
    return this.#lastRing.subscribe((ring) => ring && listener(ring.item, ring.cause))
  }

  /** Follows the stores and the other tabs; returns the function that stops it. */
  start(): () => void {
    const { alarms, urgent, personId } = this.#o
    this.#tabs = new BroadcastChannel(`holdfast-ringer ${personId}`)
    this.#tabs.onmessage = () => this.#beginSilence()
    const endings = [
      alarms.published.subscribe(() => this.#update()),
      urgent.published.subscribe(() => this.#update()),
      alarms.onRepeat((key, isReminder) => this.#repeated(key, isReminder)),
    ]
    return () => {
      for (const end of endings) end()
      for (const timer of [this.#gap, this.#silence, this.#repeat]) clearTimeout(timer)
      this.#tabs?.close()
    }
  }

  /** Applies to all tabs. */
  silence(): void {
    this.#beginSilence()
    this.#tabs?.postMessage('silence')
  }

  /** For a tab whose sound was blocked. */
  ringAgain(): void {
    const item = this.#items.find((each) => !this.#isSilenced(each))
    if (item) this.#ring(item, 'repeat')
  }

  #isSilenced(item: RingItem): boolean {
    return returnsAfterSilence(item)
      ? this.#silence !== undefined
      : item.contents.every((content) => this.#silenced.has(content))
  }

  #update(): void {
    const known = new Set(this.#items.flatMap(({ contents }) => contents))
    const isMuted = (item: RingItem) => !returnsAfterSilence(item) && this.#isSilenced(item)
    this.#items = ringList(this.#o.alarms.state, this.#o.urgent.state.messages, isMuted)
    const isNew = (content: string) => !known.has(content)
    const added = this.#items.filter(({ contents }) => contents.some(isNew))
    const keys = new Set(this.#items.map(({ key }) => key))
    const newest = added.toSorted((a, b) => b.at - a.at).map(({ key }) => key)
    this.#newestFirst = [...new Set([...newest, ...this.#newestFirst.filter((key) => keys.has(key))])]
    const unheard = added.filter((item) => !isMuted(item))
    const loudest = unheard.find(({ priority }) => priority === 'urgent') ?? unheard[0]
    if (loudest) this.#asked(loudest, unheard)
    this.#publish()
  }

  #asked(item: RingItem, all: readonly RingItem[]): void {
    this.#endSilence()
    this.#isMinimized = false
    if (this.#gap !== undefined && (this.#isGapUrgent || item.priority !== 'urgent'))
      for (const { key } of all) this.#deferred.add(key)
    else {
      this.#ring(item, 'new')
      this.#startGap(gap.minMs, item)
    }
  }

  /** The node has already grouped repeats and reminders. Only a reminder ends a silence. */
  #repeated(key: string, isReminder: boolean): void {
    const item = this.#items.find(({ repeatedBy }) => repeatedBy.includes(key))
    if (item === undefined) return
    if (isReminder) this.#endSilence()
    if (!this.#isSilenced(item)) this.#ring(item, 'repeat')
  }

  #repeatIfDue(): void {
    const isOfflineDue = !this.#o.isConnected() && performance.now() - this.#rungAt >= offlineRepeatMs
    const item = this.#items.find(
      (each) => !this.#isSilenced(each) && (isOfflineDue || each.repeatedBy.length === 0),
    )
    if (item) this.#ring(item, 'timer')
    else this.#scheduleRepeat()
  }

  #scheduleRepeat(): void {
    clearTimeout(this.#repeat)
    if (this.#items.length > 0) this.#repeat = setTimeout(() => this.#repeatIfDue(), repeatMs)
  }

  #beginSilence(): void {
    clearTimeout(this.#silence)
    clearTimeout(this.#gap)
    this.#gap = undefined
    this.#isMinimized = true
    this.#deferred.clear()
    this.#silenced.add(this.#items.flatMap((item) => (returnsAfterSilence(item) ? [] : item.contents)))
    this.#silence = setTimeout(() => {
      this.#endSilence()
      this.ringAgain()
      this.#publish()
    }, silenceMs)
    this.#publish()
  }

  #endSilence(): void {
    clearTimeout(this.#silence)
    this.#silence = undefined
  }

  #startGap(ms: number, rung: RingItem): void {
    clearTimeout(this.#gap)
    this.#isGapUrgent = rung.priority === 'urgent'
    this.#gap = setTimeout(() => {
      this.#gap = undefined
      const deferred = this.#items.filter(({ key }) => this.#deferred.has(key))
      const next = deferred.find(({ priority }) => priority === 'urgent') ?? deferred[0]
      this.#deferred.clear()
      if (next === undefined) return
      this.#ring(next, 'new')
      this.#startGap(Math.min(ms * 2, gap.maxMs), next)
    }, ms)
  }

  #ring(item: RingItem, cause: RingCause): void {
    if (item.priority === 'urgent') this.#deferred.clear()
    this.#isMinimized = false
    this.#rungAt = performance.now()
    this.#scheduleRepeat()
    this.#lastRing.setState({ item, cause })
    this.#publish()
  }

  #publish(): void {
    const items = this.#items
    if (items.length === 0 && this.state.items.length === 0) return
    this.published.setState({
      items,
      newestFirst: this.#newestFirst,
      isSilenced: items.every((item) => this.#isSilenced(item)),
      isMinimized: this.#isMinimized,
    })
  }
}
