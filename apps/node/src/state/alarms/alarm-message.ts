import { createHash } from 'node:crypto'
import { type AckRequest, alarmId } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { alarmDataSchema, type FaultData } from '@holdfast/api/contract/operations'
import type { Directory } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import type { Operation } from '../operations/codec.ts'
import { type AlarmMessage, type DutyData, faultKeyOf, isUnderKey } from './alarm.ts'
import { askedMembers } from './alarm-access.ts'
import type { AlarmRows } from './alarm-rows.ts'

/** Identifies a report's content. */
export const digestOf = (
  { body, files }: Pick<Operation, 'body' | 'files'>,
  { occurrence, fault }: Pick<AlarmMessage, 'occurrence' | 'fault'>,
): string =>
  fault?.content ??
  createHash('sha256')
    .update(JSON.stringify([body, occurrence, files]))
    .digest('base64url')
    .slice(0, 22)

/** The fields that every node of the core reads. */
function readableFault(fault: FaultData | undefined, directory: Directory): FaultData | undefined {
  if (fault === undefined) return undefined
  const { delayMs, ...undelayed } = fault
  const routed = coreSupports(directory, 'alarmRouting') ? fault : undelayed
  if (coreSupports(directory, 'followState')) return routed
  const { begins, severity, wording, isWholeGroup, reporter, activeS, ...readable } = routed
  return readable
}

/** Keeps the options that apply. If none of the channel's members is on shift, the alarm asks them all. */
function requestOf(
  { withinMs, from, rollCall, eachRole, onShift }: AckRequest,
  { channelNo, personNo, data }: Operation,
  directory: Directory,
): Pick<AlarmMessage, 'ack' | 'onShift'> {
  if (from === 'any') return { ack: { withinMs, from } }
  const ack = { withinMs, from, ...(rollCall && { rollCall }) }
  if (!coreSupports(directory, 'alarmRouting')) return { ack }
  if (eachRole && !rollCall) return { ack: { ...ack, eachRole } }
  const members = askedMembers(directory, channelNo)
  const asked = ((data as DutyData).onShift ?? []).filter((no) => no !== personNo && members.has(no))
  return onShift && asked.length > 0 ? { ack: { ...ack, onShift }, onShift: asked } : { ack }
}

/**
 * A `send` operation as the alarm rules see it.
 * @returns null for an ordinary message
 */
export function alarmMessageOf(
  operation: Operation,
  place: Pick<AlarmMessage, 'seq' | 'position' | 'at'>,
  rows: Pick<AlarmRows, 'ofRef'>,
  directory: Directory,
): AlarmMessage | null {
  const { data, channelNo, personNo, clientId, priority } = operation
  if (data?.ack === undefined && data?.alarmKey === undefined) return null
  const fields = alarmDataSchema.safeParse(data).data
  const sender = directory.peopleByNo.get(personNo)
  if (fields === undefined || sender === undefined) return null
  const { ack, escalates } = fields
  const revision = escalates?.revision || (escalates?.id ?? '')
  // The core may have grouped the messages differently from the site that escalated them.
  const original = escalates && (rows.ofRef({ ...escalates, id: revision }) ?? rows.ofRef(escalates))
  return {
    ...{ ...fields, ...place, channelNo, clientId, priority },
    id: alarmId({ from: sender.id, id: clientId }),
    senderNo: personNo,
    isFromPerson: sender.kind === 'person',
    clearsUntil: (data as MessageData).intake?.clearsUntil,
    isSilenced: data.silenced === true,
    isSilencedByKey:
      data.silenced === true &&
      hasOwnSilence(directory, {
        ...place,
        channelNo,
        senderId: sender.id,
        key: faultKeyOf({ ...fields, digest: digestOf(operation, fields) }),
      }),
    digest: digestOf(operation, fields),
    fault: readableFault(fields.fault, directory),
    hasFormerRules: !coreSupports(directory, 'followState'),
    ...(ack && requestOf(ack, operation, directory)),
    escalates: escalates && {
      id: original?.id ?? alarmId(escalates),
      step: escalates.step,
      revision,
      help: escalates.help,
      replaces: escalates.replaces,
    },
  }
}

function hasOwnSilence(
  directory: Directory,
  report: { channelNo: number; senderId: string; key: string; at: number },
): boolean {
  const { channelNo, senderId, at } = report
  const silences = directory.settings.get(`alarms.silences.${directory.channelsByNo.get(channelNo)?.id}`)
  return (
    coreSupports(directory, 'faultOwners') &&
    silences.some(
      ({ source, key, until }) =>
        key !== null && until > at && (source ?? senderId) === senderId && isUnderKey(report.key, key),
    )
  )
}
