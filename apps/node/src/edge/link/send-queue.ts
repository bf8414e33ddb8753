import type { LineClass } from '@holdfast/api/contract/edges'
import { encodeOperation, isUrgent, type Operation } from '../../state/operations/codec.ts'
import type { ReceiptRow } from '../../state/receipt-row.ts'
import type { LinkSource } from './paced-link.ts'
import type { EdgeFrame, Forwarded, TellFrame, TellOptions } from './protocol.ts'
import { TellQueue } from './tell-queue.ts'

/** Entries in one frame, at most: so many of the largest texts are within what the core takes. */
const writesPerFrame = 20

export type ForwardedEntry = Forwarded<Operation>

/** What an edge node has to say to the core, until there is room on the link. */
export class SendQueue implements LinkSource {
  /** Questions, and what proves who speaks: before all words. */
  #asked: EdgeFrame[] = []
  #urgent: ForwardedEntry[] = []
  #writes: ForwardedEntry[] = []
  /** The highest marks, by channel and person. */
  readonly #receipts = new Map<string, ReceiptRow>()
  readonly told = new TellQueue()
  readonly #urgentTold = new TellQueue()
  readonly #wake: () => void

  /** @param wake there is something to say */
  constructor(wake: () => void) {
    this.#wake = wake
  }

  ask(frame: EdgeFrame): void {
    this.#asked.push(frame)
    this.#wake()
  }

  /** An urgent entry takes the earlier entries of its channel along, so the channel keeps its order. */
  say(write: ForwardedEntry): void {
    const [, entry] = write
    this.#wake()
    if (!isUrgent(entry)) {
      this.#writes.push(write)
      return
    }
    const isInChannel = ([, { channelNo }]: ForwardedEntry) => channelNo === entry.channelNo
    if (this.#writes.some(isInChannel)) {
      this.#urgent.push(...this.#writes.filter(isInChannel))
      this.#writes = this.#writes.filter((each) => !isInChannel(each))
    }
    this.#urgent.push(write)
  }

  mark(receipts: readonly ReceiptRow[]): void {
    this.#wake()
    for (const [channelNo, personNo, delivered, read] of receipts) {
      const key = `${channelNo} ${personNo}`
      const [, , hadDelivered = 0, hadRead = 0] = this.#receipts.get(key) ?? []
      this.#receipts.set(key, [
        channelNo,
        personNo,
        Math.max(delivered, hadDelivered),
        Math.max(read, hadRead),
      ])
    }
  }

  tell(frame: TellFrame, { isUrgent }: TellOptions = {}): void {
    const queue = isUrgent ? this.#urgentTold : this.told
    queue.add(frame)
    this.#wake()
  }

  next(kind: LineClass, room: number): string | null {
    const frame = this.#next(kind, room)
    return frame === null ? null : JSON.stringify(frame)
  }

  /** The line is cut: what was not answered is asked again on the next one. */
  clear(): void {
    this.#asked = []
    this.#urgent = []
    this.#writes = []
    this.#receipts.clear()
    this.told.clear()
    this.#urgentTold.clear()
  }

  #next(kind: LineClass, room: number): EdgeFrame | null {
    const asked = kind === 'urgent' ? (this.#asked.shift() ?? this.#urgentTold.take()) : undefined
    if (asked !== undefined) return asked
    if (kind === 'urgent' || kind === 'text') {
      const write = take(kind === 'urgent' ? this.#urgent : this.#writes, room)
      return write.length === 0 ? null : { t: 'say', said: write }
    }
    if (kind !== 'marks') return null
    const told = this.told.take()
    if (told !== undefined) return told
    if (this.#receipts.size === 0) return null
    const receipts = [...this.#receipts.values()]
    this.#receipts.clear()
    return { t: 'marks', marks: receipts }
  }
}

/** At least one, even if it has no room: it would never have. */
function take(queue: ForwardedEntry[], room: number): Forwarded[] {
  const taken: Forwarded[] = []
  let length = 0
  for (const [n, operation, ...context] of queue) {
    const forwarded: Forwarded = [n, encodeOperation(operation), ...context]
    length += JSON.stringify(forwarded).length
    if (taken.length > 0 && (length > room || taken.length === writesPerFrame)) break
    taken.push(forwarded)
  }
  queue.splice(0, taken.length)
  return taken
}
