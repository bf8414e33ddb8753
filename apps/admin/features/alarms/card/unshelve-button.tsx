'use client'
import { t } from '@lingui/core/macro'
import { useSilences } from '../../../live/alarms/use-silences.ts'
import { useOperation } from '../../../live/use-operation.ts'
import type { Fault } from './fault.ts'
import { GuardedButton } from './guarded-button.tsx'
import { useSilenceOf } from './state-label.tsx'

interface UnshelveButtonProps {
  fault: Fault
  tabIndex: number | undefined
  position: number | undefined
}

export function UnshelveButton({ fault, ...props }: UnshelveButtonProps) {
  const perform = useOperation()
  const id = useSilenceOf(fault)?.id
  const silence = useSilences().find((each) => each.id === id)
  if (!silence?.shelved || !silence.canEnd) return null
  return (
    <GuardedButton
      {...props}
      onClick={() => perform({ t: 'endSilence', channel: silence.channel, silence: silence.id })}
    >
      {t`Unshelve`}
    </GuardedButton>
  )
}
