'use client'

import { useRouter } from 'next/navigation'
import { useContext } from 'react'
import { useToasts } from '../../components/toasts.tsx'
import { confirmLeave } from '../../components/unsaved-changes.ts'
import { queryClient } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { paths } from '../../lib/paths.ts'
import { AlarmsContext } from '../messages/alarms/use-alarms.ts'
import { signOut } from '../messages/offline/offline-session.ts'
import { confirmSignOut } from '../messages/offline/sign-out-question.tsx'
import { countUnsent } from '../messages/sends.ts'
import { MessagingContext } from '../messages/use-messaging.tsx'
import { openLogin } from './use-failover.ts'
import { useSession } from './use-session.ts'

/** Signs out, after a confirmation if that discards input or unsent messages. */
export function useSignOut(): () => void {
  const router = useRouter()
  const toasts = useToasts()
  const { sessionId } = useSession()
  const messaging = useContext(MessagingContext)
  const alarms = useContext(AlarmsContext)
  const run = async () => {
    try {
      // Nothing more is sent, even if the node returns during the sign-out.
      messaging?.stop()
      await signOut(sessionId)
      queryClient.clear()
      openLogin(router, paths.login())
    } catch (error) {
      toasts.failure(failureOf(error))
    }
  }
  return () =>
    confirmLeave(() => {
      const unsent =
        messaging === null ? 0 : countUnsent(messaging.state.sends) + (alarms?.answers.unsent.size ?? 0)
      if (unsent > 0) confirmSignOut({ unsent, run })
      else void run()
    })
}
