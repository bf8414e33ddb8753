import type { WireEntry } from '../../../edge/link/entry-codec.ts'
import type { WirePast } from '../../../edge/link/protocol.ts'
import type { DeliveryShares, Payer } from '../../budgets/line-shares.ts'

/** A past of so few entries and bytes takes about as much as the call that brings it, and never waits. */
const shortPast = { entries: 20, bytes: 2048 } as const
/** Of what is counted in one frame: how much of the hour it has taken is known only afterwards. */
const pieceBytes = 8 * 1024

/** As `WirePast` has it. */
export interface Past {
  old: number
  until: number
}

/**
 * Which entries wait at home, because the line to an edge node has a bound for an hour. Each has one payer:
 *
 * - The past of a channel that has come to the site: a part of the hour for all pasts. A member brings one by joining, however long it is.
 * - What was written at that site: nobody, since it was counted there. What has gathered behind a past is part of it.
 * - Everything else: its writer.
 */
export class HeldEntries {
  readonly #shares: DeliveryShares | undefined
  readonly #edgeNo: number | undefined
  /** Those that are not there yet, by the numbers of their channels. */
  readonly #pasts = new Map<number, Past>()
  /** Pasts that the edge node has not been told of. It names them on its next line, which may be to another node. */
  #untold: WirePast[] = []
  /** Channels that have had to wait since the edge node last had all of them, and who pays for the next entry; null: not known. */
  readonly #held = new Map<number, Payer | null>()

  /** @param shares undefined: nothing waits */
  constructor(shares: DeliveryShares | undefined, edgeNo: number | undefined) {
    this.#shares = shares
    this.#edgeNo = edgeNo
  }

  /** A channel has come to the site. @param oldest gives so many entries of its past */
  comes(channelNo: number, until: number, oldest: (limit: number) => WireEntry[]): void {
    if (!this.#shares?.isBounded()) return
    const entries = oldest(shortPast.entries + 1)
    if (entries.length > shortPast.entries || bytesOf(entries) > shortPast.bytes)
      this.goesOn(channelNo, { old: until, until })
  }

  /** A past is not there yet. */
  goesOn(channelNo: number, past: Past): void {
    if (!this.#shares?.isBounded()) return
    this.#pasts.set(channelNo, past)
    this.#untold.push([channelNo, past.until, past.old])
  }

  /** Once each. */
  untold(): WirePast[] {
    return this.#untold.splice(0)
  }

  /** Undefined: the edge node has it. */
  pastOf(channelNo: number): Past | undefined {
    return this.#pasts.get(channelNo)
  }

  /** Whether a channel may take hours to come, so that nothing should wait for it. */
  isSlow(channelNo: number): boolean {
    return this.#pasts.has(channelNo) || this.#held.has(channelNo)
  }

  /** Whether it is no use to read the next entries of a channel. */
  waits(channelNo: number): boolean {
    const payer = this.#held.get(channelNo)
    return payer != null && this.#shares?.isOver(payer) === true
  }

  /** The first of these entries that may go now, which are counted. */
  admit(channelNo: number, first: number, entries: WireEntry[]): WireEntry[] {
    const shares = this.#shares
    if (!shares?.isBounded()) return entries
    let counted = 0
    for (const [i, entry] of entries.entries()) {
      const payer = this.#payerOf(channelNo, first + i, entry)
      if (payer === null) continue
      const isOver = shares.isOver(payer)
      if (isOver) this.#held.set(channelNo, payer)
      if (isOver || counted >= pieceBytes) return entries.slice(0, i)
      const bytes = bytesOf([entry])
      shares.takes(payer, bytes)
      counted += bytes
    }
    return entries
  }

  /** The edge node has a channel up to here. */
  reached(channelNo: number, seq: number): void {
    if (seq >= (this.#pasts.get(channelNo)?.until ?? Number.POSITIVE_INFINITY)) this.#pasts.delete(channelNo)
    if (this.#held.has(channelNo)) this.#held.set(channelNo, null)
  }

  /** It has all of a channel, or does not get it any more. */
  end(channelNo: number): void {
    this.#pasts.delete(channelNo)
    this.#held.delete(channelNo)
  }

  #payerOf(channelNo: number, seq: number, { 0: sender, 10: edgeNo }: WireEntry): Payer | null {
    const { old = 0, until = 0 } = this.#pasts.get(channelNo) ?? {}
    if (edgeNo != null && edgeNo === this.#edgeNo) return seq <= until ? 'past' : null
    // Not `until`: a channel in which others write more than pasts may take would never arrive.
    return seq <= old ? 'past' : Number(sender)
  }
}

const bytesOf = (entries: readonly WireEntry[]): number => Buffer.byteLength(JSON.stringify(entries))
