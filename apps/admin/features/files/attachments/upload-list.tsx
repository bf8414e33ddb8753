'use client'
import { kindOfFile } from '@holdfast/api/contract/file-types'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { PauseIcon } from '@patternfly/react-icons/dist/esm/icons/pause-icon'
import { PlayIcon } from '@patternfly/react-icons/dist/esm/icons/play-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useState, useSyncExternalStore } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { paths } from '../../../lib/paths.ts'
import type { FileUpload } from '../../../live/uploads/file-upload.ts'
import { uploadText } from '../../../live/uploads/upload-text.ts'
import type { Uploads } from '../../../live/uploads/uploads.ts'
import { FileIcon } from './file-icon.tsx'
import css from './files.module.css'
import { SentPicture } from './sent-picture.tsx'

export function useUploads(uploads: Uploads, place: string): readonly FileUpload[] {
  const read = () => uploads.at(place)
  return useSyncExternalStore(uploads.subscribe, read, read)
}

interface UploadListProps {
  uploads: Uploads
  place: string
  /** Whether the message can still be changed. */
  isDraft: boolean
}

/** Files on their way: how far each is, and what can be done where one does not go on. */
export function UploadList({ uploads, place, isDraft }: UploadListProps) {
  const files = useUploads(uploads, place)
  if (files.length === 0) return null
  return (
    <ul className={css.uploads} aria-label={t`Attached files`}>
      {files.map((file) => (
        <li key={file.key} className={css.upload}>
          <Mark key={file.picture} file={file} />
          <div className={css.fileText}>
            <span className={css.name} dir="auto" title={file.name}>
              {file.name}
            </span>
            {file.failure === null ? (
              <span className={css.facts}>{(file.id === null && file.delay) || uploadText(file)}</span>
            ) : (
              <span className={css.failure} role="alert">
                {file.failure}{' '}
                <button type="button" className="hf-link" onClick={() => uploads.retry(place)}>
                  <Trans>Try again</Trans>
                </button>
              </span>
            )}
            {isDraft && (
              <PhotoPlace file={file} onKeep={(keeps) => uploads.keepPhotoPlace(file.key, keeps)} />
            )}
            {file.id === null && file.failure === null && (
              <progress
                className="hf-progress"
                max={100}
                aria-label={t`Upload of ${{ name: file.name }}`}
                value={file.size === 0 ? 0 : (file.sent / file.size) * 100}
              />
            )}
          </div>
          {file.id === null && file.failure === null && (
            <IconButton
              icon={file.isPaused ? <PlayIcon /> : <PauseIcon />}
              label={file.isPaused ? t`Resume ${{ name: file.name }}` : t`Pause ${{ name: file.name }}`}
              onClick={() => uploads.pause(file.key, !file.isPaused)}
            />
          )}
          {isDraft && (
            <IconButton
              icon={<TimesIcon />}
              label={t`Remove ${{ name: file.name }}`}
              onClick={() => uploads.remove(place, file.key)}
            />
          )}
        </li>
      ))}
    </ul>
  )
}

/** A picture as it is, other files by the sign of their kind. */
function Mark({ file: { picture, type, id, begun } }: { file: FileUpload }) {
  const [isRefused, setIsRefused] = useState(false)
  const isAtNode = id !== null && kindOfFile(type) === 'picture'
  const src = picture ?? (isAtNode ? paths.file(begun?.preview ?? id) : null)
  return (
    <span className={css.mark}>
      {src === null || isRefused ? (
        <FileIcon type={type} />
      ) : (
        <SentPicture src={src} alt="" onRefused={() => setIsRefused(true)} />
      )}
    </span>
  )
}

/** Says that a photo is sent without the place where it was taken, and lets the person decide. */
function PhotoPlace({ file, onKeep }: { file: FileUpload; onKeep: (keeps: boolean) => void }) {
  if (file.photoPlace === null) return null
  const isKept = file.photoPlace === 'kept'
  return (
    <span className={css.facts}>
      {isKept ? t`Sent with its location.` : t`Sent without its location.`}{' '}
      <button type="button" className="hf-link" onClick={() => onKeep(!isKept)}>
        {isKept ? t`Remove the location` : t`Keep the location`}
      </button>
    </span>
  )
}
