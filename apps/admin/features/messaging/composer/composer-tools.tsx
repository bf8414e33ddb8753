'use client'
import { t } from '@lingui/core/macro'
import { CameraIcon } from '@patternfly/react-icons/dist/esm/icons/camera-icon'
import { PaperclipIcon } from '@patternfly/react-icons/dist/esm/icons/paperclip-icon'
import { PlusIcon } from '@patternfly/react-icons/dist/esm/icons/plus-icon'
import { createContext, type ReactNode, useContext } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Menu, MenuGroup, MenuItem } from '../../../components/chat/menu.tsx'
import { useFilePicker } from '../../../components/hooks/use-file-picker.tsx'
import { useIsPhone, useIsTouch } from '../../../components/hooks/use-media.ts'
import { useCheckedFiles } from '../../files/attachments/use-checked-files.tsx'
import { VoiceButton } from '../voice/voice-button.tsx'
import { EmojiButton } from './emoji-button.tsx'

interface ComposerToolsProps {
  /** Identifies the draft of a channel or thread. */
  draftKey: string
  /** Inserts text at the caret and focuses the field. */
  insert: (text: string) => void
  attach: (files: File[]) => void
  /** Sends a file as a message of its own, with the draft's priority and deadline. The draft's text stays. */
  sendFile: (file: File) => void
}

/** The composer's own items of the "+" menu. */
export const ComposerItems = createContext<ReactNode>(null)

/** The buttons in the composer's line. A phone has one "+" menu and the microphone; its keyboard has emoji. */
export function ComposerTools(props: ComposerToolsProps) {
  const [isPhone, isTouch] = [useIsPhone(), useIsTouch()]
  const items = useContext(ComposerItems)
  const attach = useCheckedFiles(props.attach)
  const files = useFilePicker(attach, { multiple: true })
  const camera = useFilePicker(attach, { accept: 'image/*', capture: 'environment' })
  const label = t`Add a file or alarm`
  return (
    <>
      {!(isPhone && isTouch) && <EmojiButton insert={props.insert} />}
      {isPhone ? (
        <Menu
          label={label}
          trigger={(button) => <IconButton label={label} icon={<PlusIcon />} {...button} />}
        >
          <MenuGroup label={t`Files`}>
            <MenuItem icon={<PaperclipIcon />} onSelect={files.open}>{t`Attach files`}</MenuItem>
            {isTouch && <MenuItem icon={<CameraIcon />} onSelect={camera.open}>{t`Take a photo`}</MenuItem>}
          </MenuGroup>
          {items}
        </Menu>
      ) : (
        <>
          <IconButton label={t`Attach files`} icon={<PaperclipIcon />} onClick={files.open} />
          {isTouch && <IconButton label={t`Take a photo`} icon={<CameraIcon />} onClick={camera.open} />}
        </>
      )}
      {files.input}
      {camera.input}
      <VoiceButton key={props.draftKey} onSend={props.sendFile} onAttach={(file) => props.attach([file])} />
    </>
  )
}
