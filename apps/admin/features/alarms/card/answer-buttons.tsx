'use client'
import { t } from '@lingui/core/macro'
import { useContext } from 'react'
import {
  type Alarm,
  type Answer,
  contentKey,
  isRollCall,
  isWaiting,
  possibleAnswers,
} from '../store/alarm.ts'
import { AlarmsContext } from '../store/use-alarms.ts'
import { GuardedButton } from './guarded-button.tsx'

export function answerLabel(alarm: Alarm, answer: Answer): string {
  if (answer === 'safe') return isRollCall(alarm) ? t`I am safe` : t`I no longer need help`
  return answer === 'help' ? t`I need help` : t`Acknowledge`
}

interface AnswerButtonsProps {
  alarm: Alarm
  tabIndex?: number | undefined
  /** The alarm's index in a list whose rows can move. */
  position?: number | undefined
}

/** The caller must show the alarm's whole text. New content gets new buttons, so neither a held finger nor the focus carries over. */
export function AnswerButtons({ alarm, ...props }: AnswerButtonsProps) {
  const store = useContext(AlarmsContext)
  const answers = possibleAnswers(alarm)
  return answers.map((answer) => (
    <GuardedButton
      {...props}
      key={`${answer} ${answers.length} ${contentKey(alarm)}`}
      data-kind={answer === 'help' ? 'help' : isWaiting(alarm) ? 'primary' : undefined}
      onClick={({ currentTarget }) => {
        // The button is about to disappear.
        currentTarget.parentElement?.closest<HTMLElement>('[tabindex]')?.focus({ preventScroll: true })
        store?.answers.send(alarm, answer)
      }}
    >
      {answerLabel(alarm, answer)}
    </GuardedButton>
  ))
}
