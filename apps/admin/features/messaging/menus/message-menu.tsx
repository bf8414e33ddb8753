'use client'
import { t } from '@lingui/core/macro'
import { PencilAltIcon } from '@patternfly/react-icons/dist/esm/icons/pencil-alt-icon'
import { TrashIcon } from '@patternfly/react-icons/dist/esm/icons/trash-icon'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { MessageMaintenanceItem } from '../../alarms/maintenance/entry-points.tsx'
import { ShareItems } from '../forward/share-items.tsx'
import type { MessageMenuProps } from '../messages/message-actions.ts'
import { PinItem } from '../messages/pins.tsx'
import { useMayChange } from '../messages/use-may-change.ts'
import { MessagePreferenceItems } from '../preferences/menu-items.tsx'

/** The items of a message's "More actions" menu, in their order. Each renders a `MenuItem` or nothing. */
export function MessageMenuItems({ entry, actions }: MessageMenuProps) {
  const mayEdit = useMayChange('edit', entry)
  const mayDelete = useMayChange('delete', entry)
  return (
    <>
      <ShareItems entry={entry} />
      <MessagePreferenceItems entry={entry} />
      <PinItem entry={entry} />
      <MessageMaintenanceItem entry={entry} />
      {mayEdit && (
        <MenuItem icon={<PencilAltIcon />} onSelect={() => actions.edit(entry)}>
          {t`Edit`}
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
