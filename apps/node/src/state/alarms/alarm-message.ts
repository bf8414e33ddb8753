import { createHash } from 'node:crypto'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { alarmDataSchema, type FaultData } from '@holdfast/api/contract/operations'
import type { Directory } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import type { Operation } from '../operations/codec.ts'
import type { AlarmMessage } from './alarm.ts'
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
  if (fault === undefined || coreSupports(directory, 'followState')) return fault
  const { begins, severity, wording, isWholeGroup, reporter, activeS, ...readable } = fault
  return readable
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
  const isRollCall = ack?.rollCall === true && ack.from === 'all'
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
    digest: digestOf(operation, fields),
    fault: readableFault(fields.fault, directory),
    ack: ack && { withinMs: ack.withinMs, from: ack.from, ...(isRollCall && { rollCall: true }) },
    escalates: escalates && {
      id: original?.id ?? alarmId(escalates),
      step: escalates.step,
      revision,
      help: escalates.help,
      replaces: escalates.replaces,
    },
  }
}
