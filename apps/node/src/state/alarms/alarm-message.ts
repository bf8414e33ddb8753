import { alarmId } from '@holdfast/api/contract/alarm-state'
import { alarmDataSchema } from '@holdfast/api/contract/operations'
import type { Operation } from '../operations/codec.ts'
import type { AlarmRows } from './alarm-rows.ts'
import type { AlarmMessage } from './alarm-rules.ts'

/**
 * A `send` operation as the alarm rules see it.
 * @param place the sender's ID, and the message's sequence (0: queued) and time
 * @returns null for an ordinary message
 */
export function alarmMessageOf(
  { data, channelNo, personNo, clientId, priority }: Operation,
  { from, seq, at }: { from: string; seq: number; at: number },
  rows: Pick<AlarmRows, 'ofRef'>,
): AlarmMessage | null {
  if (data?.ack === undefined && data?.alarmKey === undefined) return null
  const fields = alarmDataSchema.safeParse(data).data
  if (fields === undefined) return null
  const { escalates } = fields
  return {
    ...fields,
    ...{ id: alarmId({ from, id: clientId }), channelNo, seq, senderNo: personNo, priority, at },
    // The core may have grouped the message that a site escalated.
    escalates: escalates && { id: rows.ofRef(escalates)?.id ?? alarmId(escalates), step: escalates.step },
  }
}
