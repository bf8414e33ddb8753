'use client'

import { useRouter } from 'next/navigation'
import { useContext } from 'react'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { queryClient } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { paths } from '../../../lib/paths.ts'
import { signOut } from '../../../live/offline/offline-session.ts'
import { countUnsent } from '../../../live/outbox/sends.ts'
import { MessagingContext } from '../../../live/use-messaging.tsx'
import { openLogin } from '../../../session/use-failover.ts'
import { useSession } from '../../../session/use-session.ts'
import { AlarmsContext } from '../../alarms/store/use-alarms.ts'
import { confirmSignOut } from './sign-out-question.tsx'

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
