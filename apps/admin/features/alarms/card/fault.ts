import { type FaultState, type FaultView, faultStateOf } from '@holdfast/api/contract/fault-list'
import type { Alarm } from '../store/alarm.ts'

/** An alarm, with the details that only the node's list has. */
export type Fault = Alarm & Partial<Pick<FaultView, 'faultState' | 'returns' | 'escalation'>>

export const stateOfFault = (fault: Fault): FaultState =>
  fault.faultState ?? faultStateOf(fault.state, fault.silencedUntil !== undefined)

export const isEscalation = ({ id }: Pick<Alarm, 'id'>): boolean => id.startsWith('escalation-')
