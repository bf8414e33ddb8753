'use client'
import { t } from '@lingui/core/macro'
import { OutlinedSmileIcon } from '@patternfly/react-icons/dist/esm/icons/outlined-smile-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Popup } from '../../../components/chat/popup.tsx'
import { LazyPopup } from '../menus/lazy-popups.tsx'
import { commonReactions, type ReactionsProps, useReactions } from '../messages/reactions.tsx'

/** The button that opens the emoji picker. */
export function ReactTool({ entry, tabIndex }: ReactionsProps) {
  const { isMine, toggle } = useReactions(entry)
  if (toggle === null) return null
  return (
    <Popup
      label={t`Choose a reaction`}
      trigger={(button) => (
        <IconButton label={t`Add a reaction`} icon={<OutlinedSmileIcon />} tabIndex={tabIndex} {...button} />
      )}
    >
      {(close) => (
        <LazyPopup>
          {(popups) => (
            <popups.EmojiPicker
              common={commonReactions}
              isChosen={isMine}
              onPick={(emoji) => {
                toggle(emoji)
                close()
              }}
            />
          )}
        </LazyPopup>
      )}
    </Popup>
  )
}
