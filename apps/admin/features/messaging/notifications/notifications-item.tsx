'use client'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'

const NotificationsDialog = lazy(async () => ({
  default: (await import('./notifications-dialog.tsx')).NotificationsDialog,
}))

export const openNotificationsDialog = (): void =>
  showDialog((close) => <NotificationsDialog onClose={close} />)

export const NotificationsItem = () => (
  <MenuItem icon={<BellIcon />} onSelect={openNotificationsDialog}>
    {t`Notifications`}
  </MenuItem>
)
