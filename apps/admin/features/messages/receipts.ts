import type { Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'

/** Who has received and who has read an entry, from the members' high-water marks. */
export interface MemberMark {
  person: string
  name: string
  delivered: number
  read: number
  joinedAt?: number | undefined
}

export interface Receipts {
  read: MemberMark[]
  /** Received it on a device, but did not read it. */
  delivered: MemberMark[]
  /** Has it on no device yet. */
  waiting: MemberMark[]
  /** The people who were members when it was sent, except the sender. */
  audience: number
}

export function receipts(
  marks: readonly MemberMark[],
  { seq, from, at }: Pick<Entry, 'seq' | 'from' | 'at'>,
): Receipts {
  const others = marks.filter(({ person, joinedAt = 0 }) => person !== from && joinedAt <= at)
  return {
    read: others.filter((mark) => mark.read >= seq),
    delivered: others.filter((mark) => mark.read < seq && mark.delivered >= seq),
    waiting: others.filter((mark) => mark.read < seq && mark.delivered < seq),
    audience: others.length,
  }
}

/** One line for under the message. At an edge node it says that the message has left the site. */
export function receiptText({ read, delivered, audience }: Receipts, isAtEdge = false): string {
  if (audience === 0) return t`Stored`
  if (read.length === audience) return audience === 1 ? t`Read` : t`Read by all ${audience}`
  if (read.length > 0) return t`Read by ${{ count: read.length }} of ${audience}`
  if (delivered.length === audience) return audience === 1 ? t`Delivered` : t`Delivered to all ${audience}`
  if (delivered.length > 0) return t`Delivered to ${{ count: delivered.length }} of ${audience}`
  return isAtEdge ? t`Sent to the core` : t`Sent`
}
