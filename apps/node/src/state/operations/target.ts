/** The rules for the message that an operation acts on. A node checks them before it proposes or queues, and the state machine again. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { operations } from '@holdfast/api/contract/operations'
import { isAccessNotice } from '@holdfast/api/contract/permissions/messages'
import type { Row } from '@holdfast/db'
import { isAlarmOperation, isAlarmResponse } from '../alarms/alarm-access.ts'
import type { AlarmRows } from '../alarms/alarm-rows.ts'
import { admit, admitChange, admitRewrite, type Participant } from '../conversation.ts'
import type { Operation } from './codec.ts'

export const targetSql = `SELECT key, sender, clientId, kind, revision, body, files, data,
  CASE WHEN instr(data, '"escalates":') THEN (SELECT closeReason IS NOT NULL FROM alarm
    WHERE channelNo = message.key / 4294967296 AND seq = message.key % 4294967296) END AS isClosedEscalation
  FROM message WHERE key = ?`

export type TargetRow = Row<
  'message',
  'key' | 'sender' | 'clientId' | 'kind' | 'revision' | 'body' | 'files' | 'data'
> & { isClosedEscalation?: number | null }

export const noSuchMessage = (seq: number): HoldfastError =>
  new HoldfastError('not-found', msg`There is no message ${seq} in this channel.`)

/**
 * The row of a message that still has its text. An empty body is the tombstone: no text can be empty.
 * @throws HoldfastError
 */
export function liveMessage(row: TargetRow | undefined, seq: number): TargetRow {
  if (row === undefined || row.kind !== 0) throw noSuchMessage(seq)
  if (row.body === '') throw new HoldfastError('conflict', msg`Message ${seq} was deleted.`)
  return row
}

export const isProtectedNotice = ({ clientId, body }: Pick<TargetRow, 'clientId' | 'body'>): boolean =>
  isAccessNotice({ id: clientId, body })

/** @throws HoldfastError unless the operation may act on the message */
export function admitAuthor(
  { name }: Operation,
  message: Parameters<typeof admitChange>[1],
  by: Participant,
): void {
  const { target } = operations[name]
  if (target === 'own' || target === 'managed') admitChange(target === 'own' ? 'edit' : 'delete', message, by)
}

/** An alarm keeps the sequence of its first message. If that is deleted or has expired, its newest report decides the access. */
export function withRemainingTarget(operation: Operation, alarms: AlarmRows): Operation {
  const { name, channelNo, target } = operation
  if (target === null || !isAlarmOperation(name)) return operation
  const alarm = alarms.message(channelNo, target)?.body ? undefined : alarms.ofMessage(channelNo, target)
  return alarm ? { ...operation, target: alarms.remainingReports(alarm, 1)[0] ?? target } : operation
}

/** @throws HoldfastError unless the operation may act on this row */
export function admitTarget(operation: Operation, found: TargetRow | undefined, by: Participant): TargetRow {
  const seq = operation.target ?? 0
  const isClosedEscalation = found?.isClosedEscalation === 1
  // An owner outside the channel must not learn which other messages exist.
  if (operation.name === 'delete' && !isClosedEscalation) admit('change', by.channel, by.person)
  const row = liveMessage(found, seq)
  admitAuthor(
    operation,
    { sender: row.sender, isAccessNotice: isProtectedNotice(row), isClosedEscalation },
    by,
  )
  // The next shift answers alarms that precede its history; `admitAlarmOperation` checks the recipients.
  const isAnswer = isAlarmResponse(operation.name) && by.channel.kind !== 'direct'
  const isOwnersDeletion = isClosedEscalation && operation.name === 'delete' && by.person.role === 'owner'
  if (!isAnswer && !isOwnersDeletion) admitRewrite(seq, by)
  return row
}
