/** Takes and releases duty roles, and starts and ends silences. Each change appends a notice, whose client ID also detects a retry. */

import { hash } from 'node:crypto'
import { deadlineValue } from '@holdfast/api/contract/duration'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { operations } from '@holdfast/api/contract/operations'
import { faultKeyOf } from '../alarms/alarm.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import { alarmRefOf } from '../alarms/alarm-view.ts'
import type { Applying } from '../applying.ts'
import { auditedFaultKey } from '../audit/text-hashes.ts'
import type { Participant } from '../conversation.ts'
import { admitDutyOperation, admitSilenceOperation } from '../duty/admit.ts'
import { afterRelease, afterTake } from '../duty/roles.ts'
import { afterSilenceOperation, type Silence } from '../duty/silences.ts'
import type { Operation } from '../operations/codec.ts'
import { storeSetting } from '../store-setting.ts'
import { alarmSender } from './alarm-policy.ts'
import { actorOf, timeOf } from './alarms.ts'
import { append, type Stored, storedBefore, writtenByNode } from './entries.ts'

/** @returns the text of the notice; null: nothing has changed */
type Change = (
  applying: Applying,
  operation: Operation,
  by: Participant,
) => (NodeText & Pick<MessageData, 'shelves'>) | null

const withNotice =
  (change: Change) =>
  (applying: Applying, operation: Operation, by: Participant): Stored => {
    const { name, channelNo, personNo, writtenAt, edge } = operation
    const clientId = `${operations[name].kind}-${hash('sha256', operation.clientId, 'base64url')}`
    const earlier = storedBefore(applying, { channelNo, personNo, clientId, kind: 'notice' })
    if (earlier) return earlier
    const notice = change(applying, operation, by)
    if (notice === null) return { seq: 0, duplicate: true }
    const { shelves, ...text } = notice
    return append(applying, {
      ...by,
      ...writtenByNode(text, shelves && { shelves }),
      kind: 'notice',
      clientId,
      writtenAt,
      edge,
    })
  }

/** The proposer adds `until`, which depends on the plan's time zone. */
export const applyTake = withNotice((applying, operation, by) => {
  const role = admitDutyOperation(applying.directory, operation, by)
  const until = (operation.data?.until ?? null) as number | null
  const take = { id: operation.clientId, people: [by.person.id], at: timeOf(applying, operation), until }
  const taken = afterTake(role, take, applying.at)
  const detail = {
    role: role.id,
    name: role.name,
    from: take.at,
    until,
    ...(taken === role && { superseded: true }),
  }
  applying.audit(actorOf(by.person), { action: 'duty.taken', target: role.channel, detail })
  if (taken === role)
    return msg`Took the duty role "${role.name}" during an outage, but someone else has taken it since.`
  storeSetting(applying, `duty.role.${role.id}`, taken)
  return msg`Took the duty role "${role.name}".`
})

export const applyRelease = withNotice((applying, operation, by) => {
  const role = admitDutyOperation(applying.directory, operation, by)
  const holder = String(operation.data?.holder ?? by.person.id)
  const released = afterRelease(role, holder, timeOf(applying, operation))
  if (released === role) return null
  storeSetting(applying, `duty.role.${role.id}`, released)
  const detail = { role: role.id, name: role.name, people: [holder] }
  applying.audit(actorOf(by.person), { action: 'duty.released', target: role.channel, detail })
  if (holder !== by.person.id) return msg`Released the holder of the duty role "${role.name}".`
  return msg`Released the duty role "${role.name}".`
})

/** A key means little to colleagues. The notice refers to the alarm, because a copy of its text would outlive the message. */
function shelvedAlarm(
  applying: Applying,
  channelNo: number,
  source: string | null,
  key: string | null,
): Pick<MessageData, 'shelves'> {
  const senderNo = applying.directory.people.get(source ?? '')?.no
  if (senderNo === undefined || key === null) return {}
  const rows = new AlarmRows(applying)
  const alarm =
    rows.latestWithKey({ channelNo, senderNo }, key) ??
    rows.openIn(channelNo).find((each) => each.senderNo === senderNo && faultKeyOf(each) === key)
  return alarm ? { shelves: { ...alarmRefOf(applying.directory, alarm), seq: alarm.seq } } : {}
}

export const applySilence = withNotice((applying, operation, by) => {
  const { directory } = applying
  const [actor, target, at] = [actorOf(by.person), by.channel.id, timeOf(applying, operation)]
  admitSilenceOperation(directory, operation, by, applying.at)
  const before = directory.settings.get(`alarms.silences.${target}`)
  const after = afterSilenceOperation({ directory, alarms: new AlarmRows(applying) }, before, operation, at)
  if (after === before) return null
  // The alarm program reopens the faults that outlast the silence.
  alarmSender(applying, actor, target)
  storeSetting(applying, `alarms.silences.${target}`, after)
  const {
    source,
    key,
    until,
    reason: note,
    shelved,
  } = after.find((each) => !before.includes(each)) as Silence
  const subject = [directory.people.get(source ?? '')?.displayName, key?.replaceAll(/\s+/g, ' ')]
    .filter(Boolean)
    .join(' / ')
  const silenced = { source, key: auditedFaultKey(directory, key) }
  if (operation.name === 'endSilence') {
    applying.audit(actor, { action: 'alarm.silence-ended', target, detail: silenced })
    return msg`Ended the maintenance silence of "${subject}".`
  }
  applying.audit(actor, { action: 'alarm.silenced', target, detail: { ...silenced, until, reason: note } })
  if (shelved)
    return {
      ...msg`Shelved "${subject}" for ${deadlineValue(until - at)}: "${note}".`,
      ...shelvedAlarm(applying, by.channel.no, source, key),
    }
  return msg`Silenced "${subject}" for ${deadlineValue(until - at)} of maintenance: "${note}".`
})
