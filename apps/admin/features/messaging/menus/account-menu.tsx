'use client'
import { t } from '@lingui/core/macro'
import { BookIcon } from '@patternfly/react-icons/dist/esm/icons/book-icon'
import { CogIcon } from '@patternfly/react-icons/dist/esm/icons/cog-icon'
import { LaptopIcon } from '@patternfly/react-icons/dist/esm/icons/laptop-icon'
import { SignOutAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-out-alt-icon'
import { TachometerAltIcon } from '@patternfly/react-icons/dist/esm/icons/tachometer-alt-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuGroup, MenuItem } from '../../../components/chat/menu.tsx'
import { useIsPhone } from '../../../components/hooks/use-media.ts'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { paths } from '../../../lib/paths.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { setTheme, themes, useTheme } from '../../../lib/theme.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useNodeName } from '../../../session/use-node-name.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { useBrowserDevice } from '../../devices/browser/use-browser-device.ts'
import { ProfileItem } from '../../identity/profile/profile-item.tsx'
import { useSignOut } from '../../identity/sign-out/use-sign-out.ts'
import { NotificationsItem } from '../notifications/notifications-item.tsx'
import { LanguageItem } from './language-item.tsx'

const BrowserDeviceDialog = lazy(async () => ({
  default: (await import('../../devices/browser/browser-device.tsx')).BrowserDeviceDialog,
}))

export function AccountMenuItems() {
  const router = useRouter()
  const signOut = useSignOut()
  const nodeName = useNodeName()
  const { name: login, role } = useSession()
  const chosen = useTheme((theme) => theme.chosen)
  const themeWords = { system: t`System theme`, light: t`Light theme`, dark: t`Dark theme` }
  const may = useAllowed()
  const isPhone = useIsPhone()
  return (
    <>
      <MenuGroup label={[login, roleTitles[role], nodeName].filter(Boolean).join(' · ')}>
        {isPhone && may('overview.status') && (
          <MenuItem
            icon={<TachometerAltIcon />}
            onSelect={() => router.push(paths.overview())}
          >{t`Admin console`}</MenuItem>
        )}
        <ProfileItem />
        <NotificationsItem />
        <LanguageItem />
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
    </>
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
