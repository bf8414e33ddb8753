import type { Entry } from '@holdfast/api/contract/frames'
import type { ReceiptState } from '@holdfast/api/contract/messages'
import { t } from '@lingui/core/macro'

/** Who has received and who has read an entry, from the members' high-water marks. */
export interface MemberReceipt {
  person: string
  name: string
  delivered: number
  read: number
  joinedAt?: number | undefined
}

/** `paged`: the channel is large, so the node counts and lists its receipts. */
export type ChannelReceipts = readonly MemberReceipt[] | 'paged'

/** The people who were members when the message was sent, except the sender. */
export interface Receipts {
  read: MemberReceipt[]
  /** Received it on a device, but did not read it. */
  delivered: MemberReceipt[]
  /** Has it on no device yet. */
  waiting: MemberReceipt[]
}

export function receipts(
  receiptRows: readonly MemberReceipt[],
  { seq, from, at }: Pick<Entry, 'seq' | 'from' | 'at'>,
): Receipts {
  const others = receiptRows.filter(({ person, joinedAt = 0 }) => person !== from && joinedAt <= at)
  return {
    read: others.filter((mark) => mark.read >= seq),
    delivered: others.filter((mark) => mark.read < seq && mark.delivered >= seq),
    waiting: others.filter((mark) => mark.read < seq && mark.delivered < seq),
  }
}

export type Counts = Record<ReceiptState, number>

export const countsOf = ({ read, delivered, waiting }: Receipts): Counts => ({
  read: read.length,
  delivered: delivered.length,
  waiting: waiting.length,
})

/** One line for under the message. At an edge node it says that the message has left the site. */
export function receiptText({ read, delivered, waiting }: Counts, isAtEdge = false): string {
  const audience = read + delivered + waiting
  if (audience === 0) return t`Stored`
  if (read === audience) return audience === 1 ? t`Read` : t`Read by all ${audience}`
  if (read > 0) return t`Read by ${{ count: read }} of ${audience}`
  if (delivered === audience) return audience === 1 ? t`Delivered` : t`Delivered to all ${audience}`
  if (delivered > 0) return t`Delivered to ${{ count: delivered }} of ${audience}`
  return isAtEdge ? t`Sent to the core` : t`Sent`
}
