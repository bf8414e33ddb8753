/** Applies an operation: the checks that all kinds share, then the handler of its kind. */

import { msg } from '@holdfast/api/contract/node-text'
import { kindNumber, type OperationName, operations, ruleOf } from '@holdfast/api/contract/operations'
import { admitAlarmDeletion, admitParticipant, isAlarmOperation } from '../alarms/alarm-access.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import { type Applying, refuse } from '../applying.ts'
import type { Participant } from '../conversation.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import type { Operation } from '../operations/codec.ts'
import { admitTarget, type TargetRow, targetSql, withRemainingTarget } from '../operations/target.ts'
import { applyAlarmOperation } from './alarms.ts'
import { applyAnnotation } from './annotations.ts'
import { applyRelease, applySilence, applyTake } from './duty-operations.ts'
import { type Stored, storedBefore } from './entries.ts'
import { withForward, withKeptQuote } from './forwards.ts'
import { applyMessage, applyPin, applyWithdrawal, type OnMessage } from './messages.ts'
import { applyPreference } from './preferences.ts'
import { withCurrentText } from './references.ts'
import { deleteWithThread, editWithThread, withThread } from './thread-replies.ts'

type Handler = (applying: Applying, operation: Operation, by: Participant) => Stored

/** A handler must refuse before it writes: operations have no savepoint. */
const handlers: Record<OperationName, Handler> = {
  send: (applying, operation, by) =>
    withForward(applying, operation, by, (whole) =>
      withThread(applying, whole, by, (message) =>
        withCurrentText(applying, message, (current) => applyMessage(applying, current, by)),
      ),
    ),
  edit: onMessage((applying, operation, on) =>
    editWithThread(applying, withKeptQuote(operation, on.row), on),
  ),
  delete: onMessage((applying, operation, on) => {
    const alarm = new AlarmRows(applying).ofMessage(on.channel.no, seqOf(on.row.key))
    admitAlarmDeletion(applying.directory, alarm, on.person)
    return deleteWithThread(applying, operation, on)
  }),
  pin: onMessage(applyPin),
  react: onMessage(applyAnnotation),
  prefer: applyPreference,
  acknowledge: onMessage(applyAlarmOperation),
  remind: onMessage(applyAlarmOperation),
  cancelAlarm: onMessage(applyAlarmOperation),
  clearAlarm: onMessage(applyAlarmOperation),
  handBackAlarm: onMessage(applyAlarmOperation),
  escalateAlarm: onMessage(applyAlarmOperation),
  markSafe: onMessage(applyAlarmOperation),
  reopenAlarm: onMessage(applyAlarmOperation),
  takeDuty: applyTake,
  releaseDuty: applyRelease,
  silence: applySilence,
  endSilence: applySilence,
}

export function applyOperation(applying: Applying, operation: Operation): Stored {
  const { directory } = applying
  const { name, channelNo, personNo, edge, queued } = operation
  if (edge !== undefined && !directory.edgesByNo.has(edge))
    refuse('forbidden', msg`The edge node that forwarded this message was removed.`)
  const by = admitParticipant(directory, operation, directory.peopleByNo.get(personNo))
  if (queued === undefined) return handlers[name](applying, operation, by)
  const sender = directory.people.get(queued.from)?.no ?? 0
  const sql = 'SELECT key FROM message WHERE sender = ? AND clientId = ?'
  const key = applying.get<{ key: number }>(sql, sender, queued.id)?.key ?? keptAlarmKey(applying, operation)
  if (key !== undefined && channelNoOf(key) === channelNo)
    return handlers[name](applying, { ...operation, target: seqOf(key) }, by)
  const { target, withdraws } = ruleOf(name)
  // A reply to a message that was never stored becomes an ordinary message.
  if (target === null) return handlers[name](applying, { ...operation, target: null }, by)
  const isOwn = sender === personNo && queued.id !== operation.clientId
  if (withdraws && isOwn && key === undefined && operation.writtenAt !== undefined)
    return applyWithdrawal(applying, operation, by)
  return refuse('not-found', msg`The queued message that this refers to was not delivered.`)
}

/** An alarm that has outlasted the retention of its first message is still addressed by that message's ID. */
function keptAlarmKey(applying: Applying, { name, queued }: Operation): number | undefined {
  if (!queued || !isAlarmOperation(name)) return undefined
  const alarm = new AlarmRows(applying).ofRef(queued)
  return alarm && messageKey(alarm.channelNo, alarm.seq)
}

/** For an operation that acts on a message: a repeated one succeeds even if the message has changed since. */
function onMessage(apply: OnMessage): Handler {
  return (applying, operation, by) => {
    const { name, channelNo, personNo, clientId, target } = operation
    const { kind } = operations[name]
    const earlier =
      kindNumber(kind) < 0 ? null : storedBefore(applying, { channelNo, personNo, clientId, kind })
    if (earlier) return earlier
    const admitted = withRemainingTarget(operation, new AlarmRows(applying))
    const found = applying.get<TargetRow>(targetSql, messageKey(channelNo, admitted.target ?? 0))
    const row = admitTarget(admitted, found, by)
    return apply(applying, operation, { ...by, row: { ...row, key: messageKey(channelNo, target ?? 0) } })
  }
}
