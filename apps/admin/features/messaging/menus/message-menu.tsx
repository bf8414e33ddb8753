'use client'
import { parseForward } from '@holdfast/api/contract/forwarding'
import { t } from '@lingui/core/macro'
import { PencilAltIcon } from '@patternfly/react-icons/dist/esm/icons/pencil-alt-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { TrashIcon } from '@patternfly/react-icons/dist/esm/icons/trash-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { ShareItems } from '../forward/share-items.tsx'
import type { MessageMenuProps } from '../messages/message-actions.ts'
import { PinItem } from '../messages/pins.tsx'
import { useMayChange } from '../messages/use-may-change.ts'
import { MessagePreferenceItems } from '../preferences/menu-items.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'

const RemoveFileDialog = lazy(async () => ({
  default: (await import('../../files/attachments/remove-file-dialog.tsx')).RemoveFileDialog,
}))

/** The files of a forward belong to the original, and those of a queued message have not reached the core. */
const removableFiles = (entry: MessageMenuProps['entry']) =>
  'files' in entry && entry.seq !== undefined && parseForward(entry.body) === null
    ? (entry.files ?? []).filter(({ expired }) => !expired)
    : []

/** The items of a message's "More actions" menu, in their order. Each renders a `MenuItem` or nothing. */
export function MessageMenuItems({ entry, actions }: MessageMenuProps) {
  const { MessageAlarmItems } = useAlarmSlots()
  const mayEdit = useMayChange('edit', entry)
  const mayDelete = useMayChange('delete', entry)
  const files = removableFiles(entry)
  return (
    <>
      <ShareItems entry={entry} />
      <MessagePreferenceItems entry={entry} />
      <PinItem entry={entry} />
      <MessageAlarmItems entry={entry} />
      {mayEdit && (
        <MenuItem icon={<PencilAltIcon />} onSelect={() => actions.edit(entry)}>
          {t`Edit`}
        </MenuItem>
      )}
      {mayDelete && files.length > 0 && (
        <MenuItem
          icon={<TimesIcon />}
          onSelect={() => showDialog((close) => <RemoveFileDialog files={files} onClose={close} />)}
        >
          {t`Remove a file`}
        </MenuItem>
      )}
      {mayDelete && (
        <MenuItem icon={<TrashIcon />} onSelect={() => actions.remove(entry)}>
          {entry.seq === undefined ? t`Withdraw` : t`Delete`}
        </MenuItem>
      )}
    </>
  )
}
