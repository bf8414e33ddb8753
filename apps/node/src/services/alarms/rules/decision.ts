/** What a source's rules have decided about a report. */
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import type { InputOutcome } from '@holdfast/api/contract/equipment'
import type { FaultData } from '@holdfast/api/contract/operations'
import type { RuleAction } from '@holdfast/api/contract/source-rules'
import type { FaultKey } from './match.ts'

export interface Decision extends Pick<InputOutcome, 'rule' | 'priority' | 'channel' | 'newWording'> {
  action: RuleAction
  /** Undefined: the text identifies the fault. */
  key: FaultKey | undefined
  /** Only if it rings. */
  ack?: AckRequest
  fault: Omit<FaultData, 'event' | 'isOver' | 'content'>
  /** The source or this report is set up to ring, so people expect its all-clears. */
  isAlarmSource: boolean
  /** No alert of its group rings, so it is also an all-clear if the group's fault is active. */
  endsGroup?: true
}
