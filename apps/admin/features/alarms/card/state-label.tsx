import type { FaultState } from '@holdfast/api/contract/fault-list'
import type { Priority } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import { useSilences } from '../../../live/alarms/use-silences.ts'
import css from './alarms.module.css'
import { type Fault, stateOfFault } from './fault.ts'

export const stateNames: Record<FaultState, string> = {
  ringing: t({ message: 'Ringing', context: 'alarm state' }),
  cleared: t({ message: 'Cleared', context: 'alarm state' }),
  taken: t({ message: 'Taken', context: 'alarm state' }),
  silenced: t({ message: 'Shelved', context: 'alarm state' }),
  ended: t({ message: 'Ended', context: 'alarm state' }),
}

export const priorityNames: Record<Priority, string> = {
  urgent: t`Urgent`,
  high: t`High priority`,
  normal: t`Normal priority`,
}

/** The silence that covers a fault. Only an escalation and a row of the node's list name it themselves. */
export function useSilenceOf({ silence, channel, silencedUntil }: Fault): Fault['silence'] {
  const silences = useSilences()
  return silence ?? silences.find((each) => each.channel === channel && each.until === silencedUntil)
}

function SilenceName({ fault }: { fault: Fault }) {
  const silence = useSilenceOf(fault)
  if (silence === undefined && fault.delayedUntil !== undefined && fault.delayedUntil === fault.silencedUntil)
    return t({ message: 'Delayed', context: 'alarm state' })
  return silence?.shelved ? stateNames.silenced : t`Maintenance`
}

export function StateLabel({ fault }: { fault: Fault }) {
  const state = stateOfFault(fault)
  // A spooled report that opens no alarm has not ended.
  const name = fault.unstored && state === 'ended' ? t`Message` : stateNames[state]
  return (
    <p className={css.head}>
      <strong className={css.label} data-state={state}>
        {state === 'silenced' ? <SilenceName fault={fault} /> : name}
      </strong>{' '}
      <span data-priority={fault.priority}>{priorityNames[fault.priority]}</span>
    </p>
  )
}
