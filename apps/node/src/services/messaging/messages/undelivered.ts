/** Lists, resends and discards undelivered messages: a user's own, and those of programs for staff. */

import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { isSameKey } from '@holdfast/api/contract/key-case'
import { limits } from '@holdfast/api/contract/limits'
import type {
  MessageSettle,
  ProgramUndeliveredView,
  SettleResult,
  UndeliveredView,
} from '@holdfast/api/contract/messages'
import { priorities } from '@holdfast/api/contract/names'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import { allowed } from '@holdfast/api/contract/policy'
import { prepared, type Row as TableRow } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { isReadable, usesSql } from '../../../state/apply/files.ts'
import { timeAtSql } from '../../../state/apply/messages.ts'
import { wasUndeliveredSql } from '../../../state/apply/undelivered.ts'
import { callerActor } from '../../../state/commands.ts'
import { firstReadable, isMember, may, mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import { demandDevice, lacksProof } from '../../identity/auth/device-policy.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import { addresseesOf, openDirect } from '../channels/direct-channels.ts'

interface UndeliveredOptions {
  directory: Directory
  views: ChannelViews
  proposer: Proposer
  db: Database.Database
  /** An edge node lists messages during an outage, but cannot know which files the core has. */
  isEdge: boolean
  /** Performs an operation with the permissions and quotas of `caller.personId`. */
  perform: (frame: OperationFrame, caller: Caller) => Promise<unknown>
}

/** The newest entries of a channel that are searched for a later report. */
const searchedEntries = 10_000

type Row = TableRow<'set_aside'> & { id: string }

type TextFrame = Extract<OperationFrame, { body: string }>

/** A password reset closes a user's history up to the newest password, which may have been set more than once. */
const closedAt = ({ pastClosedAt, updatedAt }: PersonRecord): number =>
  pastClosedAt === null ? -1 : updatedAt

export class Undelivered {
  readonly #o: UndeliveredOptions

  constructor(options: UndeliveredOptions) {
    this.#o = options
  }

  own(caller: Caller): UndeliveredView[] {
    const { directory, views } = this.#o
    demandDevice(directory, caller)
    const addressee = addresseesOf(directory, caller.personId)
    return this.#ownRows(caller).map((row) => {
      const channel = directory.channels.get(row.channelId)
      // The sender wrote into the channel, and may therefore see its title after leaving it.
      return this.#view(
        row,
        channel ? views.title(channel, caller.personId) : addressee(row.channelId)?.displayName,
      )
    })
  }

  ofPrograms(program: string | undefined, caller: Caller): ProgramUndeliveredView[] {
    const rows =
      program === undefined
        ? this.#rows('personId IN (SELECT id FROM person WHERE can IS NOT NULL)')
        : this.#rows('personId = ?', this.#program(program).id)
    return rows.map((row) => ({
      ...this.#view(row, this.#o.directory.channels.get(row.channelId)?.name),
      program: this.#person(row.personId).name,
      // A reason can name attached files.
      ...(!this.#mayRead(row, caller) && {
        body: '',
        reason: 'Only members of the channel can see the text and the reason.',
      }),
    }))
  }

  async settleOwn({ ids, post }: MessageSettle, caller: Caller): Promise<SettleResult> {
    const { directory, proposer } = this.#o
    const addressee = addresseesOf(directory, caller.personId)
    const { settled, refused } = await settleEach(this.#ownRows(caller), ids, async (row) => {
      if (!post) return
      const peer = directory.channels.has(row.channelId) ? undefined : addressee(row.channelId)
      const channelId = peer ? await openDirect(this.#o, callerActor(caller), peer.id) : row.channelId
      await this.#resend({ ...row, channelId }, caller)
    })
    if (settled.length > 0) await proposer.propose('message.settle', callerActor(caller), { ids: settled })
    return { refused }
  }

  async settleForProgram(
    reference: string,
    { ids, post }: MessageSettle,
    caller: Caller,
  ): Promise<SettleResult> {
    const { directory, proposer } = this.#o
    const { id: program, name } = this.#program(reference)
    const { settled, refused } = await settleEach(this.#rows('personId = ?', program), ids, async (row) => {
      const channel = directory.channels.get(row.channelId)
      const mayPost =
        channel && this.#mayRead(row, caller) && may('send', channel, this.#person(caller.personId))
      // A role that issues the program's tokens can already post in its name.
      if (!mayPost && !allowed('tokens.rotate', caller.role))
        throw new HoldfastError(
          'forbidden',
          'You cannot post in this channel. Ask an owner or a security officer.',
        )
      if (!post) return
      if (!isMember(channel, this.#person(program).no))
        throw new HoldfastError('not-member', `The program ${name} is not a member of this channel.`)
      await this.#resend(row, { ...caller, personId: program })
    })
    if (settled.length > 0)
      await proposer.propose('message.settleForProgram', callerActor(caller), { program, ids: settled, post })
    return { refused }
  }

  /** The operation keeps its client ID, so it is stored once, however often it is resent. */
  async #resend(row: Row, sender: Caller): Promise<void> {
    const { frame } = this.#frameOf(row)
    if (frame.t === 'send' && frame.allClear && this.#hasNewerAlarm(row, frame.alarmKey))
      throw new HoldfastError('conflict', 'This all-clear would close a newer alarm. Discard it.')
    if (frame.t === 'send' && frame.ack && frame.alarmKey && this.#hasNewerReport(row, frame.alarmKey))
      throw new HoldfastError(
        'conflict',
        'The sender has since updated or cleared this alarm. Check the channel, then discard it.',
      )
    try {
      await this.#o.perform(frame, sender)
    } catch (error) {
      const isGone = error instanceof HoldfastError && ['not-found', 'conflict'].includes(error.code)
      if (frame.t !== 'edit' || !isGone) throw error
      // The edit's target is missing or deleted, so its text becomes a new message.
      await this.#o.perform({ ...frame, t: 'send', queued: undefined }, sender)
    }
  }

  /** Whether the sender reported the condition again in an alarm that is still open. */
  #hasNewerAlarm(row: Row, alarmKey = ''): boolean {
    const { db, directory } = this.#o
    const alarm = AlarmRows.of(db)
      .openOf(directory.channels.get(row.channelId)?.no ?? 0, this.#person(row.personId).no)
      .find((open) => isSameKey(open.alarmKey, alarmKey))
    return alarm !== undefined && this.#hasNewerReport(row, alarmKey, alarm.seq)
  }

  /** Whether the sender wrote a later alarm or all-clear with this key. A resent message is no new report. */
  #hasNewerReport({ personId, channelId, at }: Row, alarmKey: string, fromSeq?: number): boolean {
    const { db, directory } = this.#o
    const { no: channelNo = 0, head = 0 } = directory.channels.get(channelId) ?? {}
    const fromKey = messageKey(channelNo, fromSeq ?? Math.max(0, head - searchedEntries))
    const senderNo = this.#person(personId).no
    const wasUndelivered = db.prepare(wasUndeliveredSql)
    return db
      .prepare(
        `SELECT clientId FROM message WHERE key >= ? AND key < ? AND +sender = ? AND kind = 0
           AND coalesce(writtenAt, at) > ? AND data ->> 'alarmKey' = ?`,
      )
      .pluck()
      .all(fromKey, messageKey(channelNo + 1, 0), senderNo, at, alarmKey)
      .some((id) => wasUndelivered.get({ from: personId, id }) === undefined)
  }

  /** Omits the files that the sender can no longer attach, because they would block the text. */
  #frameOf(row: Row): { frame: TextFrame; lacksFiles: boolean } {
    const { db, directory } = this.#o
    const { id, channelId: channel, body, priority, format, operation } = row
    const fields =
      operation === null
        ? { t: 'send', priority: priorities[priority], format: format ?? undefined }
        : JSON.parse(operation)
    const frame: TextFrame = { ...fields, channel, id, body }
    if (frame.t !== 'send' || frame.files === undefined) return { frame, lacksFiles: false }
    const files = frame.files.filter((fileId) => {
      const personNo = db
        .prepare<[string], number>('SELECT personNo FROM file WHERE id = ?')
        .pluck()
        .get(fileId)
      const uses = db.prepare<[string], number>(usesSql).pluck().all(fileId)
      return personNo !== undefined && isReadable(directory, this.#person(row.personId), { personNo, uses })
    })
    return {
      frame: { ...frame, files: files.length > 0 ? files : undefined },
      lacksFiles: files.length < frame.files.length,
    }
  }

  #view(row: Row, channelTitle: string | null = null): UndeliveredView {
    const { id, body, at, node } = row
    const { t, ack, allClear } = JSON.parse(row.operation ?? '{}')
    const kind = t === 'edit' ? 'edit' : allClear ? 'all-clear' : ack ? 'alarm' : 'message'
    const reason =
      !this.#o.isEdge && this.#frameOf(row).lacksFiles
        ? `${row.reason ?? ''} An attachment is no longer available; send its files again.`.trim()
        : row.reason
    return { id, channelTitle, body, at, node, reason, kind, priority: priorities[row.priority] ?? 'normal' }
  }

  #mayRead({ channelId, at }: Row, caller: Caller): boolean {
    const { directory } = this.#o
    const person = this.#person(caller.personId)
    const channel = directory.channels.get(channelId)
    if (channel === undefined || !mayRead(channel, person.no) || lacksProof(directory, caller)) return false
    return at > closedAt(person) && this.#isInHistory(channel, person, at)
  }

  /** An undelivered message has no sequence, so its time places it: after the reader's first entry, or after the reader joined. */
  #isInHistory(channel: ChannelRecord, { id, no }: PersonRecord, at: number): boolean {
    const { db, views, isEdge } = this.#o
    if (channel.kind === 'open') return true
    const firstKey = messageKey(channel.no, firstReadable(channel, no))
    const first = prepared(db, timeAtSql).get(firstKey) as { at: number } | undefined
    if (first !== undefined && first.at < at) return true
    // An edge node does not know when somebody joined.
    return !isEdge && (views.joinTimes.of(channel.id, [id]).get(id) ?? Infinity) <= at
  }

  #ownRows({ personId }: Caller): Row[] {
    return this.#rows('personId = +? AND at > +?', personId, closedAt(this.#person(personId)))
  }

  #rows(where: string, ...args: unknown[]): Row[] {
    const sql = `SELECT *, clientId AS id FROM set_aside WHERE ${where} ORDER BY at, rowid LIMIT +?`
    return prepared(this.#o.db, sql).all(...args, limits.listRows) as Row[]
  }

  #person(id: string): PersonRecord {
    const person = this.#o.directory.people.get(id)
    if (person === undefined) throw new HoldfastError('not-found', 'There is no such person.')
    return person
  }

  #program(reference: string): PersonRecord {
    const program = this.#o.directory.findPerson(reference)
    if (!program?.can) throw new HoldfastError('not-found', `There is no program ${reference} with tokens.`)
    return program
  }
}

async function settleEach(rows: Row[], ids: string[], settle: (row: Row) => Promise<void>) {
  const settled: string[] = []
  const refused: SettleResult['refused'] = []
  let rateLimit: HoldfastError | undefined
  for (const row of rows.filter(({ id }) => ids.includes(id)))
    try {
      // A short message must not overtake a long one that has to wait.
      if (rateLimit) throw rateLimit
      await settle(row)
      settled.push(row.id)
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      if (error.code === 'rate-limited') rateLimit = error
      refused.push({ id: row.id, reason: error.message })
    }
  return { settled, refused }
}
