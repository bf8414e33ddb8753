import { stateOfView } from '@holdfast/api/contract/alarm-state'
import { type FaultState, type FaultView, faultStateOf } from '@holdfast/api/contract/fault-list'
import type { Alarm } from '../store/alarm.ts'

/** An alarm, with the details that only the node's list has. */
export type Fault = Alarm & Partial<Pick<FaultView, 'faultState' | 'silence' | 'returns' | 'escalation'>>

export const stateOfFault = (fault: Fault): FaultState =>
  fault.faultState ?? faultStateOf(stateOfView(fault), fault.silencedUntil !== undefined)

/** By its ID, because a node before 0.5.0 does not send `escalates`. */
export const isEscalation = ({ id }: Pick<Alarm, 'id'>): boolean => id.startsWith('escalation-')
