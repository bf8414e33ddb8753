/** Decides who may read a logged input. It is a copy of a message, so it is readable only while that message would be. */
import { entryKinds } from '@holdfast/api/contract/protocol'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../platform/clock.ts'
import { firstReadable, mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { messageKey, seqOf } from '../../../state/keys.ts'
import { postingChannels } from '../../../state/program-channels.ts'
import type { LoggedInput } from './input-log.ts'

const scanLimits = {
  /** A channel's latest entries that are searched for deletions and edits. An earlier input counts as affected by one. */
  changes: 50_000,
  /** The entries after an input that are searched for its message. */
  message: 500,
} as const
const dayMs = 86_400_000
const changeKinds = [entryKinds.indexOf('edit'), entryKinds.indexOf('delete')].join()

export interface InputAccessOptions {
  directory: Directory
  db: Database.Database
  clock: Pick<Clock, 'now'>
}

/** For 1 request, because it caches the state of the channels. */
export class InputAccess {
  readonly #o: InputAccessOptions
  readonly #program: PersonRecord
  readonly #personNo: number
  /** By channel number. */
  readonly #latestChanges = new Map<number, number>()

  constructor(options: InputAccessOptions, program: PersonRecord, personNo: number) {
    this.#o = options
    this.#program = program
    this.#personNo = personNo
  }

  mayRead(input: LoggedInput): boolean {
    const { directory, clock } = this.#o
    const targets: { id: string; head?: number }[] =
      input.channels.length > 0 ? input.channels : this.#channelsOfSource()
    return targets.every(({ id, head }) => {
      const channel = directory.channels.get(id)
      if (channel === undefined || !mayRead(channel, this.#personNo)) return false
      // In a quiet channel, no message expires after an ignored input.
      if (channel.retentionDays && clock.now() - input.at > channel.retentionDays * dayMs) return false
      const first = firstReadable(channel, this.#personNo)
      // Without a recorded position, the input may be older than any part of the history that is closed to the reader.
      return head === undefined ? first <= channel.floor : this.#isInHistory(input, channel, head, first)
    })
  }

  #channelsOfSource(): { id: string }[] {
    const { directory } = this.#o
    const { routes } = directory.sources.get(this.#program.id)
    return [...postingChannels(directory, this.#program), ...routes].map(({ id }) => ({ id }))
  }

  /**
   * An input does not know its message, which may be stored later, or earlier if the input is a repeat. Where that message may be
   * deleted, corrected or closed to the reader, a readable message must therefore still have the input's text.
   */
  #isInHistory(
    { outcome, report }: LoggedInput,
    channel: ChannelRecord,
    head: number,
    first: number,
  ): boolean {
    if (head + 1 < first) return false
    if (outcome.outcome === 'ignore') return true
    if ((head >= first || head === 0) && head >= this.#latestChangeIn(channel)) return true
    const sql = `SELECT 1 FROM message WHERE key BETWEEN ? AND ? AND +sender = ? AND kind = 0 AND instr(body, ?) > 0 LIMIT 1`
    const range = [Math.max(head, first), head + scanLimits.message].map((seq) => messageKey(channel.no, seq))
    return prepared(this.#o.db, sql).get(...range, this.#program.no, report.text) !== undefined
  }

  /** The sequence of the latest deletion or edit of one of the source's messages. */
  #latestChangeIn({ no, head }: ChannelRecord): number {
    const known = this.#latestChanges.get(no)
    if (known !== undefined) return known
    const after = Math.max(0, head - scanLimits.changes)
    const sql = `SELECT c.key FROM message c CROSS JOIN message m ON m.key = ? + c.target
      WHERE c.key > ? AND c.key < ? AND c.kind IN (${changeKinds}) AND m.sender = ? ORDER BY c.key DESC LIMIT 1`
    const keys = [messageKey(no, 0), messageKey(no, after), messageKey(no + 1, 0)]
    const row = prepared(this.#o.db, sql).get(...keys, this.#program.no) as { key: number } | undefined
    const latest = row === undefined ? after : seqOf(row.key)
    this.#latestChanges.set(no, latest)
    return latest
  }
}
