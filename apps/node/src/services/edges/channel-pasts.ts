import type { WireEntry } from '../../log/follow/protocol.ts'

/** A past of so few entries and bytes takes about as much as the call that brings it, and never waits. */
const shortPast = { entries: 20, bytes: 2048 } as const
/** Of a past in one frame: what is counted for it is known only afterwards. */
const pieceBytes = 8 * 1024

/** The part of an hour that is for pasts. */
export interface PastShare {
  /** Whether the line has a bound for an hour. */
  isBounded(): boolean
  isUsedUp(): boolean
  takes(bytes: number): void
  /** Numbers of the channels whose past is not there yet. It outlives a line that is cut, or the next one would bring them whole. */
  coming: Set<number>
}

/**
 * Channels that have come to an edge node while its line has a bound, and whose past is not there yet. A member brings one by joining it,
 * however long it is, so these get a part of the hour and wait for more.
 */
export class ChannelPasts {
  readonly #share: PastShare | undefined
  readonly #coming: Set<number>
  readonly #left = new Set<number>()

  constructor(share: PastShare | undefined) {
    this.#share = share
    this.#coming = share?.coming ?? new Set()
  }

  /** @param oldest gives so many entries of its past */
  begin(channelNo: number, oldest: (limit: number) => WireEntry[]): void {
    if (!this.#share?.isBounded()) return
    const entries = oldest(shortPast.entries + 1)
    if (entries.length > shortPast.entries || bytesOf(entries) > shortPast.bytes) this.#coming.add(channelNo)
  }

  has(channelNo: number): boolean {
    return this.#coming.has(channelNo)
  }

  /** The edge node has all of it. */
  end(channelNo: number): void {
    this.#coming.delete(channelNo)
  }

  leave(channelNo: number): void {
    this.#coming.delete(channelNo)
    this.#left.add(channelNo)
  }

  /** Whether entries of a channel are counted. An urgent one brings its past along, but not again and again. */
  counts(channelNo: number, isUrgent: boolean): boolean {
    return this.has(channelNo) && (!isUrgent || this.#left.has(channelNo))
  }

  /** How much of what is counted may go now; 0: it waits. */
  get room(): number {
    return this.#share?.isUsedUp() ? 0 : pieceBytes
  }

  sent(entries: readonly WireEntry[]): void {
    this.#share?.takes(bytesOf(entries))
  }
}

const bytesOf = (entries: readonly WireEntry[]): number => Buffer.byteLength(JSON.stringify(entries))
