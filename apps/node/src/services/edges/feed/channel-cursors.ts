import type { WireEntry } from '../../../edge/link/entry-codec.ts'
import type { WireEntries, WirePast } from '../../../edge/link/protocol.ts'
import type { Directory } from '../../../state/directory.ts'
import type { DeliveryShares } from '../../budgets/line-shares.ts'
import type { Feed } from './feed.ts'
import { HeldEntries, type Past } from './held-entries.ts'

/** In one frame: reading them stops everybody else at this node. */
const mostEntries = 200
/** About what one takes on the line beside its text. */
const entryBytes = 20

export interface LackingEntriesOptions {
  feed: Feed
  directory: Pick<Directory, 'channelsByNo'>
  /** Undefined: the edge node was removed. */
  edgeNo: number | undefined
  /** Absent: no entry waits for a share of the hour. */
  shares?: DeliveryShares
}

/** How far one edge node has the channels that it gets, and whose entries go next. Channels are named by their numbers. */
export class ChannelCursors {
  readonly #o: LackingEntriesOptions
  /** The newest entry that it has of each. */
  readonly #heads = new Map<number, number>()
  /** Those with newer entries, in the order of their turns. */
  readonly #behind = new Set<number>()
  /** Those with urgent ones among them, and the last of these. An urgent entry brings all before it along. */
  readonly #urgent = new Map<number, number>()
  /** Up to where the entries behind a past were looked through. */
  readonly #searched = new Map<number, number>()
  readonly #held: HeldEntries

  constructor(options: LackingEntriesOptions) {
    this.#o = options
    this.#held = new HeldEntries(options.shares, options.edgeNo)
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

  /** Whether a channel waits for a share of the hour. That may take days, so nothing else waits for it. */
  isSlow(no: number): boolean {
    return this.#held.isSlow(no)
  }

  get areAllSlow(): boolean {
    return [...this.#behind].every((no) => this.isSlow(no))
  }

  /** Pasts of which the edge node has to be told, once each. */
  untoldPasts(): WirePast[] {
    return this.#held.untold()
  }

  /**
   * The edge node goes on with a channel that it had on an earlier line.
   * @param past it may have all of it
   */
  goOn(no: number, { head, past }: { head: number; past: Past }): void {
    this.#heads.set(no, head)
    if (head < past.until) this.#held.goesOn(no, past)
    if (head < this.#newest(no)) this.written(no, true)
  }

  /**
   * The edge node gets a channel after a sequence.
   * @param old entries up to here were written before it last heard from home: none of them is urgent any more
   * @param isPast false: nobody has brought the channel to the site, as in the first copy
   */
  begin(no: number, { after, old, isPast }: { after: number; old: number; isPast: boolean }): void {
    this.#heads.set(no, after)
    this.#behind.add(no)
    if (this.#findUrgent(no, { after: Math.max(after, old), isPast }) || !isPast) return
    const until = this.#newest(no)
    this.#held.comes(no, until, (limit) => this.#o.feed.entries(no, { after, until, limit, at: 0 })[2])
  }

  /** @returns whether the edge node got the channel until now */
  end(no: number): boolean {
    this.#behind.delete(no)
    this.#urgent.delete(no)
    this.#searched.delete(no)
    this.#held.end(no)
    return this.#heads.delete(no)
  }

  written(no: number, mayBeUrgent: boolean): void {
    const head = this.#heads.get(no)
    if (head === undefined) return
    this.#behind.add(no)
    const { feed, edgeNo = 0 } = this.#o
    const past = this.#held.pastOf(no)
    const after = Math.max(head, past?.old ?? 0, this.#urgent.get(no) ?? 0)
    if (mayBeUrgent) this.#findUrgent(no, { after, isPast: past !== undefined })
    if (past === undefined || this.#urgent.has(no)) return
    // What the site writes behind a past is part of it: the shares of many hours would come back at once.
    const range = { after: Math.max(past.until, this.#searched.get(no) ?? 0), until: this.#newest(no) }
    this.#searched.set(no, range.until)
    const last = feed.lastThrough(edgeNo, no, range)
    if (last !== null) this.#held.goesOn(no, { old: past.old, until: last })
  }

  /** The next entries, in about `room` bytes before compression. Channels take turns, so that a long one keeps no other from the site. */
  take({ isUrgent, at, room }: { isUrgent: boolean; at: number; room: number }): WireEntries[] {
    const all: WireEntries[] = []
    let [limit, left] = [mostEntries, room]
    for (const no of isUrgent ? this.#urgent.keys() : this.#behind) {
      if (limit <= 0 || left <= 0) break
      const urgent = this.#urgent.get(no)
      if (urgent === undefined && this.#held.waits(no)) continue
      const range = { after: this.#heads.get(no) ?? 0, until: urgent ?? this.#newest(no) }
      const [, first, found] = this.#o.feed.entries(no, { ...range, limit, at })
      const fit = fitting(found, left)
      const entries = urgent === undefined ? this.#held.admit(no, first, fit) : fit
      if (entries.length === 0 && found.length > 0) continue
      limit -= entries.length
      left -= entries.reduce((sum, entry) => sum + lengthOf(entry), 0)
      // Also without entries: the edge learns from where on it has the channel.
      all.push([no, first, entries])
    }
    for (const [no, first, entries] of all) this.#reached(no, first + entries.length - 1)
    return all
  }

  /** Behind a past only one from elsewhere counts: anybody at the site could join a channel and write one. */
  #findUrgent(no: number, { after, isPast }: { after: number; isPast: boolean }): boolean {
    const notFrom = isPast ? (this.#o.edgeNo ?? null) : null
    const seq = this.#o.feed.lastUrgent(no, { after, until: this.#newest(no), notFrom })
    if (seq !== null) this.#urgent.set(no, seq)
    return seq !== null
  }

  /** If the edge node lacks more of the channel, its next turn comes last. */
  #reached(no: number, seq: number): void {
    const urgent = this.#urgent.get(no) ?? 0
    this.#heads.set(no, seq)
    this.#held.reached(no, seq)
    this.#behind.delete(no)
    this.#urgent.delete(no)
    if (seq < urgent) this.#urgent.set(no, urgent)
    if (seq < this.#newest(no)) this.#behind.add(no)
    else this.#held.end(no)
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
