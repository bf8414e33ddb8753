/**
 * Withdrawal of a queued message by its author:
 * 1. The deletion is queued like any other operation.
 * 2. The message and the operations on it leave the outbox. Until the core has answered the deletion, they cannot be queued again.
 * 3. The core stores a tombstone under the message's ID, so a later resend is a duplicate. If the message had already reached the core,
 *    the deletion is an ordinary one. The edge node therefore need not know whether it had.
 */
import { ruleOf } from '@holdfast/api/contract/operations'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import type Database from 'better-sqlite3'
import { type Operation, parseOperation } from '../../state/operations/codec.ts'
import type { Replica } from '../replica/replica.ts'
import { targetKey } from './targets.ts'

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
    if (operation.queued === undefined || ruleOf(operation.name).target === null) return null
    const target = targetKey(this.#replica, operation)
    if (this.#withdrawn.get(target) !== undefined) return { refused: withdrawnText }
    const exists = this.#queued.get(target) !== undefined || this.#replica.placeOf(target) !== null
    return exists ? null : { refused: `There is no queued message ${target.clientId}.` }
  }

  /** @returns the numbers of the outbox entries that a queued deletion cancels */
  withdraw(deletion: Operation): number[] {
    const { personNo, channelNo, queued } = deletion
    const target = targetKey(this.#replica, deletion)
    const n = this.#queued.get(deletion)
    if (n === undefined || target.personNo !== personNo || this.#replica.placeOf(target) !== null) return []
    const candidates = this.#db
      .prepare('SELECT n, command FROM waiting WHERE channelNo = ? AND n <> ? AND instr(command, ?)')
      .all(channelNo, n, JSON.stringify(target.clientId)) as { n: number; command: string }[]
    const cancelled = candidates.filter(({ command }) => {
      const other = parseOperation(command)
      return ruleOf(other.name).target === null
        ? other.personNo === personNo && other.clientId === target.clientId
        : other.queued?.from === queued?.from && other.queued?.id === target.clientId
    })
    this.#db
      .prepare('INSERT OR REPLACE INTO withdrawn (personNo, clientId, deletion) VALUES (?, ?, ?)')
      .run(personNo, target.clientId, n)
    return cancelled.map((row) => row.n)
  }
}
