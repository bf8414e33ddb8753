'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useRef, useState } from 'react'
import { useUnloadWarning } from '../../../components/dialogs/unsaved-changes.ts'
import { useIsTouch } from '../../../components/hooks/use-media.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { microphoneFailure, type Recording, record } from './recorder.ts'

export type RecorderState = { phase: 'idle' | 'starting' } | { phase: 'recording'; startedAt: number }

interface Attempt {
  recording?: Recording
  /** Takes the finished note; null: it was cancelled. */
  deliver: ((file: File) => void) | null
}

/**
 * One voice note at a time. A recording that ends without Send or Cancel, such as by leaving the conversation, is attached to the draft.
 * The microphone is released also if it is granted only after a cancel.
 */
export function useRecorder(onSend: (file: File) => void, onAttach: (file: File) => void) {
  const toasts = useToasts()
  const [state, setState] = useState<RecorderState>({ phase: 'idle' })
  useUnloadWarning(state.phase !== 'idle')
  const attempt = useRef<Attempt | null>(null)
  const fail = (failure: { title: string; text: string }) =>
    toasts.failure({ code: 'bad-request', retryAfterMs: null, ...failure })

  const end = (deliver: Attempt['deliver']) => {
    if (attempt.current) attempt.current.deliver = deliver
    attempt.current?.recording?.stop()
    attempt.current = null
    setState({ phase: 'idle' })
  }

  const start = async () => {
    const own: Attempt = { deliver: onAttach }
    attempt.current = own
    setState({ phase: 'starting' })
    try {
      const recording = await record()
      if (attempt.current !== own) return recording.stop()
      own.recording = recording
      setState({ phase: 'recording', startedAt: recording.startedAt })
      const file = await recording.result
      if (file !== null) own.deliver?.(file)
      else if (own.deliver)
        fail({ title: t`Nothing was recorded`, text: t`Check the microphone, then try again.` })
    } catch (error) {
      if (attempt.current === own) fail(microphoneFailure(error))
    }
    if (attempt.current === own) end(null)
  }

  useEffect(
    () => () => {
      attempt.current?.recording?.stop()
      attempt.current = null
    },
    [],
  )

  // A phone closes a hidden page without asking.
  const isTouch = useIsTouch()
  useEffect(() => {
    const onChange = () => isTouch && document.hidden && attempt.current?.recording?.stop()
    document.addEventListener('visibilitychange', onChange)
    return () => document.removeEventListener('visibilitychange', onChange)
  }, [isTouch])

  const toggle = () => (state.phase === 'idle' ? void start() : end(onAttach))
  return { state, toggle, send: () => end(onSend), cancel: () => end(null) }
}
