/**
 * Mark all as read.
 *
 * 1. A request records each channel's head and unread threads, so it never covers a later message.
 * 2. The badges disappear at once. The read receipts do not move yet, because they would end unseen urgent messages.
 * 3. While connected, one channel at a time goes through `ReadReceipts.markSkipped`, which stops before such a message. That
 *    channel gets its badge back.
 * 4. The request stays in the browser's storage until it is done, so it survives an outage and a reload.
 */
import type { Client } from '@holdfast/api/client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { type PreferenceChange, withChange } from '@holdfast/api/contract/preferences'
import { type Items, readJson } from '../../lib/storage/items.ts'
import type { LiveState } from '../live-state.ts'
import { preferencesOf } from './preferences.ts'
import type { ReadReceipts } from './read-receipts.ts'
import { lastRead } from './unread.ts'

/** The unread parts of a channel at the time of the request. */
interface Target {
  head: number
  /** The last reply of each unread thread. */
  threads: number[]
  unreadFrom?: number | undefined
}

interface ReadAllOptions {
  client: Pick<Client, 'perform' | 'channels' | 'state'>
  reading: Pick<ReadReceipts, 'markSkipped'>
  state: () => LiveState
  update: (change: (state: LiveState) => LiveState) => void
  storage: Items
}

const storageKey = 'holdfast-read-all'

function changesOf({ threads, unreadFrom }: Target, { preferences }: ChannelState): PreferenceChange[] {
  // The user may have marked another message as unread since.
  const isMarked = unreadFrom !== undefined && (preferences?.unreadFrom ?? unreadFrom) === unreadFrom
  return [...threads.map((threadRead) => ({ threadRead })), ...(isMarked ? [{ unreadFrom: 0 }] : [])]
}

const withoutBadges = (channel: ChannelState, target: Target): ChannelState => ({
  ...channel,
  unread: Math.min(channel.unread, Math.max(0, channel.head - target.head)),
  mentions: channel.mentions?.filter((seq) => seq > target.head) ?? [],
  preferences: changesOf(target, channel).reduce(withChange, channel.preferences ?? {}),
})

export class ReadAll {
  readonly #o: ReadAllOptions
  /** By channel ID. */
  readonly #targets: Map<string, Target>
  #isRunning = false

  constructor(options: ReadAllOptions) {
    this.#o = options
    this.#targets = new Map(readJson<[string, Target][]>(options.storage, storageKey))
  }

  request(): void {
    const state = this.#o.state()
    for (const channel of state.channels.values()) {
      const earlier = this.#targets.get(channel.id)
      const { unreadThreads = [], unreadFrom = earlier?.unreadFrom } = preferencesOf(state, channel.id)
      const threads = [...new Set([...(earlier?.threads ?? []), ...unreadThreads.map(({ last }) => last)])]
      if (channel.head > lastRead(channel) || threads.length > 0 || unreadFrom !== undefined)
        this.#targets.set(channel.id, { head: channel.head, threads, unreadFrom })
    }
    this.#store()
    void this.resume()
  }

  /** After a rollback, a sequence may belong to another entry. */
  reset(): void {
    this.#targets.clear()
    this.#store()
  }

  /** Continues the request; the node's channel list has brought the badges back. */
  async resume(): Promise<void> {
    if (this.#targets.size === 0) return
    this.#change(this.#targets.keys(), (channel) =>
      withoutBadges(channel, this.#targets.get(channel.id) as Target),
    )
    if (this.#isRunning) return
    this.#isRunning = true
    for (const [id, target] of this.#targets) {
      if (!this.#isLive) break
      await this.#mark(id, target)
      if (!this.#isLive) break
      const next = this.#targets.get(id)
      this.#targets.delete(id)
      // A second request has a later head, and goes to the end of this loop.
      if (next !== undefined && next !== target) this.#targets.set(id, next)
    }
    this.#isRunning = false
    this.#store()
  }

  get #isLive(): boolean {
    return ['live', 'read-only'].includes(this.#o.client.state)
  }

  async #mark(id: string, target: Target): Promise<void> {
    const { client, reading, state } = this.#o
    const channel = state().channels.get(id)
    if (channel === undefined) return
    const head = Math.min(target.head, channel.head)
    await reading.markSkipped(id, head)
    // The client's own copy of the channel still has the node's counts.
    const { unread = 0, mentions = [], preferences = {} } = client.channels.get(id) ?? {}
    if (lastRead(state().channels.get(id) ?? channel) < head)
      this.#change([id], (now) => ({ ...now, mentions, unread: Math.min(unread, now.head - now.read) }))
    for (const change of changesOf(target, channel))
      await client
        .perform({ t: 'prefer', channel: id, ...change })
        .catch(() => this.#change([id], (now) => ({ ...now, preferences })))
  }

  #change(ids: Iterable<string>, change: (channel: ChannelState) => ChannelState): void {
    this.#o.update((state) => {
      const channels = new Map(state.channels)
      for (const id of ids) {
        const channel = channels.get(id)
        if (channel !== undefined) channels.set(id, change(channel))
      }
      return { ...state, channels }
    })
  }

  #store(): void {
    this.#o.storage.write(storageKey, this.#targets.size === 0 ? null : JSON.stringify([...this.#targets]))
  }
}
