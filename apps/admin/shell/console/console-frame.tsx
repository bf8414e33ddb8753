'use client'

import { isStaff } from '@holdfast/api/contract/permissions/facts'
import { type Action, allowed, type Role } from '@holdfast/api/contract/policy'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Bullseye, EmptyState, EmptyStateBody, PageSection, Spinner } from '@patternfly/react-core'
import { LockIcon } from '@patternfly/react-icons/dist/esm/icons/lock-icon'
import { usePathname } from 'next/navigation'
import { lazy, type ReactNode, Suspense, useEffect } from 'react'
import { AppShell } from '../../components/console/app-shell.tsx'
import { UserMenu } from '../../components/console/user-menu.tsx'
import { confirmLeave } from '../../components/dialogs/unsaved-changes.ts'
import { UnreachableBanner } from '../../components/failures/unreachable-banner.tsx'
import { useSignOut } from '../../features/identity/sign-out/use-sign-out.ts'
import { InboxDrawer } from '../../features/operations/inbox/inbox-drawer.tsx'
import { useInbox } from '../../features/operations/inbox/use-inbox.ts'
import { useRouter } from '../../lib/failover/use-router.ts'
import { usePageQuery } from '../../lib/navigation/page-query.ts'
import { paths } from '../../lib/paths.ts'
import { roleTitles } from '../../lib/text/role-titles.ts'
import { AuthorDisc } from '../../live/people/author.tsx'
import { actionOfPage, homeOf, navigationFor } from '../../session/navigation.ts'
import { useFacilityName } from '../../session/use-facility-name.ts'
import { useNodeName } from '../../session/use-node-name.ts'
import { useAllowed, useSession } from '../../session/use-session.ts'
import { Banners } from '../banners/banners.tsx'
import { FailoverBanner } from '../banners/failover-banner.tsx'
import { TabBar } from '../phone/tab-bar.tsx'
import { UnreadBadge, UnreadButton } from '../unread-signs.tsx'

const DeviceGate = lazy(async () => ({ default: (await import('./device-gate.tsx')).DeviceGate }))
const FactorGate = lazy(async () => ({
  default: (await import('../../features/identity/factors/factor-gate.tsx')).FactorGate,
}))

/** The frame of every page but the chat: with the navigation for staff, and without it for members. */
export function ConsoleFrame({ children }: { children?: ReactNode }) {
  const router = useRouter()
  const pathname = usePathname()
  const signOut = useSignOut()
  const inbox = useInbox()
  const { personId, role, accountRole, displayName, name, deviceMissing, factorDue } = useSession()
  const page = pathname === '/' ? '/' : pathname.replace(/\/$/, '')
  const mayChat = allowed('frame.send', role) && !deviceMissing && !factorDue?.isOver
  const hasTabs = mayChat && (page === paths.presence() || page === paths.account())
  const parts = {
    facility: useFacilityName(),
    node: useNodeName(),
    banner: (
      <Banners
        unreachable={
          <>
            <UnreachableBanner />
            <FailoverBanner />
          </>
        }
      />
    ),
    inbox,
    inboxDrawer: inbox.isOpen && <InboxDrawer inbox={inbox} />,
    userMenu: (
      <UserMenu
        name={displayName}
        avatar={<AuthorDisc author={{ id: personId, name, displayName }} small />}
        detail={`${name} · ${roleTitles[role]}`}
        onAccount={() => confirmLeave(() => router.push(paths.account()))}
        onSignOut={signOut}
      />
    ),
  }
  const may = useAllowed()
  const search = `?${usePageQuery()}`
  const action = actionOfPage(page + search)
  const isGated = deviceMissing || factorDue?.isOver === true
  const redirectsHome = page === paths.overview() && !isGated && action !== null && !may(action)
  const redirect = redirectsHome ? homeOf(role) : null
  useEffect(() => {
    if (redirect !== null) router.replace(redirect)
  }, [redirect, router])
  // No frame: the redirect would close a menu or the inbox that the user opened in it.
  if (redirect !== null) return <PageLoading />
  const content = (
    <Suspense fallback={<PageLoading />}>
      {deviceMissing ? (
        <DeviceGate />
      ) : factorDue?.isOver ? (
        <FactorGate due={factorDue} />
      ) : (
        <PageGate action={action} role={role}>
          {children}
        </PageGate>
      )}
    </Suspense>
  )
  return (
    <AppShell
      {...parts}
      groups={isStaff(accountRole ?? role) ? navigationFor(role, accountRole) : null}
      page={page}
      tabs={hasTabs && <TabBar />}
      unread={<UnreadBadge />}
      unreadButton={<UnreadButton />}
      onNavigate={(path) => router.push(path)}
    >
      {content}
    </AppShell>
  )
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

/** Shows a page only to roles that have it. The node decides anyway. */
function PageGate({ action, role, children }: { action: Action | null; role: Role; children: ReactNode }) {
  const may = useAllowed()
  const { accountRole = role } = useSession()
  const isRefused = action !== null && !may(action)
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
