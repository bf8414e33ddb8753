'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useQuery } from '@tanstack/react-query'
import { usePathname, useRouter } from 'next/navigation'
import { type ReactNode, useEffect, useEffectEvent, useRef, useState } from 'react'
import { LeaveDialog } from '../components/dialogs/leave-dialog.tsx'
import { FailureAlert } from '../components/failures/failure-alert.tsx'
import { OtherNodesLinks } from '../components/failures/other-nodes-links.tsx'
import { UnreachableBanner } from '../components/failures/unreachable-banner.tsx'
import { ProofDialog } from '../features/identity/sign-in/proof/proof-dialog.tsx'
import { liveQueries, queryClient, trpc } from '../lib/api.ts'
import { alarmSession } from '../lib/auth/alarm-session.ts'
import { browserKeyOptions } from '../lib/auth/call-proof.ts'
import { onSessionEnd, signedOutReason } from '../lib/auth/session-end.ts'
import { rememberNodes } from '../lib/connection/other-nodes.ts'
import { pollingUntilConnected } from '../lib/connection/polling.ts'
import { useReachability, watchReachability } from '../lib/connection/reachability.ts'
import { failureOf, signedOutCodes } from '../lib/errors.ts'
import { paths } from '../lib/paths.ts'
import { restoredAt } from '../live/offline/stored-history.ts'
import { people } from '../live/people/people.ts'
import { useAccountLanguage } from '../session/use-account-language.ts'
import { openLogin, useFailoverCredential } from '../session/use-failover.ts'
import { SessionContext } from '../session/use-session.ts'
import { ChatSkeleton } from './chat/skeleton.tsx'
import { MessagingProvider } from './messaging-provider.tsx'
import { NewsSignal } from './news/news-signal.tsx'
import { UrgentAlert } from './urgent-alert.tsx'

/** A page without a connection finds out within this time that its session was ended elsewhere. */
const sessionCheckMs = 30_000

/** The page that was asked for. */
const here = () => `${window.location.pathname}${window.location.search}${window.location.hash}`

function forgetResults(): void {
  queryClient.clear()
  people.clear()
  liveQueries.clear()
}

/**
 * Lets in people who have a session, sends others to the login and back to the page they asked for. The chat and the console
 * are both inside it, so switching between them keeps the messaging connection.
 */
export function SignedInShell({ children }: { children: ReactNode }) {
  const router = useRouter()
  // From the end of the session until the login page is there nothing is asked any more: each answer would be a refusal.
  const [leaving, setLeaving] = useState(false)
  const me = useQuery({
    ...trpc.auth.me.queryOptions(undefined, pollingUntilConnected(sessionCheckMs)),
    enabled: !leaving,
    meta: { isBackground: true },
  })
  const isChat = usePathname() === paths.messages()
  const isReachable = useReachability(({ reachable }) => reachable)
  // The connection needs the key, which can be read while the node checks the session.
  useEffect(() => void queryClient.prefetchQuery(browserKeyOptions), [])
  const hadSession = useRef(false)
  const isRestored = me.dataUpdatedAt === restoredAt
  useEffect(() => {
    if (me.data === undefined) return
    hadSession.current = true
    // A restored list is no newer than the remembered one.
    if (!isRestored) rememberNodes(me.data.others, me.data.answeredBy)
  }, [me.data, isRestored])
  const others = me.data?.others.map(({ url }) => url) ?? []
  useFailoverCredential(leaving || others.length === 0 ? null : [me.data?.sessionId, ...others].join())

  const hasLeft = useRef(false)
  const leave = useEffectEvent((reason?: string) => {
    // Every refused call reports the end. During a late report, `here` can be the sign-in page, which would then lead back to itself.
    if (hasLeft.current) return
    hasLeft.current = true
    setLeaving(true)
    if (reason === signedOutReason) return
    const hasEnded = reason === 'session-ended' || (reason !== undefined && hadSession.current)
    openLogin(
      router,
      paths.login({
        next: here(),
        hasLostAlarms: alarmSession() !== null,
        ...(hasEnded && { reason: 'session-ended' }),
      }),
    )
  })
  useEffect(() => onSessionEnd((reason) => leave(reason)), [])
  // A person who left the login before choosing a password goes through it again.
  const mustChange = me.data?.mustChange === true
  useEffect(() => (mustChange ? leave() : undefined), [mustChange])
  useAccountLanguage(leaving || mustChange ? undefined : me.data)
  // What the last person saw is forgotten once their pages are gone.
  useEffect(() => (leaving ? forgetResults : undefined), [leaving])
  const isWaiting = me.data === undefined || leaving
  useEffect(() => (isWaiting ? watchReachability() : undefined), [isWaiting])

  if (me.data === undefined || leaving) {
    if (isChat && me.error === null && isReachable) return <ChatSkeleton />
    const failure = me.error === null ? null : failureOf(me.error)
    return (
      <main className="hf-entry">
        <UnreachableBanner />
        {failure === null || signedOutCodes.has(failure.code) || failure.code === 'unreachable' ? (
          <span className="hf-spinner" role="progressbar" aria-label={t`Loading`} />
        ) : (
          <FailureAlert
            error={me.error}
            onRetry={() => void me.refetch()}
            // A site whose line is cut does not know a session of before, and takes people in by itself.
            otherAction={
              failure.code === 'no-quorum' && (
                <button
                  type="button"
                  className="hf-link"
                  onClick={() => router.replace(paths.login({ next: here() }))}
                >
                  <Trans>Sign in</Trans>
                </button>
              )
            }
          />
        )}
        {failure?.code === 'no-quorum' && <OtherNodesLinks reason="away" />}
      </main>
    )
  }

  return (
    <SessionContext value={me.data}>
      <MessagingProvider key={me.data.personId}>
        <UrgentAlert />
        <NewsSignal />
        <ProofDialog />
        <LeaveDialog />
        {children}
      </MessagingProvider>
    </SessionContext>
  )
}
