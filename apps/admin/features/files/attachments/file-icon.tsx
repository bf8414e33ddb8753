'use client'
import { type FileKind, kindOfFile } from '@holdfast/api/contract/file-types'
import { FileAltIcon } from '@patternfly/react-icons/dist/esm/icons/file-alt-icon'
import { FileAudioIcon } from '@patternfly/react-icons/dist/esm/icons/file-audio-icon'
import { FileIcon as OtherIcon } from '@patternfly/react-icons/dist/esm/icons/file-icon'
import { FileImageIcon } from '@patternfly/react-icons/dist/esm/icons/file-image-icon'
import { FilePdfIcon } from '@patternfly/react-icons/dist/esm/icons/file-pdf-icon'
import { FileVideoIcon } from '@patternfly/react-icons/dist/esm/icons/file-video-icon'
import type { ComponentType } from 'react'

const icons: Record<FileKind, ComponentType> = {
  picture: FileImageIcon,
  video: FileVideoIcon,
  audio: FileAudioIcon,
  pdf: FilePdfIcon,
  text: FileAltIcon,
  other: OtherIcon,
}

export function FileIcon({ type }: { type: string }) {
  const Icon = icons[kindOfFile(type)]
  return <Icon />
}
