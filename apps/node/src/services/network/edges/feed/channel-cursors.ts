import type { WireEntry } from '../../../../edge/link/entry-codec.ts'
import type { WireEntries } from '../../../../edge/link/protocol.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { Feed } from './feed.ts'

/** In one frame: reading them stops everybody else at this node. */
const mostEntries = 200
/** About what one takes on the line beside its text. */
const entryBytes = 20

export interface ChannelCursorsOptions {
  feed: Feed
  directory: Pick<Directory, 'channelsByNo'>
}

/** How far one edge node has the channels that it gets, and whose entries go next. Channels are named by their numbers. */
export class ChannelCursors {
  readonly #o: ChannelCursorsOptions
  /** The newest entry that it has of each. */
  readonly #heads = new Map<number, number>()
  /** Those with newer entries, in the order of their turns. */
  readonly #behind = new Set<number>()
  /** Those with urgent ones among them, and the last of these. An urgent entry brings all before it along. */
  readonly #urgent = new Map<number, number>()

  constructor(options: ChannelCursorsOptions) {
    this.#o = options
  }

  /** Undefined: the edge node does not get the channel. */
  headOf(no: number): number | undefined {
    return this.#heads.get(no)
  }

  get count(): number {
    return [...this.#heads].reduce((sum, [no, head]) => sum + Math.max(0, this.#newest(no) - head), 0)
  }

  get hasUrgent(): boolean {
    return this.#urgent.size > 0
  }

  get isCaughtUp(): boolean {
    return this.#behind.size === 0
  }

  /** Continues a channel that the edge node had on a previous link. */
  resume(no: number, head: number): void {
    this.#heads.set(no, head)
    if (head < this.#newest(no)) this.written(no, true)
  }

  /**
   * Starts the backfill of a channel after a sequence.
   * @param urgentAfter earlier messages are history: even an urgent one waits for the hourly cap
   */
  begin(no: number, { after, urgentAfter }: { after: number; urgentAfter: number }): void {
    this.#heads.set(no, after)
    this.#behind.add(no)
    this.#findUrgent(no, Math.max(after, urgentAfter))
  }

  /** @returns whether the edge node got the channel until now */
  end(no: number): boolean {
    this.#behind.delete(no)
    this.#urgent.delete(no)
    return this.#heads.delete(no)
  }

  written(no: number, mayBeUrgent: boolean): void {
    const head = this.#heads.get(no)
    if (head === undefined) return
    this.#behind.add(no)
    if (mayBeUrgent) this.#findUrgent(no, Math.max(head, this.#urgent.get(no) ?? 0))
  }

  /** The next entries, in about `room` bytes before compression. Channels take turns, so that a long one keeps no other from the site. */
  take({ isUrgent, at, room }: { isUrgent: boolean; at: number; room: number }): WireEntries[] {
    const all: WireEntries[] = []
    let [limit, left] = [mostEntries, room]
    for (const no of isUrgent ? this.#urgent.keys() : this.#behind) {
      if (limit <= 0 || left <= 0) break
      const range = { after: this.#heads.get(no) ?? 0, until: this.#urgent.get(no) ?? this.#newest(no) }
      const [, first, found] = this.#o.feed.entries(no, { ...range, limit, at })
      const entries = fitting(found, left)
      limit -= entries.length
      left -= entries.reduce((sum, entry) => sum + lengthOf(entry), 0)
      // Also without entries: the edge learns from where on it has the channel.
      all.push([no, first, entries])
    }
    for (const [no, first, entries] of all) this.#reached(no, first + entries.length - 1)
    return all
  }

  #findUrgent(no: number, after: number): void {
    const seq = this.#o.feed.lastUrgent(no, { after, until: this.#newest(no) })
    if (seq !== null) this.#urgent.set(no, seq)
  }

  /** If the edge node lacks more of the channel, its next turn comes last. */
  #reached(no: number, seq: number): void {
    const urgent = this.#urgent.get(no) ?? 0
    this.#heads.set(no, seq)
    this.#behind.delete(no)
    this.#urgent.delete(no)
    if (seq < urgent) this.#urgent.set(no, urgent)
    if (seq < this.#newest(no)) this.#behind.add(no)
  }

  #newest(no: number): number {
    return this.#o.directory.channelsByNo.get(no)?.head ?? this.#heads.get(no) ?? 0
  }
}

const lengthOf = ([, , , body, , , , , files]: WireEntry): number =>
  entryBytes + String(body).length + (files == null ? 0 : String(files).length)

/** At least one, even if it has no room: it would never have. */
function fitting(entries: WireEntry[], room: number): WireEntry[] {
  let [count, length] = [0, 0]
  for (const entry of entries) {
    length += lengthOf(entry)
    if (count > 0 && length > room) break
    count += 1
  }
  return entries.slice(0, count)
}
