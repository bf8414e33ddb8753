import type { Log } from '../../../log/log.ts'
import { commandTypes, type ReceiptsCommand } from '../../../state/commands.ts'
import type { ReceiptRow } from '../../../state/receipt-row.ts'

/** Marks gather for so long before they become one command. */
const collectMs = 200
/** Marks in one command. */
const maxReceipts = 500

/** Delivered and read marks are high-water marks, so only the highest of a moment is worth a command. */
export class ReceiptCollector {
  readonly name = 'marks'
  private readonly log: Log
  private readonly receipts = new Map<string, ReceiptRow>()
  private timer: NodeJS.Timeout | null = null

  constructor(log: Log) {
    this.log = log
  }

  mark(channelNo: number, personNo: number, delivered: number, read: number): void {
    const key = `${channelNo}:${personNo}`
    const held = this.receipts.get(key)
    this.receipts.set(key, [
      channelNo,
      personNo,
      Math.max(delivered, held?.[2] ?? 0),
      Math.max(read, held?.[3] ?? 0),
    ])
    this.timer ??= setTimeout(() => this.flush(), collectMs)
  }

  stop(): void {
    this.flush()
  }

  flush(): void {
    if (this.timer) clearTimeout(this.timer)
    this.timer = null
    const all = [...this.receipts.values()]
    this.receipts.clear()
    for (let i = 0; i < all.length; i += maxReceipts) {
      const command: ReceiptsCommand = [commandTypes.marks, all.slice(i, i + maxReceipts)]
      try {
        // A mark that is lost comes again with the next message, so its settle needs no answer.
        this.log.propose(JSON.stringify(command), () => {})
      } catch {
        return
      }
    }
  }
}
