'use client'
import { kindOfFile, voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import type { FileView } from '@holdfast/api/contract/files'
import { t } from '@lingui/core/macro'
import { formatBytes } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { smallPictureBytes } from '../../../lib/pictures/pictures.ts'
import { VoicePlayer } from '../voice/voice-player.tsx'
import { FileIcon } from './file-icon.tsx'
import css from './files.module.css'
import { SentPicture } from './sent-picture.tsx'
import { useRefusal } from './use-refusal.ts'
import { isViewable } from './viewable.ts'

interface FileProps {
  file: FileView
  /** Inside a message, which is reached by arrow keys, Tab passes over most. */
  tabIndex: number
  /** Shows it on the whole page. */
  onOpen: (file: FileView) => void
}

interface MessageFilesProps extends Omit<FileProps, 'file'> {
  files: readonly FileView[]
}

/** A message's attachments: images as previews, and other files by name. */
export function MessageFiles({ files, ...props }: MessageFilesProps) {
  return (
    <ul className={css.files} aria-label={t`Files`}>
      {files.map((file) => (
        <li key={file.id} className={css.file}>
          <CarriedFile file={file} {...props} />
        </li>
      ))}
    </ul>
  )
}

function CarriedFile(props: FileProps) {
  const { file, tabIndex, onOpen } = props
  const [isRefused, refuse] = useRefusal()
  if (file.expired || file.held) return <FileCard {...props} />
  const seconds = voiceNoteSeconds(file)
  if (seconds !== null) return <VoicePlayer src={paths.file(file.id)} seconds={seconds} tabIndex={tabIndex} />
  const isShown = file.preview !== undefined || file.size <= smallPictureBytes
  if (kindOfFile(file.type) !== 'picture' || !isShown || isRefused) return <FileCard {...props} />
  return (
    <button
      type="button"
      className={css.picture}
      tabIndex={tabIndex}
      aria-label={t`Show ${{ name: file.name }}`}
      onClick={() => onOpen(file)}
    >
      <SentPicture
        src={paths.file(file.preview ?? file.id)}
        alt={file.name}
        placeholder={<span className={css.placeholder} data-name={file.name} />}
        onRefused={refuse}
      />
    </button>
  )
}

function FileCard({ file, tabIndex, onOpen }: FileProps) {
  const { id, name, size, type } = file
  const closed = file.expired ? t`no longer available` : file.held && t`quarantined: may contain malware`
  const content = (
    <>
      <span className={css.mark}>
        <FileIcon type={type} />
      </span>
      <span className={css.fileText}>
        <span className={css.name} dir="auto" title={name}>
          {name}
        </span>
        <span className={css.facts}>
          {formatBytes(size)} · {typeText(file)}
          {closed && ` · ${closed}`}
        </span>
      </span>
    </>
  )
  if (closed) return <span className={`${css.card} ${css.closed}`}>{content}</span>
  if (isViewable(file))
    return (
      <button type="button" className={css.card} tabIndex={tabIndex} onClick={() => onOpen(file)}>
        {content}
      </button>
    )
  // The browser shows a PDF in a process of its own, which it does not start inside of a page that is locked up.
  const target = kindOfFile(type) === 'pdf' ? { target: '_blank', rel: 'noopener' } : { download: name }
  return (
    <a className={css.card} href={paths.file(id)} tabIndex={tabIndex} {...target}>
      {content}
    </a>
  )
}

/** The ending says more to people than a media type does. */
function typeText({ name, type }: FileView): string {
  const ending = /\.([a-z\d]{1,8})$/i.exec(name)?.[1]
  return ending === undefined ? type : ending.toUpperCase()
}
