'use client'
import { t } from '@lingui/core/macro'
import { BookIcon } from '@patternfly/react-icons/dist/esm/icons/book-icon'
import { CogIcon } from '@patternfly/react-icons/dist/esm/icons/cog-icon'
import { InboxIcon } from '@patternfly/react-icons/dist/esm/icons/inbox-icon'
import { LaptopIcon } from '@patternfly/react-icons/dist/esm/icons/laptop-icon'
import { SignOutAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-out-alt-icon'
import { TachometerAltIcon } from '@patternfly/react-icons/dist/esm/icons/tachometer-alt-icon'
import { lazy, useSyncExternalStore } from 'react'
import { createPortal } from 'react-dom'
import { OnDemand } from '../../../components/on-demand.tsx'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { paths } from '../../../lib/paths.ts'
import { roleTitles } from '../../../lib/role-titles.ts'
import { currentTheme, setTheme, subscribeTheme, themes } from '../../../lib/theme.ts'
import { useInbox } from '../../notices/use-inbox.ts'
import { useNodeName } from '../../session/use-node-name.ts'
import { useAllowed, useSession } from '../../session/use-session.ts'
import { useSignOut } from '../../session/use-sign-out.ts'
import { AccountMenuItems } from '../account-menu.tsx'
import { AuthorDisc } from '../author.tsx'
import { showDialog } from '../ui/dialogs.tsx'
import { IconButton } from '../ui/icon-button.tsx'
import { Menu, MenuGroup, MenuItem } from '../ui/menu.tsx'
import { SidebarLink } from '../ui/sidebar-link.tsx'
import { useBrowserDevice } from '../use-browser-device.ts'
import { useLive } from '../use-messaging.tsx'
import frameCss from './frame.module.css'
import css from './sidebar.module.css'

const BrowserDeviceDialog = lazy(async () => ({
  default: (await import('../browser-device.tsx')).BrowserDeviceDialog,
}))
const InboxDrawer = lazy(async () => ({
  default: (await import('../../notices/inbox-drawer.tsx')).InboxDrawer,
}))

/** The switch to the console for staff, the account menu and the inbox of account notices. */
export function SidebarFooter() {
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
}

function AccountMenu() {
  const router = useRouter()
  const signOut = useSignOut()
  const nodeName = useNodeName()
  const { personId, name: login, displayName: name, role } = useSession()
  const chosen = useSyncExternalStore(subscribeTheme, currentTheme, () => 'system')
  const themeWords = { system: t`System theme`, light: t`Light theme`, dark: t`Dark theme` }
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
      <MenuGroup label={[login, roleTitles[role], nodeName].filter(Boolean).join(' · ')}>
        <AccountMenuItems />
        <MenuItem icon={<CogIcon />} onSelect={() => router.push(paths.account())}>
          {t`My account`}
        </MenuItem>
        <BrowserDeviceItem />
        <MenuItem icon={<BookIcon />} onSelect={() => window.open(paths.manual(), '_blank', 'noopener')}>
          {t`Manual`}
        </MenuItem>
      </MenuGroup>
      <MenuGroup label={t`Theme`}>
        {themes.map((theme) => (
          <MenuItem key={theme} isChecked={theme === chosen} onSelect={() => setTheme(theme)}>
            {themeWords[theme]}
          </MenuItem>
        ))}
      </MenuGroup>
      <MenuItem icon={<SignOutAltIcon />} onSelect={signOut}>
        {t`Sign out`}
      </MenuItem>
    </Menu>
  )
}

function BrowserDeviceItem() {
  const { device, isLoaded } = useBrowserDevice()
  // Members cannot read the device policy, but the node rejects the connection when it requires enrolment.
  const isRequired = useLive((state) => state.link.reason?.code === 'device-required')
  const statusWords = { pending: t`Waiting for approval`, approved: t`Approved`, revoked: t`Revoked` }
  const description = device ? statusWords[device.status] : isLoaded && isRequired && t`not enrolled`
  return (
    <MenuItem
      icon={<LaptopIcon />}
      {...(description && { description })}
      onSelect={() => showDialog((close) => <BrowserDeviceDialog onClose={close} />)}
    >
      {t`This browser`}
    </MenuItem>
  )
}

function InboxButton() {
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
          <aside className={frameCss.inbox} aria-label={t`Account notices`}>
            <OnDemand onFailure={inbox.toggle}>
              <InboxDrawer inbox={inbox} />
            </OnDemand>
          </aside>,
          document.querySelector('main') ?? document.body,
        )}
    </>
  )
}
