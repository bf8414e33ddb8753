'use client'
import { t } from '@lingui/core/macro'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'

const ProfileDialog = lazy(async () => ({ default: (await import('./profile-dialog.tsx')).ProfileDialog }))

export const showProfileDialog = () => showDialog((close) => <ProfileDialog onClose={close} />)

export function ProfileItem() {
  return (
    <MenuItem icon={<UserIcon />} onSelect={showProfileDialog}>
      {t`Profile and status…`}
    </MenuItem>
  )
}
