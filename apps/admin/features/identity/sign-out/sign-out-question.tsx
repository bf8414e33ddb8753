'use client'
import { lazy, useEffect, useState } from 'react'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { type Question, titleOf } from './question.ts'

const SignOutDialog = lazy(async () => ({ default: (await import('./sign-out-dialog.tsx')).SignOutDialog }))

let ask: ((question: Question) => void) | null = null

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
  // Without a connection or a service worker, the dialog's code cannot be loaded.
  const askNatively = () => {
    setQuestion(null)
    if (window.confirm(titleOf(question))) void question.run()
  }
  return (
    <OnDemand onFailure={askNatively}>
      <SignOutDialog {...question} onClose={() => setQuestion(null)} />
    </OnDemand>
  )
}
