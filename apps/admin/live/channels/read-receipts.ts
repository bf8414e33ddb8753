/**
 * The user's own read receipts and unread threads.
 *
 * A receipt is pending if it cannot be sent at once: without a connection, and after Mark all as read, where it must not end an unseen
 * urgent message. It hides its badges at once, and survives a reload. While connected, one channel at a time goes through `markSkipped`.
 */
import type { Client } from '@holdfast/api/client'
import { lastRead } from '@holdfast/api/client/unread'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import type { Items } from '../../lib/storage/items.ts'
import { type LiveState, onOwnRead } from '../live-state.ts'
import { readThrough } from './conversation.ts'
import { mentionKey, queuedKey, unseenMentions, unseenQueued } from './counts.ts'
import { LocalReading, type Receipt, readingKeys, type Update } from './local-reading.ts'
import { preferencesOf } from './preferences.ts'

interface ReadReceiptsOptions {
  client: Pick<Client, 'state' | 'history' | 'markRead'>
  state: () => LiveState
  update: Update
  /** Queues a change whose failure the user need not learn of. */
  prefer: (channel: string, change: PreferenceChange) => void
  storage: Items
}

/** Of an urgent entry: whether it alerts until it is read. An alarm waits for an answer instead, and the others alert nobody. */
export const waitsForReading = ({ data }: Pick<Entry, 'data'>): boolean =>
  !data?.ack && !data?.repeats && !data?.silenced

export class ReadReceipts {
  readonly #client: ReadReceiptsOptions['client']
  readonly #state: () => LiveState
  readonly #update: Update
  readonly #prefer: ReadReceiptsOptions['prefer']
  readonly #local: LocalReading
  /** By channel id: the unread entries that the timeline or the thread panel has shown. */
  readonly #shown = new Map<string, ReadonlySet<number>>()
  /** By channel id: the range of the last `markSkipped`, so that scrolling does not repeat its query. */
  readonly #skipped = new Map<string, string>()
  /** By channel id: the unseen urgent message at which `markSkipped` stopped, and its target. */
  readonly #blocked = new Map<string, { urgent: number; upTo: number }>()
  #isSending = false

  constructor({ client, state, update, prefer, storage }: ReadReceiptsOptions) {
    this.#client = client
    this.#state = state
    this.#update = update
    this.#prefer = prefer
    this.#local = new LocalReading(storage, update)
  }

  /** Follows what the other tabs read. @returns the function that ends this */
  start(): () => void {
    const onStorage = ({ key }: StorageEvent) => {
      if (key !== readingKeys.seen && key !== readingKeys.receipts) return
      this.#local.load()
      void this.sendPending()
    }
    this.#local.load()
    globalThis.addEventListener?.('storage', onStorage)
    return () => globalThis.removeEventListener?.('storage', onStorage)
  }

  /** A message that the user saw while it was queued is read. An urgent one has to be opened, because its receipt ends the alert. */
  onStored(entry: Entry): void {
    const state = this.#state()
    if (entry.priority !== 'urgent' && state.seen.has(queuedKey(state, entry)))
      this.markShown(entry.channel, [entry.seq])
  }

  /** After a rollback, a sequence may belong to another entry. */
  reset(): void {
    this.#shown.clear()
    this.#skipped.clear()
    this.#blocked.clear()
    this.#local.removeReceipts(this.#state().pendingReceipts)
  }

  /** Notes entries that the user has had on the screen, and marks the channel read up to the first entry that was not shown. */
  markShown(channel: string, sequences: readonly number[]): void {
    const state = this.#state()
    const { conversations, channels, me } = state
    const conversation = conversations.get(channel)
    const known = channels.get(channel)
    if (known === undefined || me === null) return
    // The node's page is about to replace the stored one.
    if (conversation?.isOffline && state.link.state !== 'waiting') return
    const { read, mentionDetails = {} } = known
    const mentions = unseenMentions(state, known).filter((seq) => sequences.includes(seq))
    this.#local.addSeen(mentions.map((seq) => mentionKey(state, known, seq)))
    // An edit that adds a mention has no row, so it is shown with its message.
    const edits = sequences.flatMap((seq) => mentionDetails[seq]?.edit ?? [])
    const all = [...(this.#shown.get(channel) ?? []), ...sequences, ...edits]
    const shown = new Set(all.filter((seq) => seq > read))
    this.#shown.set(channel, shown)
    let upTo = conversation === undefined ? read : readThrough(conversation, { read, shown, me: me.id })
    // A thread's replies may lie outside the loaded entries.
    while (shown.has(upTo + 1)) upTo += 1
    // Such an edit stays unread until its message or a later one was shown.
    const newest = all.reduce((a, b) => Math.max(a, b), read)
    for (const { edit = 0 } of Object.values(mentionDetails))
      if (edit > newest) upTo = Math.min(upTo, edit - 1)
    this.#markRead(channel, upTo)
    const blocked = this.#blocked.get(channel)
    if (blocked === undefined || upTo < blocked.urgent) return
    this.#blocked.delete(channel)
    void this.markSkipped(channel, blocked.upTo)
  }

  /** Notes that the user has seen the messages that are queued at this site. */
  markQueuedShown(channel: string): void {
    const state = this.#state()
    this.#local.addSeen(unseenQueued(state, channel).map((each) => queuedKey(state, each)))
  }

  /**
   * Marks the messages up to `seq` as read, although the user has skipped some. It stops before an urgent message that was not
   * shown, because the receipt would end its alert. An alarm rings regardless of the receipt.
   */
  async markSkipped(channel: string, seq: number): Promise<void> {
    const read = this.#state().channels.get(channel)?.read ?? seq
    const range = `${read} ${seq}`
    if (read >= seq || this.#skipped.get(channel) === range) return
    this.#skipped.set(channel, range)
    try {
      const { entries, more } = await this.#client.history(channel, {
        unreadUrgent: true,
        after: read,
        limit: limits.pageEntries,
      })
      const unseen = entries.find(
        (entry) => waitsForReading(entry) && !this.#shown.get(channel)?.has(entry.seq),
      )
      if (unseen) this.#blocked.set(channel, { urgent: unseen.seq, upTo: seq })
      const checked = unseen ? unseen.seq - 1 : more ? (entries.at(-1)?.seq ?? read) : seq
      this.#markRead(channel, Math.min(seq, checked))
      this.markShown(channel, [])
      if (more && !unseen) await this.markSkipped(channel, seq)
    } catch {
      // The messages stay unread, and the next scroll or message tries again.
      this.#skipped.delete(channel)
    }
  }

  /** Clears the unread thread whose last reply is `last`. If that fails, the mark stays. */
  markThreadRead(channel: string, last: number): void {
    this.#prefer(channel, { threadRead: last })
  }

  /** Notes that the person has read a channel, because they say so. */
  markAllRead(channel: string): void {
    this.markQueuedShown(channel)
    this.#markRead(channel, this.#state().channels.get(channel)?.head ?? 0)
  }

  /** Mark all as read. It covers each channel up to its present head, so never a later message. */
  markEverythingRead(): void {
    const state = this.#state()
    const receipts: Receipt[] = []
    for (const channel of state.channels.values()) {
      if (channel.head > lastRead(channel)) receipts.push([channel.id, channel.head])
      const { unreadThreads = [], unreadFrom } = preferencesOf(state, channel.id)
      for (const { last } of unreadThreads) this.markThreadRead(channel.id, last)
      if (unreadFrom !== undefined) this.#prefer(channel.id, { unreadFrom: 0 })
      this.markQueuedShown(channel.id)
    }
    this.#local.addReceipts(receipts)
    void this.sendPending()
  }

  /** A channel whose receipt stops before an urgent message gets its badges back. */
  async sendPending(): Promise<void> {
    if (this.#isSending) return
    this.#isSending = true
    while (this.#isLive && this.#state().pendingReceipts.size > 0) {
      const receipts = this.#state().pendingReceipts
      for (const [id, seq] of receipts)
        await this.markSkipped(id, Math.min(seq, this.#state().channels.get(id)?.head ?? 0))
      // The receipts are sent again unless the connection has lasted.
      if (this.#isLive) this.#local.removeReceipts(receipts)
    }
    this.#isSending = false
  }

  get #isLive(): boolean {
    return this.#client.state === 'live'
  }

  #markRead(channel: string, seq: number): void {
    const known = this.#state().channels.get(channel)
    if (known === undefined || known.read >= seq) return
    this.#update((state) => onOwnRead(state, channel, seq))
    this.#client.markRead(channel, seq)
    if (!this.#isLive) this.#local.addReceipts([[channel, seq]])
  }
}
