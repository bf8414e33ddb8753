'use client'
import { t } from '@lingui/core/macro'
import { OutlinedSmileIcon } from '@patternfly/react-icons/dist/esm/icons/outlined-smile-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Popup } from '../../../components/chat/popup.tsx'
import { LazyPopup } from '../menus/lazy-popups.tsx'

/** The composer's emoji picker. */
export function EmojiButton({ insert }: { insert: (text: string) => void }) {
  return (
    <Popup
      label={t`Choose an emoji`}
      trigger={(button) => <IconButton label={t`Insert an emoji`} icon={<OutlinedSmileIcon />} {...button} />}
    >
      {(close) => (
        <LazyPopup>
          {(popups) => (
            <popups.EmojiPicker
              onPick={(emoji) => {
                close()
                insert(emoji)
              }}
            />
          )}
        </LazyPopup>
      )}
    </Popup>
  )
}
