import type { ChannelState, Entry } from '../contract/frames.ts'
import type { MentionedUser } from '../contract/mentions.ts'
import { clientBounds } from './bounds.ts'
import { afterReading, countsAfter, mergeCounts } from './unread.ts'

/** The person's channels, as the nodes last reported them. */
export class ChannelTable {
  readonly #channels = new Map<string, ChannelState>()
  /** By channel: the sequence up to which its counts reflect every entry. */
  readonly #counted = new Map<string, number>()
  /** Channels that the last node knew and this one does not, with the time since when. */
  readonly #missing = new Map<string, number>()

  get byId(): ReadonlyMap<string, ChannelState> {
    return this.#channels
  }

  /** Resets the heads and read receipts, because those of a new timeline may be lower. */
  goBack(): void {
    for (const channel of this.#channels.values()) Object.assign(channel, { head: 0, read: 0 })
  }

  /** Takes the list of a `ready`. Returns the ids of the channels that are not in it any more. */
  reset(channels: readonly ChannelState[]): string[] {
    const before = new Map(this.#channels)
    this.#channels.clear()
    this.#counted.clear()
    this.#missing.clear()
    for (const channel of channels) {
      this.#take(before.get(channel.id), channel)
      before.delete(channel.id)
    }
    for (const id of before.keys()) this.#missing.set(id, performance.now())
    return [...before.keys()]
  }

  set(channel: ChannelState): void {
    this.#missing.delete(channel.id)
    this.#take(this.#channels.get(channel.id), channel)
  }

  /** A node that is behind does not undo what is known. */
  #take(known: ChannelState | undefined, told: ChannelState): void {
    this.#channels.set(told.id, { ...(known ? mergeCounts(known, told) : told) })
    this.#counted.set(told.id, told.head)
  }

  /** The person is out for good. */
  remove(id: string): void {
    this.#missing.delete(id)
    this.#channels.delete(id)
    this.#counted.delete(id)
  }

  /** Called when an entry arrives, and again when it is delivered. The second call counts in order what followed a gap. */
  grow(entry: Entry, me: MentionedUser | null): void {
    const counted = this.#counted.get(entry.channel) ?? 0
    const channel = this.#channels.get(entry.channel)
    if (!channel || entry.seq <= counted) return
    if (entry.seq === counted + 1) this.#counted.set(entry.channel, entry.seq)
    Object.assign(channel, countsAfter(channel, entry, me))
  }

  /** The user's own read receipt, from any of their devices. */
  markRead(id: string, read: number): void {
    const channel = this.#channels.get(id)
    if (channel) Object.assign(channel, afterReading(channel, read))
  }

  /** Whether the node may only not have caught up yet with one that knew the person as a member. */
  isBehind(id: string | undefined): boolean {
    const since = this.#missing.get(id ?? '')
    return since !== undefined && performance.now() - since < clientBounds.behindMs
  }
}
