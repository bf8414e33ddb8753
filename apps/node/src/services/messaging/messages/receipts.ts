import type { Page } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type {
  MemberReceipt,
  ReceiptCounts,
  ReceiptState,
  ReceiptsQuery,
} from '@holdfast/api/contract/messages'
import { msg } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../platform/clock.ts'
import { firstReadable } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import { sortedMembers } from '../channels/member-list.ts'

/** Every reader of a large channel asks about a new urgent message, so they share 1 read of its receipts. */
const cache = { ms: 1000, channels: 16 } as const

interface Recipient {
  no: number
  joinedAt: number
  receipt: MemberReceipt
}
type Sent = Row<'message', 'sender' | 'at'>

interface ReceiptsOptions {
  db: Database.Database
  directory: Directory
  views: ChannelViews
  clock: Pick<Clock, 'now'>
}

/** Delivery and read receipts, as pages and counts. The caller checks that the reader may read the channel. */
export class Receipts {
  readonly #o: ReceiptsOptions
  readonly #message: Database.Statement<[number], Sent>
  readonly #cached = new Map<string, { at: number; recipients: Recipient[] }>()

  constructor(options: ReceiptsOptions) {
    this.#o = options
    this.#message = options.db.prepare('SELECT sender, at FROM message WHERE key = ?')
  }

  page(
    channel: ChannelRecord,
    readerNo: number,
    { seq, state, offset, limit }: Omit<ReceiptsQuery, 'channel'>,
  ): Page<MemberReceipt> {
    if (seq === undefined) {
      if (state !== undefined)
        throw new HoldfastError('bad-request', 'The filter "state" needs a message: add "seq".')
      const members = sortedMembers(this.#o.directory, channel)
      return {
        rows: this.#o.views.receipts(channel.no, members.slice(offset, offset + limit)),
        total: members.length,
      }
    }
    const sent = this.#sent(channel, readerNo, seq)
    if (sent === undefined) throw new HoldfastError('not-found', msg`There is no such message.`)
    const found = this.#recipients(channel).filter(
      (each) => isAddressed(each, sent) && (state === undefined || stateOf(each, seq) === state),
    )
    return { rows: found.slice(offset, offset + limit).map(({ receipt }) => receipt), total: found.length }
  }

  counts(channel: ChannelRecord, readerNo: number, seqs: readonly number[]): ReceiptCounts[] {
    const recipients = this.#recipients(channel)
    return seqs.flatMap((seq) => {
      const sent = this.#sent(channel, readerNo, seq)
      if (sent === undefined) return []
      const counts = { seq, read: 0, delivered: 0, waiting: 0 }
      for (const each of recipients) if (isAddressed(each, sent)) counts[stateOf(each, seq)] += 1
      return [counts]
    })
  }

  #sent(channel: ChannelRecord, readerNo: number, seq: number): Sent | undefined {
    const isReadable = seq >= firstReadable(channel, readerNo) && seq <= channel.head
    return isReadable ? this.#message.get(messageKey(channel.no, seq)) : undefined
  }

  #recipients(channel: ChannelRecord): Recipient[] {
    const { directory, views, clock } = this.#o
    const at = clock.now()
    for (const [id, each] of this.#cached) if (Math.abs(at - each.at) >= cache.ms) this.#cached.delete(id)
    const cached = this.#cached.get(channel.id)
    if (cached) return cached.recipients
    const people = sortedMembers(directory, channel).filter(({ kind }) => kind === 'person')
    const joinTimes = views.joinTimes.of(channel.id)
    const recipients = views.receipts(channel.no, people).map((receipt, index) => ({
      no: people[index]?.no ?? 0,
      joinedAt: joinTimes.get(receipt.person) ?? 0,
      receipt,
    }))
    if (channel.members.size > limits.listRows && this.#cached.size < cache.channels)
      this.#cached.set(channel.id, { at, recipients })
    return recipients
  }
}

const isAddressed = ({ no, joinedAt }: Recipient, { sender, at }: Sent): boolean =>
  no !== sender && joinedAt <= at

const stateOf = ({ receipt: { read, delivered } }: Recipient, seq: number): ReceiptState =>
  read >= seq ? 'read' : delivered >= seq ? 'delivered' : 'waiting'
