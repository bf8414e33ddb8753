'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useRef, useState } from 'react'
import { useUnloadWarning } from '../../../components/dialogs/unsaved-changes.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { microphoneFailure, type Recording, record } from './recorder.ts'

export type RecorderState =
  | { phase: 'idle' | 'starting' }
  | { phase: 'recording'; startedAt: number }
  | { phase: 'stopped'; file: File }

/** The recordings of closed composers, by signed-in client and draft key. */
const unsent = new WeakMap<object, Map<string, Recording>>()

/**
 * One voice note at a time. The microphone is released on cancel and on unmount, also if it is granted only afterwards.
 * An unsent recording returns with the next composer of the same draft.
 */
export function useRecorder(draftKey: string, onSend: (file: File) => void) {
  const messaging = useMessaging()
  const toasts = useToasts()
  const [state, setState] = useState<RecorderState>({ phase: 'idle' })
  const [hasOthers, setHasOthers] = useState(false)
  useUnloadWarning(state.phase !== 'idle' || hasOthers)
  const attempt = useRef<{ recording: Recording | undefined } | null>(null)
  const fail = (failure: { title: string; text: string }) =>
    toasts.failure({ code: 'bad-request', retryAfterMs: null, ...failure })
  const failEmpty = () =>
    fail({ title: t`Nothing was recorded`, text: t`Check the microphone, then try again.` })

  const cancel = () => {
    attempt.current?.recording?.stop()
    attempt.current = null
    setState({ phase: 'idle' })
  }

  const start = async (restored?: Recording) => {
    const own = { recording: restored }
    attempt.current = own
    setState({ phase: 'starting' })
    try {
      const recording = restored ?? (await record())
      if (attempt.current !== own) return recording.stop()
      own.recording = recording
      if (!restored) setState({ phase: 'recording', startedAt: recording.startedAt })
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

  // biome-ignore lint/correctness/useExhaustiveDependencies: `start` and `cancel` use no state
  useEffect(() => {
    const recordings = unsent.get(messaging) ?? new Map<string, Recording>()
    unsent.set(messaging, recordings)
    const restored = recordings.get(draftKey)
    if (recordings.delete(draftKey)) void start(restored)
    setHasOthers(recordings.size > 0)
    return () => {
      if (attempt.current?.recording) recordings.set(draftKey, attempt.current.recording)
      cancel()
    }
  }, [messaging, draftKey])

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
