/**
 * The urgent messages of other people that the user has neither read nor opened. Alarms are left to
 * `AlarmStore`, because reading does not end them.
 *
 * 1. After connecting, each channel with unread entries is asked for its unread urgent messages.
 * 2. Live entries add, edit and delete messages. Messages queued at an edge node count too.
 * 3. A message leaves when the read receipt passes it, or when it is opened in this browser. Opening does not move the
 *    receipt, which would report the skipped messages before it as read.
 * 4. A new fault in a roll call that the user has answered counts as an urgent message, because no alarm waits for them.
 */

import type { Client } from '@holdfast/api/client'
import { lastRead } from '@holdfast/api/client/unread'
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { editedData } from '@holdfast/api/contract/message-data'
import { createStore } from 'zustand'
import { nodeNow } from '../../../lib/clock.ts'
import type { Items } from '../../../lib/storage/items.ts'
import { waitsForReading } from '../../../live/channels/read-receipts.ts'
import type { LiveState, WaitingMessage } from '../../../live/live-state.ts'
import { StoredKeys } from '../../../live/offline/stored-keys.ts'

const retryMs = 5_000

export interface UrgentMessage extends Pick<Entry, 'channel' | 'from' | 'at' | 'body' | 'data'> {
  /** The same while the message is queued and after it is stored. */
  key: string
  /** Null while it is queued at this edge node. */
  seq: number | null
}

export interface UrgentState {
  /** Oldest first. */
  messages: readonly UrgentMessage[]
  /** The message that the user asked for, until its conversation has shown it. */
  requested: UrgentMessage | null
}

export const noUrgent: UrgentState = { messages: [], requested: null }

export const messageKey = ({ from, id }: Pick<Entry, 'from' | 'id'>): string => `${from} ${id}`

interface UrgentInboxOptions {
  client: Pick<Client, 'on' | 'history'>
  live: { readonly state: Pick<LiveState, 'channels'>; subscribe: (listener: () => void) => () => void }
  personId: string
  storage: Items
}

export class UrgentInbox {
  readonly published = createStore(() => noUrgent)
  readonly #o: UrgentInboxOptions
  readonly #opened: StoredKeys
  /** By channel id, then by key. */
  readonly #known = new Map<string, Map<string, UrgentMessage>>()
  /** By channel id: the sequence above which the node was asked. */
  readonly #askedAbove = new Map<string, number>()
  /** The request in progress, and the live entries that its answer may not reflect. */
  #loading: { channel: string; since: Entry[] } | null = null
  #retry: ReturnType<typeof setTimeout> | undefined
  /** By alarm ID, the latest report that has joined an open roll call. */
  readonly #joined = new Map<string, string>()
  readonly #startedAt = nodeNow()
  #isStopped = false

  constructor(options: UrgentInboxOptions) {
    this.#o = options
    this.#opened = new StoredKeys(options.storage, `holdfast-urgent-opened-${options.personId}`)
  }

  get state(): UrgentState {
    return this.published.getState()
  }

  /** Follows the connection; returns the function that stops it. */
  start(): () => void {
    const { client, live } = this.#o
    let { channels } = live.state
    const endings = [
      live.subscribe(() => {
        if (live.state.channels === channels) return
        for (const { id, historyVersion } of live.state.channels.values())
          if (historyVersion !== channels.get(id)?.historyVersion) this.#askedAbove.delete(id)
        channels = live.state.channels
        this.#refresh()
      }),
      client.on('entry', (entry) => {
        if (this.#loading?.channel === entry.channel) this.#loading.since.push(entry)
        if (this.#receive(entry)) this.#refresh()
      }),
      client.on('pending', (entry) => {
        if (entry.refused === true) this.#known.get(entry.channel)?.delete(messageKey(entry))
        else if (entry.kind === 'text') this.#add(entry, null)
        else this.#revise(entry)
        this.#refresh()
      }),
      client.on('alarm', ({ alarm }) => this.#noteRollCall(alarm)),
      client.on('gap', ({ channel }) => {
        this.#askedAbove.delete(channel)
        this.#refresh()
      }),
      client.on('state', ({ state }) => {
        // Before the first sync, the channels come from the browser's store and may be outdated.
        if (state === 'waiting' || state === 'syncing') this.#askedAbove.clear()
      }),
    ]
    return () => {
      this.#isStopped = true
      clearTimeout(this.#retry)
      for (const end of endings) end()
    }
  }

  markOpened(keys: readonly string[]): void {
    if (keys.length === 0) return
    this.#opened.add(keys)
    this.#publish()
  }

  request(message: UrgentMessage): void {
    this.#publish(message)
  }

  /** Another tab may have opened messages. */
  onStorageChange(): void {
    this.#opened.reload()
    this.#publish()
  }

  /** @returns whether the entry may have changed the messages */
  #receive(entry: Entry): boolean {
    return entry.kind === 'text' ? this.#add(entry, entry.seq) : this.#revise(entry)
  }

  #revise(entry: Entry | WaitingMessage): boolean {
    const known = this.#known.get(entry.channel)
    const queued = 'queued' in entry && entry.queued && messageKey({ ...entry, ...entry.queued })
    const target = [...(known?.values() ?? [])].find(({ key, seq }) =>
      queued ? key === queued : seq === entry.target,
    )
    if (target === undefined) return false
    if (entry.kind === 'delete') known?.delete(target.key)
    if (entry.kind === 'edit')
      known?.set(target.key, { ...target, body: entry.body, data: editedData(target.data, entry.data) ?? {} })
    return true
  }

  #add(entry: Entry | WaitingMessage, seq: number | null): boolean {
    const { channel, from, at, body, data } = entry
    if (entry.kind !== 'text' || entry.priority !== 'urgent' || from === this.#o.personId) return false
    if (!waitsForReading(entry)) return false
    const key = messageKey(entry)
    const known = this.#known.get(channel) ?? new Map<string, UrgentMessage>()
    this.#known.set(channel, known)
    if ('deleted' in entry) known.delete(key)
    else
      known.set(key, {
        key,
        channel,
        from,
        at,
        body,
        ...(data && { data }),
        seq: seq ?? known.get(key)?.seq ?? null,
      })
    for (const oldest of known.keys()) {
      if (known.size <= limits.unreadMessages) break
      known.delete(oldest)
    }
    return true
  }

  #noteRollCall(alarm: AlarmView): void {
    const { channel, from, joined, mine, text, textSeq } = alarm
    const id = alarmId(alarm)
    if (joined === undefined) return void this.#joined.delete(id)
    const isNews = this.#joined.get(id) !== joined.id && joined.at > this.#startedAt
    this.#joined.set(id, joined.id)
    const key = `${id} ${joined.id}`
    const known = this.#known.get(channel) ?? new Map<string, UrgentMessage>()
    // An edge node receives the alarm before its text, so a later frame may complete the message.
    if (mine !== 'acknowledged' || !(isNews || known.has(key))) return
    this.#known.set(
      channel,
      known.set(key, { key, channel, from, at: joined.at, body: text, seq: textSeq || null }),
    )
    this.#publish()
  }

  #refresh(): void {
    this.#publish()
    void this.#loadNext()
  }

  /** Asks for one channel at a time, so that the open conversation's own requests do not wait behind many. */
  async #loadNext(): Promise<void> {
    const { channels } = this.#o.live.state
    for (const id of this.#askedAbove.keys()) if (!channels.has(id)) this.#askedAbove.delete(id)
    if (this.#loading !== null || this.#isStopped) return
    for (const channel of channels.values()) {
      const above = lastRead(channel)
      if (channel.archived || (this.#askedAbove.get(channel.id) ?? Number.POSITIVE_INFINITY) <= above)
        continue
      this.#askedAbove.set(channel.id, above)
      if (channel.head <= above && !this.#known.has(channel.id)) continue
      await this.#load(channel.id)
      return this.#refresh()
    }
  }

  async #load(channel: string): Promise<void> {
    const since: Entry[] = []
    this.#loading = { channel, since }
    try {
      const page = await this.#o.client.history(channel, { unreadUrgent: true, limit: limits.unreadMessages })
      const queued = [...(this.#known.get(channel) ?? [])].filter(([, { seq }]) => seq === null)
      this.#known.set(channel, new Map(queued))
      for (const entry of [...page.entries, ...since]) this.#receive(entry)
    } catch {
      // The node is busy, or the user has left the channel. The other channels are still asked.
      clearTimeout(this.#retry)
      this.#retry = setTimeout(() => {
        this.#askedAbove.clear()
        this.#refresh()
      }, retryMs)
    } finally {
      this.#loading = null
    }
  }

  #publish(wanted = this.state.requested): void {
    const messages: UrgentMessage[] = []
    for (const [id, known] of this.#known) {
      const channel = this.#o.live.state.channels.get(id)
      if (channel === undefined || channel.archived) continue
      for (const message of known.values()) {
        const isRead = message.seq !== null && message.seq <= lastRead(channel)
        if (!isRead && !this.#opened.has(message.key)) messages.push(message)
      }
    }
    messages.sort((a, b) => a.at - b.at)
    const requested = messages.find(({ key }) => key === wanted?.key) ?? null
    const before = this.state
    const isSame =
      messages.length === before.messages.length && messages.every((m, i) => m === before.messages[i])
    if (isSame && requested === before.requested) return
    this.published.setState({ messages, requested })
  }
}
