'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useRef, useState } from 'react'
import { api, noteFailure } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { visitNext } from '../../../live/sign-out/other-origins.ts'
import { signOut, signOutOnVisit } from '../../../live/sign-out/sign-out.ts'
import { isNeeded, type Question, readUnsent } from './question.ts'
import { SignOutDialog } from './sign-out-dialog.tsx'

const sessionTimeoutMs = 5_000

/** @returns the question, if drafts or unsent messages need one */
async function continueSignOut(): Promise<Question | null> {
  const request = new URLSearchParams(window.location.hash.slice(1))
  const sessions = request.get('sessions')?.split(',')
  if (sessions === undefined) {
    visitNext()
    return null
  }
  const returns = request.has('returns') && window.history.length > 1
  const leave = () => (returns ? window.history.back() : window.location.replace(paths.login()))
  // A refusal deletes the stored messages of a session that has ended already.
  const me = await api.auth.me
    .query(undefined, { signal: AbortSignal.timeout(sessionTimeoutMs) })
    .catch(noteFailure)
  if (!me || !sessions.includes(me.sessionId)) {
    leave()
    return null
  }
  const run = () => (returns ? signOutOnVisit(me.sessionId).then(leave) : signOut(me.sessionId))
  // The page at which the sign-out began has asked about the user's duty.
  const question = { ...(await readUnsent(me.personId)), isOnDuty: false, run }
  if (isNeeded(question)) return question
  await run()
  return null
}

/** A step of a sign-out that spans several origins (live/sign-out/other-origins.ts). */
export function SignOutPage() {
  const [question, setQuestion] = useState<Question | null>(null)
  const isStarted = useRef(false)
  const isConfirmed = useRef(false)
  useEffect(() => {
    if (!isStarted.current) void continueSignOut().then(setQuestion)
    isStarted.current = true
  }, [])
  return (
    <main className="hf-entry">
      <span className="hf-spinner" role="progressbar" aria-label={t`Loading`} />
      {question !== null && (
        <SignOutDialog
          {...question}
          run={() => {
            isConfirmed.current = true
            return question.run()
          }}
          onClose={() => isConfirmed.current || window.location.replace(paths.messages())}
        />
      )}
    </main>
  )
}
