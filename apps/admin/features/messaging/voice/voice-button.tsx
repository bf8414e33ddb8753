'use client'
import { t } from '@lingui/core/macro'
import { MicrophoneIcon } from '@patternfly/react-icons/dist/esm/icons/microphone-icon'
import { StopIcon } from '@patternfly/react-icons/dist/esm/icons/stop-icon'
import { type PointerEvent, useEffect, useRef, useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import css from '../../files/voice/voice.module.css'
import { RecordingBar } from './recording-bar.tsx'
import { useRecorder } from './use-recorder.ts'

/** After a shorter press the recording continues, with Send and Cancel buttons. */
const holdMs = 700
const slideToCancelPx = 80

interface VoiceButtonProps {
  onSend: (file: File) => void
  /** Adds a recording to the draft. */
  onAttach: (file: File) => void
}

/** Hold to record and release to send; a short press or the keyboard starts and stops instead. */
export function VoiceButton({ onSend, onAttach }: VoiceButtonProps) {
  const { state, toggle, send, cancel } = useRecorder(onSend, onAttach)
  const [press, setPress] = useState<{ x: number; y: number } | null>(null)
  const button = useRef<HTMLButtonElement>(null)
  const isActive = state.phase !== 'idle'
  const isStoppable = isActive && press === null
  const end = (action: () => unknown) => {
    setPress(null)
    action()
    button.current?.focus()
  }

  useEffect(() => {
    if (!isActive) return
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== 'Escape') return
      // Escape would also close the side panel or cancel the reply.
      event.stopPropagation()
      end(cancel)
    }
    window.addEventListener('keydown', onKey, true)
    return () => window.removeEventListener('keydown', onKey, true)
  })

  const onPointerDown = (event: PointerEvent) => {
    if (event.button !== 0) return
    if (!isActive) {
      event.currentTarget.setPointerCapture(event.pointerId)
      setPress({ x: event.clientX, y: event.clientY })
    }
    toggle()
  }
  const onPointerMove = ({ clientX, clientY }: PointerEvent) => {
    if (press !== null && Math.hypot(clientX - press.x, clientY - press.y) > slideToCancelPx) end(cancel)
  }
  const onPointerUp = ({ timeStamp }: PointerEvent) => {
    // Measured from the start of the recording, because the browser's permission prompt may have taken the whole press.
    if (press !== null && state.phase === 'recording' && timeStamp - state.startedAt >= holdMs) end(send)
    else setPress(null)
  }

  return (
    <>
      <IconButton
        ref={button}
        className={css.microphone}
        data-recorder={state.phase}
        label={isStoppable ? t`Stop recording` : t`Record a voice note`}
        icon={isStoppable ? <StopIcon /> : <MicrophoneIcon />}
        onPointerDown={onPointerDown}
        onPointerMove={onPointerMove}
        onPointerUp={onPointerUp}
        onPointerCancel={() => setPress(null)}
        onContextMenu={(event) => event.preventDefault()}
        // A click without a pointer comes from the keyboard or a screen reader.
        onClick={({ detail }) => detail === 0 && toggle()}
      />
      {isActive && (
        <RecordingBar
          state={state}
          isHeld={press !== null}
          onSend={() => end(send)}
          onCancel={() => end(cancel)}
        />
      )}
    </>
  )
}
