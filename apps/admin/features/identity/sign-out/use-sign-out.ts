'use client'

import { useContext } from 'react'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { countUnsentInTabs } from '../../../live/outbox/unsent-locks.ts'
import { signOut } from '../../../live/sign-out/sign-out.ts'
import { MessagingContext } from '../../../live/use-messaging.tsx'
import { useSession } from '../../../session/use-session.ts'
import { confirmSignOut } from './sign-out-question.tsx'

/** Signs out, after a confirmation if that discards input or unsent messages of any tab. */
export function useSignOut(): () => void {
  const { sessionId } = useSession()
  const messaging = useContext(MessagingContext)
  const run = () => {
    // Nothing more is sent, even if the node returns during the sign-out.
    messaging?.stop()
    return signOut(sessionId)
  }
  return () =>
    confirmLeave(async () => {
      const unsent = await countUnsentInTabs([])
      if (unsent > 0) confirmSignOut({ unsent, run })
      else await run()
    })
}
