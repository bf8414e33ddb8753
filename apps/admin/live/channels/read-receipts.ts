/** The user's own read receipts and unread threads. */
import type { Client } from '@holdfast/api/client'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { type LiveState, onOwnRead } from '../live-state.ts'
import { readThrough } from './conversation.ts'

type Update = (change: (state: LiveState) => LiveState) => void

/** Of an urgent entry: whether it alerts until it is read. An alarm waits for an answer instead, and the others alert nobody. */
export const waitsForReading = ({ data }: Pick<Entry, 'data'>): boolean =>
  !data?.ack && !data?.repeats && !data?.silenced

export class ReadReceipts {
  readonly #client: Client
  readonly #state: () => LiveState
  readonly #update: Update
  /** By channel id: the unread entries that the timeline or the thread panel has shown. */
  readonly #shown = new Map<string, ReadonlySet<number>>()
  /** By channel id: the range of the last `markSkipped`, so that scrolling does not repeat its query. */
  readonly #skipped = new Map<string, string>()
  /** By channel id: the unseen urgent message at which `markSkipped` stopped, and its target. */
  readonly #blocked = new Map<string, { urgent: number; upTo: number }>()

  constructor(client: Client, state: () => LiveState, update: Update) {
    this.#client = client
    this.#state = state
    this.#update = update
  }

  /** After a rollback, a sequence may belong to another entry. */
  reset(): void {
    this.#shown.clear()
    this.#skipped.clear()
    this.#blocked.clear()
  }

  /** Notes entries that the user has had on the screen, and marks the channel read up to the first entry that was not shown. */
  markShown(channel: string, sequences: Iterable<number>): void {
    const { conversations, channels, me } = this.#state()
    const conversation = conversations.get(channel)
    const read = channels.get(channel)?.read
    if (read === undefined || me === null) return
    // The node's page is about to replace the stored one.
    if (conversation?.isOffline && this.#state().link.state !== 'waiting') return
    const shown = new Set([...(this.#shown.get(channel) ?? []), ...sequences].filter((seq) => seq > read))
    this.#shown.set(channel, shown)
    let upTo = conversation === undefined ? read : readThrough(conversation, { read, shown, me: me.id })
    // A thread's replies may lie outside the loaded entries.
    while (shown.has(upTo + 1)) upTo += 1
    this.#markRead(channel, upTo)
    const blocked = this.#blocked.get(channel)
    if (blocked === undefined || upTo < blocked.urgent) return
    this.#blocked.delete(channel)
    void this.markSkipped(channel, blocked.upTo)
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
    this.#client.perform({ t: 'prefer', channel, threadRead: last }).catch(() => {})
  }

  /** Notes that the person has read everything, because they say so. */
  markAllRead(channel: string): void {
    this.#markRead(channel, this.#state().channels.get(channel)?.head ?? 0)
  }

  #markRead(channel: string, seq: number): void {
    const known = this.#state().channels.get(channel)
    if (known === undefined || known.read >= seq) return
    this.#update((state) => onOwnRead(state, channel, seq))
    this.#client.markRead(channel, seq)
  }
}
