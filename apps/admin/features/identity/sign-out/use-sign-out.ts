'use client'

import { useQuery } from '@tanstack/react-query'
import { useContext } from 'react'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { trpc } from '../../../lib/api.ts'
import { signOut } from '../../../live/sign-out/sign-out.ts'
import { MessagingContext } from '../../../live/use-messaging.tsx'
import { useSession } from '../../../session/use-session.ts'
import { isNeeded, readUnsent } from './question.ts'
import { confirmSignOut } from './sign-out-question.tsx'

/** Signs out, after a confirmation if the user is on duty, or if that discards input, drafts or unsent messages of any tab. */
export function useSignOut(): () => void {
  const { sessionId, personId } = useSession()
  const messaging = useContext(MessagingContext)
  const duty = useQuery(trpc.duty.mine.queryOptions(undefined, { enabled: messaging !== null }))
  const run = () => {
    // Nothing more is sent, even if the node returns during the sign-out.
    messaging?.stop()
    return signOut(sessionId)
  }
  return () =>
    confirmLeave(async () => {
      const question = {
        ...(await readUnsent(personId, (channel) => messaging?.state.channels.has(channel) === true)),
        isOnDuty: duty.data?.isOnDuty === true,
        run,
      }
      if (isNeeded(question)) confirmSignOut(question)
      else await run()
    })
}
