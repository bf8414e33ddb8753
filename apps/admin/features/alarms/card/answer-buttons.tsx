'use client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { useContext } from 'react'
import { type Answer, contentKey, isRollCall, possibleAnswers } from '../../../live/alarms/alarm.ts'
import { AlarmsContext, useAlarms } from '../../../live/alarms/use-alarms.ts'
import { GuardedButton } from './guarded-button.tsx'

export function answerLabel(alarm: AlarmView, answer: Answer): string {
  if (answer === 'safe') return isRollCall(alarm) ? t`I am safe` : t`I no longer need help`
  return answer === 'help' ? t`I need help` : t`Acknowledge`
}

interface AnswerButtonsProps {
  alarm: AlarmView
  tabIndex?: number | undefined
  /** The alarm's index in a list whose rows can move. */
  position?: number | undefined
}

/** The caller must show the alarm's whole text. New content gets new buttons, so neither a held finger nor the focus carries over. */
export function AnswerButtons({ alarm, ...props }: AnswerButtonsProps) {
  const store = useContext(AlarmsContext)
  const unsent = useAlarms(() => store?.answers.unsentTo(alarm)?.answer ?? null)
  const answers = possibleAnswers({ unsent, ...alarm })
  return answers.map((answer) => (
    <GuardedButton
      {...props}
      key={`${answer} ${answers.length} ${contentKey(alarm)}`}
      data-kind={
        answer === 'help' ? 'help' : answer === 'acknowledge' || answers.length > 1 ? 'primary' : undefined
      }
      onClick={() => store?.answers.send(alarm, answer)}
    >
      {answerLabel(alarm, answer)}
    </GuardedButton>
  ))
}
