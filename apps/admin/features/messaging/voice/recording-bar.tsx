'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useState } from 'react'
import { TextButton } from '../../../components/chat/text-button.tsx'
import css from '../../files/voice/voice.module.css'
import { minutesAndSeconds, voiceNoteMaxSeconds } from '../../files/voice/voice-note.ts'
import type { RecorderState } from './use-recorder.ts'

const tickMs = 250

function Elapsed({ since }: { since: number }) {
  const [seconds, setSeconds] = useState(0)
  useEffect(() => {
    const ticker = setInterval(() => setSeconds(Math.floor((performance.now() - since) / 1000)), tickMs)
    return () => clearInterval(ticker)
  }, [since])
  return (
    <span role="timer" className={css.elapsed} dir="ltr">
      {minutesAndSeconds(seconds)} / {minutesAndSeconds(voiceNoteMaxSeconds)}
    </span>
  )
}

function statusText(state: RecorderState, isHeld: boolean): string {
  if (state.phase !== 'recording') return t`Waiting for the microphone…`
  return isHeld ? t`Release to send, slide away to cancel` : t`Recording…`
}

interface RecordingBarProps {
  state: RecorderState
  isHeld: boolean
  onSend: () => void
  onCancel: () => void
}

export function RecordingBar({ state, isHeld, onSend, onCancel }: RecordingBarProps) {
  return (
    <section className={css.bar} aria-label={t`New voice note`}>
      {state.phase === 'recording' && <Elapsed since={state.startedAt} />}
      <span role="status" className={css.status}>
        {statusText(state, isHeld)}
      </span>
      {!isHeld && (
        <span className={css.actions}>
          <TextButton isPrimary disabled={state.phase === 'starting'} onClick={onSend}>
            {t`Send`}
          </TextButton>
          <TextButton onClick={onCancel}>{t`Cancel`}</TextButton>
        </span>
      )}
    </section>
  )
}
