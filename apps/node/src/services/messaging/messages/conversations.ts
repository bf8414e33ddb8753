import { isTimeCritical } from '@holdfast/api/client/text-first'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ForwardRef } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { MessagePost } from '@holdfast/api/contract/messages'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import type { NodeText } from '@holdfast/api/contract/node-text'
import {
  kindNumber,
  type OperationFrame,
  type OperationName,
  operations,
  type QueuedTarget,
  ruleOf,
} from '@holdfast/api/contract/operations'
import type { ConversationAction } from '@holdfast/api/contract/permissions/messages'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Log, Settle } from '../../../log/log.ts'
import { background } from '../../../platform/background.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Metrics } from '../../../platform/metrics.ts'
import type { TimeSlices } from '../../../platform/time-slices.ts'
import type { ThreadAnswer } from '../../../reader/protocol.ts'
import type { Reader } from '../../../reader/reader.ts'
import {
  admitAlarmDeletion,
  admitAlarmOperation,
  admitEscalation,
  admitParticipant,
  isAlarmOperation,
  isAlarmResponse,
  notAnAlarm,
  shownAlarm,
} from '../../../state/alarms/alarm-access.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import type { Stored } from '../../../state/apply/entries.ts'
import { admit, admitReader, firstReadable, mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import {
  admitDutyOperation,
  admitSilenceOperation,
  isDutyOperation,
  isSilenceOperation,
} from '../../../state/duty/admit.ts'
import { channelNoOf, messageKey, seqOf } from '../../../state/keys.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import { nodeTextData } from '../../../state/node-text-data.ts'
import { messageDataOf, type Operation, operationOf, operationText } from '../../../state/operations/codec.ts'
import {
  admitAuthor,
  admitTarget,
  noSuchMessage,
  type TargetRow,
  targetSql,
  withRemainingTarget,
} from '../../../state/operations/target.ts'
import type { MessageSource } from '../../../state/references/forward-quote.ts'
import { type Budgets, bytesPerFrame } from '../budgets/budgets.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import { preparedForward } from './forwards.ts'
import { type DutyContext, type Target, withMessageData, withValidThreadOnly } from './message-data.ts'
import type { ReceiptCollector } from './receipt-collector.ts'
import { storeWithFiles } from './store-with-files.ts'

/** A participant, for as long as their connection lasts; each protocol keeps its own. */
export interface Participant {
  readonly personNo: number
  readonly personId: string
  readonly sessionId?: string
  /** Acts in an offline session, which has a member's rights whatever the account's role. */
  readonly isOffline?: boolean
  /** How far the person has read, by number of the channels that are written to from here. */
  readonly ownRead: Map<number, number>
  readonly closed: boolean
  /** Number of the edge node through which they come; undefined: none. */
  readonly edge: number | undefined
  /** The lane of the log's fair queue, which keeps its commands in order; by default the person's own. */
  readonly lane?: string | undefined
}

export interface OutgoingMessage extends Pick<MessagePost, 'ack' | 'alarmKey' | 'occurrence' | 'allClear'> {
  fault?: MessageData['fault']
  /** Only for the alarm program. */
  escalates?: MessageData['escalates']
  /** Ignored unless the message comes from a device port. */
  intake?: MessageData['intake']
  /** `body` as an ID with values. No client frame or API input has this field. */
  nodeText?: NodeText | undefined
  channel: string
  /** The sender's own id for it, under which it is stored once. */
  id: string
  body: string
  priority?: Priority | undefined
  /** Sequence of the entry that it answers. */
  reply?: number | undefined
  threadOnly?: true | undefined
  /** Ids of uploaded files that it carries. */
  files?: readonly string[] | undefined
  format?: 'markdown' | undefined
  forward?: ForwardRef | undefined
  /** The queued message that it answers. */
  queued?: QueuedTarget | undefined
  /** When it was queued at an edge node. */
  writtenAt?: number | undefined
}

/** Known only of an operation that was queued at an edge node. */
export type QueueFacts = Pick<Operation, 'writtenAt' | 'seen'>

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

export interface ConversationsOptions {
  log: Log
  reader: Reader
  slices: Pick<TimeSlices, 'turn'>
  directory: Directory
  db: Database.Database
  views: ChannelViews
  receipts: ReceiptCollector
  metrics: Metrics
  budgets: Budgets
  /** How many connections are told of what is written into a channel. */
  audience: (channelNo: number) => number
  clock: Clock
  /** Ends when enough nodes have the files of a message. @throws HoldfastError when too few can get them */
  spread: (files: readonly string[]) => Promise<void>
  /** Why messages are refused just now, such as a full disk; null when they are not. */
  refusal: () => HoldfastError | null
  /** Whether this is an edge node whose link is down, so that its users can know no later entries than it has. */
  isDisconnected?: () => boolean
  roster?: DutyContext
}

/**
 * What people do in conversations, for every protocol. Every method throws the refusal of
 * state/conversation.ts; the state machine decides again when it applies.
 */
export class Conversations {
  private readonly options: ConversationsOptions
  private readonly alarms: AlarmRows
  private readonly messages: MessageSource
  private readonly sent: Database.Statement
  private readonly target: Database.Statement<[number], TargetRow>

  constructor(options: ConversationsOptions) {
    this.options = options
    this.sent = options.db.prepare(
      'SELECT key, at FROM message WHERE sender = ? AND clientId = ? AND kind = ?',
    )
    this.alarms = AlarmRows.of(options.db)
    this.messages = {
      directory: options.directory,
      get: <T>(sql: string, ...args: unknown[]) => prepared(options.db, sql).get(...args) as T | undefined,
    }
    this.target = options.db.prepare(targetSql)
  }

  /** The channel, if the person may do this in it. */
  admit(action: ConversationAction, channelId: string, personNo: number): ChannelRecord {
    const { channels, peopleByNo } = this.options.directory
    return admit(action, channels.get(channelId), peopleByNo.get(personNo)).channel
  }

  /** The channel, if the person may read it. */
  joined(channelId: string, personNo: number): ChannelRecord {
    const { channels, peopleByNo } = this.options.directory
    return admitReader(channels.get(channelId), peopleByNo.get(personNo))
  }

  /** Performs any operation. `settled` is called once, unless this throws. */
  perform(by: Participant, frame: OperationFrame, settled: Settled, facts?: QueueFacts): void {
    if (frame.t === 'send') this.send(by, facts ? { ...frame, ...facts } : frame, settled)
    else {
      const channelNo = this.options.directory.channels.get(frame.channel)?.no ?? 0
      const operation = { ...operationOf(frame, channelNo, by.personNo), ...facts, edge: by.edge }
      const admitted = this.admitted(by, operation, settled)
      if (admitted !== null) this.propose(by, admitted, settled)
    }
  }

  send(by: Participant, message: OutgoingMessage, settled: Settled): void {
    const { directory, metrics, clock } = this.options
    const { channel, id, body, reply, queued, files, writtenAt, intake } = message
    const written = nodeTextData(body, message.nodeText)
    const data = written ? { ...messageDataOf(message), ...written } : messageDataOf(message)
    const priority = message.priority ?? (message.ack === undefined ? undefined : 'urgent')
    const operation: Operation = {
      name: 'send',
      channelNo: directory.channels.get(channel)?.no ?? 0,
      personNo: by.personNo,
      clientId: id,
      target: reply ?? null,
      queued,
      body,
      priority: priority === undefined ? 0 : priorities.indexOf(priority),
      files,
      data: intake && by.sessionId === deviceSession ? { ...data, intake } : data,
      writtenAt,
      edge: by.edge,
    }
    const admitted = this.admitted(by, operation, settled)
    if (admitted === null) return
    const startedAt = clock.monotonic()
    const propose = (done: Settled) =>
      this.propose(by, admitted, (error, stored, at) => {
        if (error === null && !by.closed && !stored.pending) {
          metrics.messageStored(clock.monotonic() - startedAt)
          this.readOwn(by, operation.channelNo, stored.seq)
        }
        done(error, stored, at)
      })
    if (files === undefined) propose(settled)
    else void this.proposeWithFiles(files, isTimeCritical(message), propose, settled)
  }

  /**
   * The operation to propose. Null: it was stored while it was still allowed, and is settled as a duplicate. A client that sends again after a
   * lost connection must learn that its message is safe.
   * @throws HoldfastError
   */
  private admitted(by: Participant, operation: Operation, settled: Settled): Operation | null {
    try {
      this.check(operation, by)
      return preparedForward(this.messages, operation)
    } catch (refusal) {
      const { channelNo, personNo, clientId, name } = operation
      const channelId = this.options.directory.channelsByNo.get(channelNo)?.id ?? ''
      const sent = this.sentBefore(channelId, personNo, clientId, name)
      if (sent === null) throw refusal
      settled(null, { seq: sent.seq, duplicate: true }, sent.at)
      return null
    }
  }

  /** Refuses an operation that this node knows to be forbidden, so that an edge node never queues or shows it. */
  private check(operation: Operation, { isOffline }: Participant): void {
    const { directory, isDisconnected } = this.options
    const { name, channelNo, personNo, target, queued } = operation
    const rule = operations[name]
    const person = directory.peopleByNo.get(personNo)
    const acting = isOffline && person ? { ...person, role: 'member' as const } : person
    const by = admitParticipant(directory, operation, acting)
    admitEscalation(directory, operation)
    // A connected node may not have a new role yet, so it leaves an unknown one to the state machine.
    if (
      isDutyOperation(name) &&
      (isOffline || isDisconnected?.() || directory.settings.has(`duty.role.${operation.data?.role}`))
    )
      admitDutyOperation(directory, operation, by)
    if (isSilenceOperation(name)) admitSilenceOperation(directory, operation, by, this.options.clock.now())
    if (queued !== undefined)
      admitAuthor(operation, { sender: directory.people.get(queued.from)?.no ?? 0 }, by)
    if (queued !== undefined || target === null) return
    if ((target < 1 || target > by.channel.head) && isDisconnected?.()) throw noSuchMessage(target)
    // A node may lag behind the client, and an edge node may lack old messages.
    const admitted = withRemainingTarget(operation, this.alarms)
    const row =
      rule.target === null ? undefined : this.target.get(messageKey(channelNo, admitted.target ?? 0))
    // The state machine knows only the account's role, so an offline session is checked here in full.
    if (row !== undefined || (isOffline && rule.target !== null)) admitTarget(admitted, row, by)
    if (name === 'delete') admitAlarmDeletion(directory, this.alarms.ofMessage(channelNo, target), by.person)
    if (row === undefined || !isAlarmOperation(name)) return
    const alarm = this.alarms.ofMessage(channelNo, target)
    if (alarm !== undefined)
      admitAlarmOperation(this.alarms, operation, shownAlarm(this.alarms, alarm, operation.data?.shown), {
        ...by,
        directory,
      })
    // An edge node lacks the state of old alarms.
    else if (this.alarms.message(channelNo, target)?.data?.ack === undefined) throw notAnAlarm(target)
  }

  mark(
    by: Participant,
    { channel: id, delivered = 0, read = 0 }: { channel: string; delivered?: number; read?: number },
  ): void {
    const channel = this.joined(id, by.personNo)
    const known = Math.min(read, channel.head)
    this.options.receipts.mark(channel.no, by.personNo, delivered, known)
    by.ownRead.set(channel.no, Math.max(known, by.ownRead.get(channel.no) ?? 0))
  }

  /** @param owner whose turn the read takes at the reader thread */
  async page(
    personNo: number,
    channelId: string,
    { unreadUrgent, ...range }: PageRange,
    owner = this.options.directory.peopleByNo.get(personNo)?.id ?? '',
  ): Promise<EntriesPage> {
    const asked = this.joined(channelId, personNo)
    const from = firstReadable(asked, personNo)
    // What is stored while the page is read is not in it: a head that counts it would tell the client that nothing is missing.
    const { head } = asked
    const { reader, views } = this.options
    const read = () => views.mark(asked.no, personNo)?.read ?? 0
    const { text, newest, more } = await reader.askFor(owner, 'page', {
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

  /** A page of the thread that contains the entry `seq`. It reflects at least the channel's entries up to `head`. */
  async thread(
    personNo: number,
    channelId: string,
    range: Omit<PageRange, 'unreadUrgent'> & { seq: number },
  ): Promise<ThreadAnswer & { head: number }> {
    const { reader, directory } = this.options
    const channel = this.joined(channelId, personNo)
    const { no: channelNo, head } = channel
    const question = { channelNo, channelId, from: firstReadable(channel, personNo), ...range }
    const answer = await reader.askFor(directory.peopleByNo.get(personNo)?.id ?? '', 'thread', question)
    // Membership may have ended while the page was read.
    this.joined(channelId, personNo)
    if (answer.rootText === null && answer.summary === null) throw noSuchMessage(range.seq)
    return { ...answer, head }
  }

  /**
   * A page of the entries after the given sequences, channel by channel; those that the person is not in are left out. It is
   * background work, because thousands of clients catch up at once after an outage.
   */
  async *missed(personNo: number, since: Readonly<Record<string, number>>): AsyncGenerator<EntriesPage> {
    const { directory, slices } = this.options
    for (const [channelId, after] of Object.entries(since)) {
      const channel = directory.channels.get(channelId)
      if (!channel || !mayRead(channel, personNo) || channel.head <= after) continue
      await slices.turn(background)
      try {
        yield await this.page(personNo, channelId, { after, limit: limits.pageEntries }, background)
      } catch (error) {
        // A person who left one channel while it was being read still gets the others.
        if (!(error instanceof HoldfastError) || error.code !== 'not-member') throw error
      }
    }
  }

  /** Messages of the same connection that carry no files do not wait for this one. */
  private async proposeWithFiles(
    files: readonly string[],
    isTimeCritical: boolean,
    propose: (done: Settled) => void,
    settled: Settled,
  ): Promise<void> {
    const store = () =>
      new Promise<[Stored, number]>((resolve, reject) =>
        propose((error, stored, at) => (error === null ? resolve([stored, at]) : reject(error))),
      )
    await storeWithFiles({ isTimeCritical, replicated: this.options.spread(files), store }).then(
      (result) => settled(null, ...result),
      (error: unknown) => {
        if (!(error instanceof HoldfastError)) throw error
        settled(error, { seq: 0 }, 0)
      },
    )
  }

  /** Where and when the operation with this id was stored in the channel; null when it was not. */
  sentBefore(
    channelId: string,
    personNo: number,
    id: string,
    name: OperationName = 'send',
  ): { seq: number; at: number } | null {
    const row = this.sent.get(personNo, id, kindNumber(operations[name].kind)) as
      | { key: number; at: number }
      | undefined
    const channelNo = this.options.directory.channels.get(channelId)?.no
    return row !== undefined && channelNoOf(row.key) === channelNo
      ? { seq: seqOf(row.key), at: row.at }
      : null
  }

  /** Of a message that is still queued at this site, only the sender is known. */
  private targetOf({ name, channelNo, target, queued }: Operation): Target | undefined {
    if (name !== 'send' && name !== 'edit') return undefined
    if (queued === undefined)
      return target === null ? undefined : this.target.get(messageKey(channelNo, target))
    const sender = this.options.directory.people.get(queued.from)?.no ?? 0
    const row = this.sent.get(sender, queued.id, kindNumber('text')) as { key: number } | undefined
    return row === undefined ? { sender, data: null } : this.target.get(row.key)
  }

  private propose(by: Participant, operation: Operation, settled: Settled): void {
    const refusal = this.options.refusal()
    if (refusal && !usesDiskReserve(this.options.directory, by, operation)) throw refusal
    const { budgets, audience, log, directory, roster } = this.options
    const command = operationText(
      withValidThreadOnly(
        withMessageData(
          directory,
          roster?.complete(operation) ?? operation,
          this.targetOf(operation),
          roster,
        ),
      ),
    )
    budgets.spend('storedBytes', by.personId, command.length)
    const recipients = ruleOf(operation.name).isPrivate ? 1 : audience(operation.channelNo)
    budgets.spend('frames', by.personId, (command.length * recipients) / bytesPerFrame)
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
    const { directory, views, receipts } = this.options
    // Nobody counts what a program has not read, and an alarm system posts a thousand a second.
    if ((directory.peopleByNo.get(personNo)?.can ?? null) !== null) return
    const known = ownRead.get(channelNo) ?? 0
    // Another device may have read further, so the database is asked.
    const read = known >= seq - 1 ? known : Math.max(known, views.mark(channelNo, personNo)?.read ?? 0)
    if (read < seq - 1) return
    ownRead.set(channelNo, Math.max(read, seq))
    receipts.mark(channelNo, personNo, seq, seq)
  }
}

/** On a full disk, its alert must still ring, and open alarms must still be acknowledged or escalate. */
const usesDiskReserve = ({ settings }: Directory, { personId }: Participant, { name }: Operation): boolean =>
  isAlarmResponse(name) ||
  personId === settings.get('alarms.sender') ||
  personId === (settings.get('alerts.site') ?? settings.get('alerts.config')).senderId
