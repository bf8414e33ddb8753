import { stateOfView } from '@holdfast/api/contract/alarm-state'
import { type FaultState, type FaultView, faultStateOf } from '@holdfast/api/contract/fault-list'
import type { Alarm } from '../store/alarm.ts'

/** An alarm, with the details that only the node's list has. */
export type Fault = Alarm & Partial<Pick<FaultView, 'faultState' | 'silence' | 'returns' | 'escalation'>>

export const stateOfFault = (fault: Fault): FaultState =>
  fault.faultState ?? faultStateOf(stateOfView(fault), fault.silencedUntil !== undefined)

export const isEscalation = ({ id }: Pick<Alarm, 'id'>): boolean => id.startsWith('escalation-')

export const isUnstored = (fault: Fault): boolean => 'unstored' in fault
