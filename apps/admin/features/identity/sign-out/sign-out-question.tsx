'use client'
import { t } from '@lingui/core/macro'
import { lazy, useEffect, useState } from 'react'
import { OnDemand } from '../../../components/failures/on-demand.tsx'

const SignOutDialog = lazy(async () => ({ default: (await import('./sign-out-dialog.tsx')).SignOutDialog }))

interface Question {
  unsent: number
  run: () => Promise<void>
}

let ask: ((question: Question) => void) | null = null

/** Asks before a sign-out deletes unsent messages. */
export const confirmSignOut = (question: Question): void => ask?.(question)

/** Shows the question of `confirmSignOut`. It outlives the menu that asked. */
export function SignOutQuestion() {
  const [question, setQuestion] = useState<Question | null>(null)
  useEffect(() => {
    ask = setQuestion
    return () => {
      ask = null
    }
  }, [])
  if (question === null) return null
  const title = t`Sign out and delete unsent messages?`
  // Without a connection or a service worker, the dialog's code cannot be loaded.
  const askNatively = () => {
    setQuestion(null)
    if (window.confirm(title)) void question.run()
  }
  return (
    <OnDemand onFailure={askNatively}>
      <SignOutDialog {...question} title={title} onClose={() => setQuestion(null)} />
    </OnDemand>
  )
}
