'use client'
import { t } from '@lingui/core/macro'
import { InboxIcon } from '@patternfly/react-icons/dist/esm/icons/inbox-icon'
import { TachometerAltIcon } from '@patternfly/react-icons/dist/esm/icons/tachometer-alt-icon'
import { lazy, memo } from 'react'
import { createPortal } from 'react-dom'
import { IconButton } from '../../components/chat/icon-button.tsx'
import { Menu } from '../../components/chat/menu.tsx'
import { SidebarLink } from '../../components/chat/sidebar-link.tsx'
import { OnDemand } from '../../components/failures/on-demand.tsx'
import { LazyPopup } from '../../features/messaging/menus/lazy-popups.tsx'
import frameCss from '../../features/messaging/panes/frame.module.css'
import { useInbox } from '../../features/operations/inbox/use-inbox.ts'
import { useRouter } from '../../lib/failover/use-router.ts'
import { paths } from '../../lib/paths.ts'
import { AuthorDisc } from '../../live/people/author.tsx'
import { useAllowed, useSession } from '../../session/use-session.ts'
import css from './sidebar.module.css'

const InboxDrawer = lazy(async () => ({
  default: (await import('../../features/operations/inbox/inbox-drawer.tsx')).InboxDrawer,
}))

/** The switch to the console for staff, the account menu and the inbox of account notices. */
export const SidebarFooter = memo(function SidebarFooter() {
  const router = useRouter()
  const isStaff = useAllowed()('overview.status')
  return (
    <div className={css.footer}>
      {isStaff && (
        <SidebarLink icon={<TachometerAltIcon />} onClick={() => router.push(paths.overview())}>
          {t`Admin console`}
        </SidebarLink>
      )}
      <div className={css.accountRow}>
        <AccountMenu />
        <InboxButton />
      </div>
    </div>
  )
})

export function AccountMenu() {
  const { personId, name: login, displayName: name } = useSession()
  return (
    <Menu
      label={t`Account menu`}
      align="start"
      trigger={(button) => (
        <button type="button" className={css.account} aria-label={t`Account menu for ${name}`} {...button}>
          <AuthorDisc author={{ id: personId, name: login, displayName: name }} small />
          <bdi>{name}</bdi>
        </button>
      )}
    >
      <LazyPopup>{(popups) => <popups.AccountMenuItems />}</LazyPopup>
    </Menu>
  )
}

export function InboxButton() {
  const inbox = useInbox()
  return (
    <>
      <IconButton
        label={inbox.label}
        icon={<InboxIcon />}
        aria-expanded={inbox.isOpen}
        onClick={inbox.toggle}
      >
        {inbox.count > 0 && (
          <span className={css.count} data-tone={inbox.isSevere ? 'trouble' : undefined}>
            {inbox.count}
          </span>
        )}
      </IconButton>
      {/* Outside the sidebar, whose colours it would inherit. */}
      {inbox.isOpen &&
        createPortal(
          <aside className={frameCss.inbox} aria-label={t`Inbox`}>
            <OnDemand onFailure={inbox.toggle}>
              <InboxDrawer inbox={inbox} />
            </OnDemand>
          </aside>,
          document.querySelector('main') ?? document.body,
        )}
    </>
  )
}
