import { type FaultState, type FaultView, faultStateOf } from '@holdfast/api/contract/fault-list'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Alarm } from '../../../live/alarms/alarm.ts'

/** An alarm, with the details that only the node's list has. */
export type Fault = Alarm & Partial<Pick<FaultView, 'faultState' | 'returns' | 'escalation'>>

export const stateOfFault = (fault: Fault): FaultState =>
  fault.faultState ?? faultStateOf(fault.state, fault.silencedUntil !== undefined)

/** Whether a message's card says that it rang nobody. While a silence or delay lasts, the state says so, and after it the alarm rings. */
export function stayedSilent({ data }: Pick<Entry, 'data'>, { at, closed, silencedUntil }: Alarm): boolean {
  if (!data?.silenced || silencedUntil !== undefined || closed === null) return false
  return !data.delayed || closed.at < at + (data.fault?.delayMs ?? 0)
}

export const isEscalation = ({ id }: Pick<Alarm, 'id'>): boolean => id.startsWith('escalation-')
