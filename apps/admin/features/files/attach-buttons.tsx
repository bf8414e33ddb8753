'use client'
import { t } from '@lingui/core/macro'
import { CameraIcon } from '@patternfly/react-icons/dist/esm/icons/camera-icon'
import { PaperclipIcon } from '@patternfly/react-icons/dist/esm/icons/paperclip-icon'
import { type ComponentProps, type ReactNode, useRef } from 'react'
import { IconButton } from '../messages/ui/icon-button.tsx'
import css from './files.module.css'

interface PickerProps extends Pick<ComponentProps<'input'>, 'accept' | 'capture' | 'multiple'> {
  label: string
  icon: ReactNode
  className?: string
  onFiles: (files: File[]) => void
}

function Picker({ label, icon, className, onFiles, ...input }: PickerProps) {
  const field = useRef<HTMLInputElement>(null)
  return (
    <span className={className}>
      <IconButton icon={icon} label={label} onClick={() => field.current?.click()} />
      <input
        ref={field}
        type="file"
        hidden
        {...input}
        onChange={(event) => {
          onFiles([...(event.target.files ?? [])])
          // The same file can be chosen again.
          event.target.value = ''
        }}
      />
    </span>
  )
}

/** Ways to attach files: from the disk, and on a phone from its camera. */
export function AttachButtons({ onFiles }: { onFiles: (files: File[]) => void }) {
  return (
    <>
      <Picker label={t`Attach files`} icon={<PaperclipIcon />} multiple onFiles={onFiles} />
      <Picker
        label={t`Take a photo`}
        icon={<CameraIcon />}
        className={css.camera}
        accept="image/*"
        capture="environment"
        onFiles={onFiles}
      />
    </>
  )
}
