'use client'

import { allowed, type Role, roleTitles } from '@holdfast/api/contract/policy'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  AlertActionLink,
  Bullseye,
  EmptyState,
  EmptyStateBody,
  PageSection,
  Spinner,
  Tooltip,
} from '@patternfly/react-core'
import { LockIcon } from '@patternfly/react-icons/dist/esm/icons/lock-icon'
import { useQuery } from '@tanstack/react-query'
import { usePathname, useRouter } from 'next/navigation'
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react'
import { AppShell } from '../../components/app-shell.tsx'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { LeaveDialog } from '../../components/leave-dialog.tsx'
import { useToasts } from '../../components/toasts.tsx'
import { UnreachableBanner } from '../../components/unreachable-banner.tsx'
import { confirmLeave } from '../../components/unsaved-changes.ts'
import { UserMenu } from '../../components/user-menu.tsx'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { failureOf, signedOutCodes } from '../../lib/errors.ts'
import { rememberNodes } from '../../lib/other-nodes.ts'
import { paths } from '../../lib/paths.ts'
import { onSessionEnd } from '../../lib/session-end.ts'
import { QuorumBanner } from '../cluster/quorum-banner.tsx'
import { FactorBanner } from '../factors/factor-banner.tsx'
import { forgetUploads } from '../files/upload-shelf.ts'
import { MessagingProvider } from '../messages/messaging-provider.tsx'
import { NewsSignal, UnreadBadge, UnreadButton } from '../messages/unread-signs.tsx'
import { forgetUnsent } from '../messages/unsent.ts'
import { UrgentAlert } from '../messages/urgent/urgent-alert.tsx'
import { useNotices } from '../notices/notices.tsx'
import { NewCaBanner } from '../trust/new-ca-banner.tsx'
import { actionOfPage, homeOf, navigationFor } from './navigation.ts'
import { OfflineBanner } from './offline-banner.tsx'
import { ProofDialog } from './proof-dialog.tsx'
import { useAttendance } from './use-attendance.ts'
import { useNodeName } from './use-node-name.ts'
import { SessionContext, useAllowed, useSession } from './use-session.ts'

/** An idle page finds out within this time that its session was ended elsewhere. */
const sessionCheckMs = 30_000

const DeviceGate = lazy(async () => ({ default: (await import('./device-gate.tsx')).DeviceGate }))
const FactorGate = lazy(async () => ({
  default: (await import('../factors/factor-gate.tsx')).FactorGate,
}))

/** The page that was asked for. */
const here = () => `${window.location.pathname}${window.location.search}`

/** Lets in people who have a session, sends others to the login and back to the page they asked for. */
export function SignedInShell({ children }: { children: ReactNode }) {
  const router = useRouter()
  const pathname = usePathname()
  // From the end of the session until the login page is there nothing is asked any more: each answer would be a refusal.
  const [leaving, setLeaving] = useState(false)
  const me = useQuery({
    ...trpc.auth.me.queryOptions(undefined, { refetchInterval: sessionCheckMs }),
    enabled: !leaving,
  })
  const hadSession = useRef(false)
  useEffect(() => {
    if (me.data === undefined) return
    hadSession.current = true
    rememberNodes(me.data.others)
  }, [me.data])

  useEffect(
    () =>
      onSessionEnd((reason) => {
        setLeaving(true)
        router.replace(
          paths.login({
            next: here(),
            ...(reason === 'session-ended' || hadSession.current ? { reason: 'session-ended' } : {}),
          }),
        )
      }),
    [router],
  )
  // A person who left the login before choosing a password goes through it again.
  const mustChange = me.data?.mustChange === true
  useEffect(() => {
    if (!mustChange) return
    setLeaving(true)
    router.replace(paths.login({ next: here() }))
  }, [mustChange, router])
  // What the last person saw is forgotten once their pages are gone.
  useEffect(() => (leaving ? () => queryClient.clear() : undefined), [leaving])

  const notices = useNotices({
    isSignedIn: me.data !== undefined && !leaving && !mustChange,
    role: me.data?.deviceMissing || me.data?.factorDue?.isOver ? null : (me.data?.role ?? null),
    onOpen: (path) => confirmLeave(() => router.push(path)),
  })

  if (me.data === undefined || leaving) {
    const failure = me.error === null ? null : failureOf(me.error)
    return (
      <main className="hf-entry">
        <UnreachableBanner />
        {failure === null || signedOutCodes.has(failure.code) || failure.code === 'unreachable' ? (
          <Spinner aria-label={t`Loading`} />
        ) : (
          <FailureAlert
            error={me.error}
            onRetry={() => void me.refetch()}
            // A site whose line is cut does not know a session of before, and takes people in by itself.
            otherAction={
              failure.code === 'no-quorum' && (
                <AlertActionLink onClick={() => router.replace(paths.login({ next: here() }))}>
                  <Trans>Sign in</Trans>
                </AlertActionLink>
              )
            }
          />
        )}
      </main>
    )
  }

  const { role, displayName, name } = me.data
  const page = pathname === '/' ? '/' : pathname.replace(/\/$/, '')
  return (
    <SessionContext value={me.data}>
      <MessagingProvider>
        <UrgentAlert />
        <AppShell
          groups={navigationFor(role, me.data.accountRole).map((group) => ({
            ...group,
            entries: group.entries.map((entry) => ({
              ...entry,
              isActive: entry.path === page,
              badge: entry.path === paths.messages() && <UnreadBadge />,
            })),
          }))}
          homePath={homeOf(role)}
          onNavigate={(path) => router.push(path)}
          place={<Place />}
          notices={notices}
          news={page !== paths.messages() && <UnreadButton />}
          userMenu={<AccountMenu name={displayName} detail={`${name} · ${roleTitles[role]}`} />}
          banner={
            <div className="hf-banners">
              <UnreachableBanner />
              <QuorumBanner />
              <OfflineBanner />
              <NewCaBanner />
              <FactorBanner />
            </div>
          }
        >
          <Attendance />
          <NewsSignal />
          <ProofDialog />
          <LeaveDialog />
          <Suspense fallback={<PageLoading />}>
            {me.data.deviceMissing ? (
              <DeviceGate />
            ) : me.data.factorDue?.isOver ? (
              <FactorGate due={me.data.factorDue} />
            ) : (
              <PageGate page={page} role={role}>
                {children}
              </PageGate>
            )}
          </Suspense>
        </AppShell>
      </MessagingProvider>
    </SessionContext>
  )
}

function AccountMenu({ name, detail }: { name: string; detail: string }) {
  const router = useRouter()
  const toasts = useToasts()
  const signOut = async () => {
    try {
      await api.auth.logout.mutate()
      forgetUnsent()
      await forgetUploads()
      queryClient.clear()
      router.replace(paths.login())
    } catch (error) {
      toasts.failure(failureOf(error))
    }
  }
  return (
    <UserMenu
      name={name}
      detail={detail}
      onAccount={() => confirmLeave(() => router.push(paths.settings('account')))}
      onSignOut={() => confirmLeave(() => void signOut())}
    />
  )
}

/** Facility and node in the masthead. */
function Place() {
  const state = useQuery(trpc.setup.state.queryOptions(undefined, { staleTime: Number.POSITIVE_INFINITY }))
  const nodeName = useNodeName()
  if (state.data === undefined || nodeName === undefined) return null
  const text = [state.data.facility, nodeName].filter(Boolean).join(' · ')
  return (
    <Tooltip content={text}>
      <span className="hf-place-name">
        <strong>{state.data.facility}</strong>
        <span className="hf-subtle"> · {nodeName}</span>
      </span>
    </Tooltip>
  )
}

/** Of its own, so that leaving and coming back renders nothing again. */
function Attendance() {
  useAttendance()
  return null
}

function PageLoading() {
  return (
    <PageSection>
      <Bullseye>
        <Spinner aria-label={t`Loading`} />
      </Bullseye>
    </PageSection>
  )
}

/** Shows a page only to roles that have it; the start page leads others to their own. The node decides anyway. */
function PageGate({ page, role, children }: { page: string; role: Role; children: ReactNode }) {
  const router = useRouter()
  const may = useAllowed()
  const { accountRole = role } = useSession()
  const action = actionOfPage(page)
  const isRefused = action !== null && !may(action)
  const leadsHome = isRefused && page === paths.overview()
  useEffect(() => {
    if (leadsHome) router.replace(homeOf(role))
  }, [leadsHome, role, router])
  if (leadsHome) return <PageLoading />
  if (isRefused)
    return (
      <PageSection>
        <EmptyState headingLevel="h1" icon={LockIcon} titleText={t`You do not have access to this page`}>
          <EmptyStateBody>
            {allowed(action, accountRole) ? (
              <Trans>This page is not available in a session that was opened during an outage.</Trans>
            ) : (
              <Trans>
                Your role is {ph({ role: roleTitles[accountRole] })}. An owner or security officer can change
                it.
              </Trans>
            )}
          </EmptyStateBody>
        </EmptyState>
      </PageSection>
    )
  return children
}
