'use client'
import { targetFields } from '@holdfast/api/client/queued'
import { t } from '@lingui/core/macro'
import type { ComponentProps } from 'react'
import { useOperation } from '../../../live/use-operation.ts'
import type { AnswerButtons } from './answer-buttons.tsx'
import { GuardedButton } from './guarded-button.tsx'

/** Guarded, because it appears in the place of Acknowledge. */
export function ClearButton({ alarm, ...props }: ComponentProps<typeof AnswerButtons>) {
  const { channel, from, id, seq } = alarm
  const perform = useOperation()
  return (
    <GuardedButton
      {...props}
      onClick={() => perform({ t: 'clearAlarm', channel, ...targetFields(seq || { from, id }) })}
    >{t`Mark as cleared`}</GuardedButton>
  )
}
