/**
 * Withdrawal of a queued message by its author:
 * 1. The deletion is queued like any other operation.
 * 2. The message and the operations on it leave the outbox. Until the core has answered the deletion, they cannot be queued again.
 * 3. The core stores a tombstone under the message's ID, so a later resend is a duplicate. If the message had already reached the core,
 *    the deletion is an ordinary one. The edge node therefore need not know whether it had.
 *
 * The queued escalations of any deleted alarm leave the outbox too. The core may refuse both the message and its deletion, and
 * could then not tell these escalations from those of a real alarm.
 */
import type { MessageData } from '@holdfast/api/contract/message-data'
import { type QueuedTarget, ruleOf } from '@holdfast/api/contract/operations'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import type Database from 'better-sqlite3'
import { AlarmRows } from '../../state/alarms/alarm-rows.ts'
import { messageKey } from '../../state/keys.ts'
import { type Operation, parseOperation } from '../../state/operations/codec.ts'
import type { Replica } from '../replica/replica.ts'
import { targetKey } from './targets.ts'

interface QueuedOperation extends Operation {
  n: number
}

const escalatesOf = ({ data }: Operation) => (data as MessageData | undefined)?.escalates

export class Withdrawals {
  readonly #db: Database.Database
  readonly #replica: Pick<Replica, 'all' | 'placeOf'>
  readonly #queued: Database.Statement
  readonly #withdrawn: Database.Statement

  /** @param db the outbox's database */
  constructor(db: Database.Database, replica: Pick<Replica, 'all' | 'placeOf'>) {
    this.#db = db
    this.#replica = replica
    db.exec('DELETE FROM withdrawn WHERE deletion NOT IN (SELECT n FROM waiting)')
    const byKey = 'WHERE personNo = @personNo AND clientId = @clientId'
    this.#queued = db.prepare(`SELECT n FROM waiting ${byKey}`).pluck()
    this.#withdrawn = db.prepare(
      `SELECT 1 FROM withdrawn ${byKey} AND EXISTS (SELECT 1 FROM waiting WHERE n = deletion)`,
    )
  }

  /** Why an operation cannot be queued; null: it can. */
  refusal(operation: Operation): { refused: string } | null {
    if (this.#queued.get(operation) !== undefined) return null
    if (this.#withdrawn.get(operation) !== undefined) return { refused: withdrawnText }
    const original = escalatesOf(operation)
    if (original && this.#withdrawn.get(targetKey(this.#replica, { queued: original })) !== undefined)
      return { refused: withdrawnText }
    if (operation.queued === undefined || ruleOf(operation.name).target === null) return null
    const target = targetKey(this.#replica, operation)
    if (this.#withdrawn.get(target) !== undefined) return { refused: withdrawnText }
    const exists = this.#queued.get(target) !== undefined || this.#replica.placeOf(target) !== null
    return exists ? null : { refused: `There is no queued message ${target.clientId}.` }
  }

  /** @returns the numbers of the outbox entries that a queued deletion cancels */
  withdraw(deletion: Operation): number[] {
    const n = this.#queued.get(deletion)
    const message = deletion.queued ?? this.#storedTarget(deletion)
    if (n === undefined || message === undefined) return []
    const target = targetKey(this.#replica, { queued: message })
    if (!deletion.queued || target.personNo !== deletion.personNo || this.#replica.placeOf(target) !== null)
      return this.#hasLaterReport(message, deletion.channelNo)
        ? []
        : this.#escalationsOf(message.from, [message.id], ['id']).map((each) => each.n)
    const own = this.#withDependents(message).filter((each) => each.n !== n)
    const ids = [message.id, ...own.flatMap(({ name, clientId }) => (name === 'edit' ? clientId : []))]
    const copies = this.#escalationsOf(message.from, ids, ['id', 'revision']).flatMap((copy) =>
      this.#withDependents({ from: this.#personId(copy.personNo), id: copy.clientId }),
    )
    this.#db
      .prepare('INSERT OR REPLACE INTO withdrawn (personNo, clientId, deletion) VALUES (?, ?, ?)')
      .run(target.personNo, target.clientId, n)
    return [...own, ...copies].map((each) => each.n)
  }

  /** Whether the alarm that a message opened may continue without it, and so still needs its escalations. */
  #hasLaterReport(message: QueuedTarget, channelNo: number): boolean {
    const rows = new AlarmRows(this.#replica)
    const stored = rows.ofRef(message)
    if (stored && rows.remainingReports(stored, 1, stored.seq + 1).length > 0) return true
    const { personNo } = targetKey(this.#replica, { queued: message })
    const reports = this.#mentioning('ack').filter(
      (each) => each.personNo === personNo && each.channelNo === channelNo,
    )
    const first = stored
      ? rows.message(channelNo, stored.seq)
      : reports.find(({ clientId }) => clientId === message.id)
    const faultOf = ({ data, body }: NonNullable<typeof first>) => data?.alarmKey ?? body
    return (
      first !== undefined &&
      reports.some((each) => each.clientId !== message.id && faultOf(each) === faultOf(first))
    )
  }

  /** A queued message, and the operations that act on it. */
  #withDependents(message: QueuedTarget): QueuedOperation[] {
    const { personNo } = targetKey(this.#replica, { queued: message })
    return this.#mentioning(message.id).filter((other) =>
      ruleOf(other.name).target === null
        ? other.personNo === personNo && other.clientId === message.id
        : other.queued?.from === message.from && other.queued.id === message.id,
    )
  }

  /** @param fields `id`: the message that opened the alarm; `revision`: the message or edit whose text the escalation has */
  #escalationsOf(from: string, ids: string[], fields: ('id' | 'revision')[]): QueuedOperation[] {
    return ids.flatMap((id) =>
      this.#mentioning(id).filter((other) => {
        const original = escalatesOf(other)
        return original?.from === from && fields.some((field) => original[field] === id)
      }),
    )
  }

  #mentioning(clientId: string): QueuedOperation[] {
    return this.#db
      .prepare<[string], { n: number; command: string }>(
        'SELECT n, command FROM waiting WHERE instr(command, ?) ORDER BY n',
      )
      .all(JSON.stringify(clientId))
      .map(({ n, command }) => ({ ...parseOperation(command), n }))
  }

  #storedTarget({ channelNo, target }: Operation): QueuedTarget | undefined {
    const sql =
      'SELECT p.id AS "from", clientId AS id FROM message JOIN person p ON p.no = sender WHERE key = ?'
    return this.#replica.all<QueuedTarget>(sql, messageKey(channelNo, target ?? 0))[0]
  }

  #personId(personNo: number): string {
    return this.#replica.all<{ id: string }>('SELECT id FROM person WHERE no = ?', personNo)[0]?.id ?? ''
  }
}
