'use client'

import { useQuery } from '@tanstack/react-query'
import { useContext } from 'react'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { trpc } from '../../../lib/api.ts'
import type { Messaging } from '../../../live/messaging.ts'
import { readOutbox } from '../../../live/offline/stored-outbox.ts'
import { countUnsentInTabs } from '../../../live/outbox/unsent-locks.ts'
import { signOut } from '../../../live/sign-out/sign-out.ts'
import { MessagingContext } from '../../../live/use-messaging.tsx'
import { useSession } from '../../../session/use-session.ts'
import { draftKeysOf, isNeeded } from './question.ts'
import { confirmSignOut } from './sign-out-question.tsx'

/** Includes the stored drafts of other tabs. A draft counts only in a conversation that the user can still open. */
async function hasDrafts({ unsent, uploads, state }: Messaging, person: string): Promise<boolean> {
  const destinations = [
    ...unsent.draftKeys,
    ...uploads.destinations,
    ...draftKeysOf(await readOutbox(person)),
  ]
  return destinations.some((place) => state.channels.has(place.split(' ')[0] ?? ''))
}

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
        unsent: await countUnsentInTabs([]),
        hasDrafts: messaging !== null && (await hasDrafts(messaging, personId)),
        isOnDuty: duty.data?.isOnDuty === true,
        run,
      }
      if (isNeeded(question)) confirmSignOut(question)
      else await run()
    })
}
