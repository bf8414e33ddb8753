import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import type Database from 'better-sqlite3'
import type { Log, Settle } from '../../log/log.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Metrics } from '../../platform/metrics.ts'
import type { Reader } from '../../reader/reader.ts'
import type { Stored } from '../../state/apply/entries.ts'
import { admit, type ConversationAction, firstReadable, mayRead } from '../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../state/directory.ts'
import { channelNoOf, seqOf } from '../../state/keys.ts'
import { type Budgets, bytesPerFrame } from '../budgets/budgets.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import type { MarkCollector } from './mark-collector.ts'

/** A participant, for as long as their connection lasts; each protocol keeps its own. */
export interface Participant {
  readonly personNo: number
  readonly personId: string
  readonly sessionId?: string
  /** How far the person has read, by number of the channels that are written to from here. */
  readonly ownRead: Map<number, number>
  readonly closed: boolean
  /** Number of the edge node through which they come; undefined: none. */
  readonly edge: number | undefined
  /** The lane of the log's fair queue, which keeps its commands in order; by default the person's own. */
  readonly lane?: string | undefined
}

export interface OutgoingMessage {
  channel: string
  /** The sender's own id for it, under which it is stored once. */
  id: string
  body: string
  priority?: Priority | undefined
  /** Sequence of the entry that it answers. */
  reply?: number | undefined
  /** Ids of uploaded files that it carries. */
  files?: readonly string[] | undefined
  /** When it was written, if that was at a site whose line was cut. */
  writtenAt?: number
}

/** A change of what was sent: the entry that makes it, and the sequence of the message. */
export interface ChangeOfMessage {
  channel: string
  id: string
  seq: number
}

/** Called once, when the entry is durable or refused; `at` is its time. */
export type Settled = (error: HoldfastError | null, stored: Stored, at: number) => void

export interface EntriesPage {
  channel: string
  /** JSON texts of the entries joined by commas, oldest first. */
  text: string
  floor: number
  head: number
  more: boolean
}

export interface PageRange {
  before?: number | undefined
  after?: number | undefined
  limit: number
  unreadUrgent?: boolean | undefined
}

/** A command that writes into a channel. */
interface Proposal {
  by: Participant
  channel: ChannelRecord
  command: string
}

export interface ConversationsOptions {
  log: Log
  reader: Reader
  directory: Directory
  db: Database.Database
  views: ChannelViews
  marks: MarkCollector
  metrics: Metrics
  budgets: Budgets
  /** How many connections are told of what is written into a channel. */
  audience: (channelNo: number) => number
  clock: Clock
  /** Ends when enough nodes have the files of a message. @throws HoldfastError when too few can get them */
  spread: (files: readonly string[]) => Promise<void>
  /** Why messages are refused just now, such as a full disk; null when they are not. */
  refusal: () => HoldfastError | null
}

/**
 * What people do in conversations, for every protocol. Every method throws the refusal of
 * state/conversation.ts; the state machine decides again when it applies.
 */
export class Conversations {
  private readonly options: ConversationsOptions
  private readonly sent: Database.Statement

  constructor(options: ConversationsOptions) {
    this.options = options
    this.sent = options.db.prepare(
      'SELECT key, at FROM message WHERE sender = ? AND clientId = ? AND kind = ?',
    )
  }

  /** The channel, if the person may do this in it. */
  admit(action: ConversationAction, channelId: string, personNo: number): ChannelRecord {
    const { channels, peopleByNo } = this.options.directory
    return admit(action, channels.get(channelId), peopleByNo.get(personNo)).channel
  }

  /** The channel, if the person may read it. */
  joined(channelId: string, personNo: number): ChannelRecord {
    return this.admit('read', channelId, personNo)
  }

  /**
   * A message that was stored while the person still might send is settled as the duplicate it is: a client that sends
   * again after a lost connection must learn that its message is safe.
   */
  send(
    by: Participant,
    { channel: channelId, id, body, priority, reply, files, writtenAt }: OutgoingMessage,
    settled: Settled,
  ) {
    const { metrics, clock } = this.options
    let channel: ChannelRecord
    try {
      channel = this.admit('send', channelId, by.personNo)
    } catch (refusal) {
      const sent = this.sentBefore(channelId, by.personNo, id)
      if (sent === null) throw refusal
      settled(null, { seq: sent.seq, duplicate: true }, sent.at)
      return
    }
    const startedAt = clock.monotonic()
    const rank = priority === undefined ? 0 : priorities.indexOf(priority)
    // Written as text, because the log stores text.
    const command = `[0,${channel.no},${by.personNo},${JSON.stringify(id)},${JSON.stringify(body)},${rank},${reply ?? null}${moreText(files, writtenAt, by.edge)}]`
    const propose = () =>
      this.propose({ by, channel, command }, (error, stored, at) => {
        if (error === null && !by.closed && !stored.pending) {
          metrics.messageStored(clock.monotonic() - startedAt)
          this.readOwn(by, channel.no, stored.seq)
        }
        settled(error, stored, at)
      })
    if (files === undefined) propose()
    else void this.afterSpread(files, propose, settled)
  }

  edit(
    by: Participant,
    { body, seen, ...change }: ChangeOfMessage & { body: string; seen?: number | undefined },
    settled: Settled,
  ): void {
    const channel = this.admit('change', change.channel, by.personNo)
    const command = `[1,${changeText(channel, by, change)},${JSON.stringify(body)}${moreText(by.edge, seen)}]`
    this.propose({ by, channel, command }, settled)
  }

  delete(by: Participant, change: ChangeOfMessage, settled: Settled): void {
    const channel = this.admit('change', change.channel, by.personNo)
    const command = `[2,${changeText(channel, by, change)}${moreText(by.edge)}]`
    this.propose({ by, channel, command }, settled)
  }

  mark(
    by: Participant,
    { channel: id, delivered = 0, read = 0 }: { channel: string; delivered?: number; read?: number },
  ): void {
    const channel = this.joined(id, by.personNo)
    const known = Math.min(read, channel.head)
    this.options.marks.mark(channel.no, by.personNo, delivered, known)
    by.ownRead.set(channel.no, Math.max(known, by.ownRead.get(channel.no) ?? 0))
  }

  async page(
    personNo: number,
    channelId: string,
    { unreadUrgent, ...range }: PageRange,
  ): Promise<EntriesPage> {
    const asked = this.joined(channelId, personNo)
    const from = firstReadable(asked, personNo)
    // What is stored while the page is read is not in it: a head that counts it would tell the client that nothing is missing.
    const { head } = asked
    const { reader, directory, views } = this.options
    const read = () => views.mark(asked.no, personNo)?.read ?? 0
    const who = directory.peopleByNo.get(personNo)?.id ?? ''
    const { text, newest, more } = await reader.askFor(who, 'page', {
      channelNo: asked.no,
      channelId,
      from,
      ...range,
      ...(unreadUrgent === true && {
        from: Math.max(from, read() + 1, head - limits.urgentScanEntries + 1),
        urgentFor: personNo,
      }),
    })
    // Membership may have ended while the page was read.
    const channel = this.joined(channelId, personNo)
    return {
      channel: channelId,
      text,
      floor: firstReadable(channel, personNo),
      head: Math.max(head, newest),
      more,
    }
  }

  /** A page of what came after the given sequences, channel by channel; those that the person is not in are left out. */
  async *missed(personNo: number, since: Readonly<Record<string, number>>): AsyncGenerator<EntriesPage> {
    const { channels } = this.options.directory
    for (const [channelId, after] of Object.entries(since)) {
      const channel = channels.get(channelId)
      if (!channel || !mayRead(channel, personNo) || channel.head <= after) continue
      try {
        yield await this.page(personNo, channelId, { after, limit: limits.pageEntries })
      } catch (error) {
        // A person who left one channel while it was being read still gets the others.
        if (!(error instanceof HoldfastError) || error.code !== 'not-member') throw error
      }
    }
  }

  /** Messages of the same connection that carry no files do not wait for this one. */
  private async afterSpread(files: readonly string[], propose: () => void, settled: Settled): Promise<void> {
    try {
      await this.options.spread(files)
      propose()
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      settled(error, { seq: 0 }, 0)
    }
  }

  /** Where and when a message, or an entry of another kind, with this id was stored in the channel; null when it was not. */
  sentBefore(channelId: string, personNo: number, id: string, kind = 0): { seq: number; at: number } | null {
    const row = this.sent.get(personNo, id, kind) as { key: number; at: number } | undefined
    const channelNo = this.options.directory.channels.get(channelId)?.no
    return row !== undefined && channelNoOf(row.key) === channelNo
      ? { seq: seqOf(row.key), at: row.at }
      : null
  }

  private propose({ by, channel, command }: Proposal, settled: Settled): void {
    const refusal = this.options.refusal()
    if (refusal) throw refusal
    const { budgets, audience, log } = this.options
    budgets.spend('storedBytes', by.personId, command.length)
    budgets.spend('frames', by.personId, (command.length * audience(channel.no)) / bytesPerFrame)
    const settle: Settle = (error, value, at) => {
      // A plain message's result is its sequence alone, and a refusal has none.
      settled(
        error,
        typeof value === 'number' ? { seq: value } : ((value as Stored | null) ?? { seq: 0 }),
        at,
      )
    }
    log.propose(command, settle, by.lane ?? by.personId, by.sessionId)
  }

  /** A person who has read everything before their own message has read that one too: nobody's own words are unread. */
  private readOwn({ personNo, ownRead }: Participant, channelNo: number, seq: number): void {
    const { directory, views, marks } = this.options
    // Nobody counts what a program has not read, and an alarm system posts a thousand a second.
    if ((directory.peopleByNo.get(personNo)?.can ?? null) !== null) return
    const known = ownRead.get(channelNo) ?? 0
    // Another device may have read further, so the database is asked.
    const read = known >= seq - 1 ? known : Math.max(known, views.mark(channelNo, personNo)?.read ?? 0)
    if (read < seq - 1) return
    ownRead.set(channelNo, Math.max(read, seq))
    marks.mark(channelNo, personNo, seq, seq)
  }
}

/** Fields that few commands have; those at the end are left out when there is nothing to say. */
function moreText(...fields: unknown[]): string {
  const last = fields.findLastIndex((field) => field !== undefined)
  return fields
    .slice(0, last + 1)
    .map((field) => `,${JSON.stringify(field ?? null)}`)
    .join('')
}

function changeText({ no }: ChannelRecord, { personNo }: Participant, { id, seq }: ChangeOfMessage): string {
  return `${no},${personNo},${JSON.stringify(id)},${seq}`
}
