/**
 * Gateways and worker processes have no spool. They pass a client's refused alarm to the process whose log they use, beside their
 * writes, which may be waiting for that log. The alarm counts as spooled once it comes back in the list of unstored alarms.
 */
import { idSchema } from '@holdfast/api/contract/names'
import { operations } from '@holdfast/api/contract/operations'
import * as z from 'zod'
import type { Standing } from '../../../../data/standing.ts'
import { noChanges } from '../../../../log/settle.ts'
import type { DiskGuard } from '../../../../platform/disk-guard.ts'
import { coreSupports } from '../../../../state/feature-gates.ts'
import type { AlarmSpool, Sending } from '../../../messaging/messages/alarm-spool.ts'
import type { UnstoredAlarms } from '../../runtime/unstored/unstored-alarms.ts'
import { ClientAlarms, type ClientAlarmsOptions } from './client-alarms.ts'

export const clientAlarmKind = 'client-alarm'

const sendingSchema = z.object({
  by: z.object({ personId: idSchema, sessionId: z.string().max(100), remote: z.string().max(200) }),
  frame: operations.send.schema,
  hasNewId: z.boolean(),
})
export type Sender = z.infer<typeof sendingSchema>['by']

interface DelegatingOptions extends Omit<ClientAlarmsOptions, 'store'> {
  standing: Pick<Standing, 'readOnly' | 'peers'>
  unstored: Pick<UnstoredAlarms, 'hasMessage'>
}

export function delegatingSpool(options: DelegatingOptions): AlarmSpool {
  const store = ({ by: { personId, sessionId, remote }, frame, hasNewId = false }: Sending): boolean => {
    if (options.unstored.hasMessage(personId, frame.id)) return true
    if (coreSupports(options.directory, 'delegatedSpool'))
      options.standing.peers?.send(clientAlarmKind, { by: { personId, sessionId, remote }, frame, hasNewId })
    return false
  }
  return new ClientAlarms({ ...options, store })
}

/** @param isProven whether the other process has shown that this session may write */
export type TakeDelegated = (payload: unknown, isProven: (sender: Sender) => boolean) => void

/** A node that can write ignores the alarm, because the sender's retry will store it. */
export const takeDelegated =
  (
    spool: AlarmSpool,
    { standing, disk }: { standing: Pick<Standing, 'readOnly'>; disk: Pick<DiskGuard, 'refusal'> },
  ): TakeDelegated =>
  (payload, isProven) => {
    const sending = sendingSchema.safeParse(payload).data
    const reason = standing.readOnly()
    const refusal = reason === null ? disk.refusal() : noChanges(reason)
    if (sending !== undefined && refusal !== null && isProven(sending.by))
      spool.keep({ ...sending, by: { ...sending.by, edge: undefined } }, refusal)
  }
