'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
/** The parts of this folder that are in the chat's first load. */
import { alarmSettingsRefusal } from '@holdfast/api/contract/permissions/alarms'
import { t } from '@lingui/core/macro'
import { BullhornIcon } from '@patternfly/react-icons/dist/esm/icons/bullhorn-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { useUser } from '../../../session/use-permissions.ts'
import css from './raise-button.module.css'
import { useTemplates } from './use-templates.ts'

const SettingsDialog = lazy(async () => ({ default: (await import('./settings-dialog.tsx')).SettingsDialog }))
const RaiseDialog = lazy(async () => ({ default: (await import('./raise-dialog.tsx')).RaiseDialog }))

export function useManagesAlarms(detail: ChannelMembership | undefined): boolean {
  const user = useUser()
  // An archived channel has no alarms.
  return detail !== undefined && !detail.archived && alarmSettingsRefusal(user, detail) === null
}

export function AlarmSettingsItem({ detail }: { detail: ChannelMembership }) {
  if (!useManagesAlarms(detail)) return null
  return (
    <MenuItem
      icon={<BullhornIcon />}
      onSelect={() => showDialog((close) => <SettingsDialog channel={detail} onClose={close} />)}
    >
      {t`Alarm settings`}
    </MenuItem>
  )
}

/** Without `listsChannels`, it offers only templates, and is hidden if there are none. */
export function RaiseAlarmButton({ listsChannels = false }: { listsChannels?: boolean }) {
  if (useTemplates().length === 0 && !listsChannels) return null
  return (
    <button
      type="button"
      className={css.button}
      aria-haspopup="dialog"
      onClick={() => showDialog((close) => <RaiseDialog listsChannels={listsChannels} onClose={close} />)}
    >
      <BullhornIcon />
      {t`Raise alarm`}
    </button>
  )
}
