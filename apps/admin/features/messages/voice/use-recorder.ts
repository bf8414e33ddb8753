'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useRef, useState } from 'react'
import { useToasts } from '../../../components/toasts.tsx'
import { microphoneFailure, type Recording, record } from './recorder.ts'

export type RecorderState =
  | { phase: 'idle' | 'starting' }
  | { phase: 'recording'; startedAt: number }
  | { phase: 'stopped'; file: File }

/** One voice note at a time. The microphone is released on cancel and on unmount, also if it is granted only afterwards. */
export function useRecorder(onSend: (file: File) => void) {
  const toasts = useToasts()
  const [state, setState] = useState<RecorderState>({ phase: 'idle' })
  const attempt = useRef<{ recording?: Recording } | null>(null)
  const fail = (failure: { title: string; text: string }) =>
    toasts.failure({ code: 'bad-request', retryAfterMs: null, ...failure })
  const failEmpty = () =>
    fail({ title: t`Nothing was recorded`, text: t`Check the microphone, then try again.` })

  const cancel = () => {
    attempt.current?.recording?.stop()
    attempt.current = null
    setState({ phase: 'idle' })
  }
  // biome-ignore lint/correctness/useExhaustiveDependencies: `cancel` uses only a ref and a setter
  useEffect(() => cancel, [])

  const start = async () => {
    const own: { recording?: Recording } = {}
    attempt.current = own
    setState({ phase: 'starting' })
    try {
      const recording = await record()
      if (attempt.current !== own) return recording.stop()
      own.recording = recording
      setState({ phase: 'recording', startedAt: recording.startedAt })
      const file = await recording.result
      if (attempt.current !== own) return
      if (file !== null) return setState({ phase: 'stopped', file })
      failEmpty()
    } catch (error) {
      if (attempt.current !== own) return
      fail(microphoneFailure(error))
    }
    cancel()
  }

  const send = async () => {
    const recording = attempt.current?.recording
    cancel()
    const file = await recording?.result
    if (file) onSend(file)
    else failEmpty()
  }

  const toggle = () => {
    if (state.phase === 'idle') void start()
    else if (state.phase === 'starting') cancel()
    else attempt.current?.recording?.stop()
  }

  return { state, toggle, send, cancel }
}
