import { operations } from '@holdfast/api/contract/operations'
import type Database from 'better-sqlite3'
import { messageKey } from '../../state/keys.ts'
import type { Operation } from '../../state/operations/codec.ts'
import { isUrgentSql } from '../../state/operations/urgent-sql.ts'
import type { Replica } from '../replica/replica.ts'

/** Finds the message that an operation refers to, in the outbox or in the replica. */
export class Targets {
  readonly #replica: Pick<Replica, 'all' | 'placeOf'>
  readonly #queued: Database.Statement<[object], { n: number; isUrgent: number }>

  /** @param db the outbox's database */
  constructor(db: Database.Database, replica: Pick<Replica, 'all' | 'placeOf'>) {
    this.#replica = replica
    this.#queued = db.prepare(
      'SELECT n, isUrgent FROM waiting WHERE personNo = @personNo AND clientId = @clientId',
    )
  }

  /** The target's number in the outbox; undefined if it is not queued. */
  queuedNo(operation: Operation): number | undefined {
    return operation.queued && this.#queued.get(targetKey(this.#replica, operation))?.n
  }

  /** Whether it edits or deletes an alarm or urgent message. A correction is as urgent as its message. */
  revisesUrgent(operation: Operation): boolean {
    if (!operations[operation.name].revises) return false
    const key = operation.queued && targetKey(this.#replica, operation)
    if (key && this.#queued.get(key)?.isUrgent) return true
    const seq = key ? this.#replica.placeOf(key)?.seq : operation.target
    const sql = `SELECT 1 FROM message WHERE key = ? AND ${isUrgentSql}`
    return this.#replica.all(sql, messageKey(operation.channelNo, seq ?? 0)).length > 0
  }
}

/** The sender and client ID of a queued target. */
export function targetKey(replica: Pick<Replica, 'all'>, { queued }: Pick<Operation, 'queued'>) {
  const [sender] = replica.all<{ no: number }>('SELECT no FROM person WHERE id = ?', queued?.from)
  return { personNo: sender?.no ?? 0, clientId: queued?.id ?? '' }
}
