/** Records an audit event that a rollback, recovery or restore has removed, and applies its withdrawals of access again. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Applying, Handler, Handlers } from '../applying.ts'
import type { AuditEventFields } from '../audit/chain.ts'
import {
  concerns,
  decisionsAbout,
  isByRecovery,
  type Origin,
  reapplyWithdrawal,
  recoveryActor,
  type Withdrawal,
} from './withdrawals.ts'

export const reappliedAction = 'state.change-reapplied'
export const lostAction = 'state.change-lost'

export interface LostChange extends Origin {
  /** The start of the event's chain hash. Several nodes may report the same event. */
  id: string
  action: string
  /** The name of its actor. */
  by: string
  detail: Record<string, unknown>
  /** Without those that a later lost event has reversed. */
  withdrawals: Withdrawal[]
  /** It is not worth an event unless a withdrawal has an effect, like a sign-out. */
  isRoutine?: boolean
}

/** The detail of both audit events. */
export interface LostChangeDetail {
  event: string
  action: string
  at: number
  by: string
  /** The name of the node that knew of it. */
  node: string
  detail: Record<string, unknown>
  /** Why a withdrawal could not be applied again. */
  refusal?: string
  /** A later decision of staff was kept. */
  overruled?: true
}

/** A member may install a snapshot that is behind its own state, and then receives the same events through the log. */
const isKnown = (applying: Applying, { id, action, target, at }: LostChange): boolean =>
  applying.get(
    `SELECT 1 FROM audit_event WHERE at = ? AND +target = ? AND +action = ?
     UNION ALL SELECT 1 FROM audit_event
     WHERE target = ? AND +action IN (?, ?) AND json_extract(event, '$.detail.event') = ?`,
    ...[at, target, action, target, reappliedAction, lostAction, id],
  ) !== undefined

/** Whether the question has been decided again since. Those who got their access back cannot decide it for themselves. */
function isOverruled(applying: Applying, withdrawal: Withdrawal, { target, at }: Origin): boolean {
  const { actions, about } = decisionsAbout(withdrawal)
  const subject = withdrawal.kind === 'password' ? '' : about || target
  return applying
    .all<{ event: string }>(
      'SELECT event FROM audit_event WHERE target = ? AND at > ? AND action IN (SELECT value FROM json_each(?))',
      ...[target, at, JSON.stringify(actions)],
    )
    .map(({ event }) => JSON.parse(event) as AuditEventFields)
    .filter((event) => !isByRecovery(event))
    .some((event) => concerns(event, about) && (event.actor !== subject || event.action === 'channel.joined'))
}

/** A refusal undoes only this withdrawal. @returns whether the state has changed, or the refusal */
function attempt(applying: Applying, withdrawal: Withdrawal, origin: Origin): boolean | HoldfastError {
  const resetMemory = applying.savepoint()
  applying.db.exec('SAVEPOINT withdrawal')
  try {
    const isChanged = reapplyWithdrawal(applying, withdrawal, origin)
    applying.db.exec('RELEASE withdrawal')
    return isChanged
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error
    applying.db.exec('ROLLBACK TO withdrawal; RELEASE withdrawal')
    resetMemory()
    return error.code === 'not-found' ? false : error
  }
}

const lostChange: Handler<{ node: string; change: LostChange }> = (applying, { node, change }) => {
  if (isKnown(applying, change)) return
  const due = change.withdrawals.filter((each) => !isOverruled(applying, each, change))
  const results = due.map((each) => attempt(applying, each, change))
  // A release may reword a refusal, but all members must store the same event.
  const refusal = results.find((each) => each instanceof HoldfastError)?.code
  const isOverruledHere = due.length < change.withdrawals.length
  const isChanged = results.includes(true)
  if (change.isRoutine && !isChanged) return
  const { id, action, target, at, by } = change
  const detail: LostChangeDetail = {
    ...{ event: id, action, at, by, node, detail: change.detail },
    ...(refusal && { refusal }),
    ...(isOverruledHere && { overruled: true }),
  }
  const isReapplied = isChanged && refusal === undefined && !isOverruledHere
  applying.audit(recoveryActor, {
    action: isReapplied ? reappliedAction : lostAction,
    target,
    detail: { ...detail },
  })
}

export const lostChangeHandlers = {
  'state.lostChange': { apply: lostChange, by: 'node' },
} satisfies Handlers
