'use client'
import { kindOfFile, voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { PauseIcon } from '@patternfly/react-icons/dist/esm/icons/pause-icon'
import { PlayIcon } from '@patternfly/react-icons/dist/esm/icons/play-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useEffect, useState } from 'react'
import { useStore } from 'zustand'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { paths } from '../../../lib/paths.ts'
import { type Attachment, noProgress } from '../../../live/uploads/file-upload.ts'
import { uploadText } from '../../../live/uploads/upload-text.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { VoicePlayer } from '../voice/voice-player.tsx'
import { FileIcon } from './file-icon.tsx'
import css from './files.module.css'
import { SentPicture } from './sent-picture.tsx'

interface UploadListProps {
  files: readonly Attachment[]
  /** Whether the message can still be changed. */
  isDraft: boolean
}

/** Files on their way: how far each is, and what can be done where one does not go on. */
export const UploadList = ({ files, isDraft }: UploadListProps) =>
  files.length > 0 && (
    <ul className={css.uploads} aria-label={t`Attached files`}>
      {files.map((file) => (
        <Upload key={file.key} file={file} isDraft={isDraft} />
      ))}
    </ul>
  )

function Upload({ file, isDraft }: { file: Attachment; isDraft: boolean }) {
  const { key, name, size, failure, isPaused } = file
  const { outbox, uploads } = useMessaging()
  const progress = useStore(uploads.progress, (all) => all[key] ?? noProgress)
  const isRunning = file.id === null && failure === null
  const seconds = voiceNoteSeconds(file)
  const remove = () => {
    uploads.takeBack([file])
    outbox.detach(key)
  }
  return (
    <li className={css.upload}>
      <Mark key={progress.picture} file={file} picture={progress.picture} />
      <div className={css.fileText}>
        <span className={css.name} dir="auto" title={name}>
          {name}
        </span>
        {isDraft && seconds !== null && <Recording file={file} seconds={seconds} />}
        {failure === null ? (
          <span className={css.facts}>
            {(isRunning && progress.delay) || uploadText({ ...file, ...progress })}
          </span>
        ) : (
          <span className={css.failure} role="alert">
            {failure}{' '}
            {isDraft && (
              <button
                type="button"
                className="hf-link"
                onClick={() => outbox.updateAttachment(key, { failure: null })}
              >
                <Trans>Try again</Trans>
              </button>
            )}
          </span>
        )}
        {isDraft && <Metadata file={file} onKeep={(keeps) => uploads.keepMetadata(file, keeps)} />}
        {isRunning && (
          <progress
            className="hf-progress"
            max={100}
            aria-label={t`Upload of ${{ name }}`}
            value={size === 0 ? 0 : (progress.sent / size) * 100}
          />
        )}
      </div>
      {isRunning && (
        <IconButton
          icon={isPaused ? <PlayIcon /> : <PauseIcon />}
          label={isPaused ? t`Resume ${{ name }}` : t`Pause ${{ name }}`}
          onClick={() => outbox.updateAttachment(key, { isPaused: !isPaused })}
        />
      )}
      {(isDraft || failure !== null) && (
        <IconButton icon={<TimesIcon />} label={t`Remove ${{ name }}`} onClick={remove} />
      )}
    </li>
  )
}

/** A picture as it is, other files by the sign of their kind. */
function Mark({ file: { type, id, begun }, picture }: { file: Attachment; picture: string | null }) {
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

/** Plays a voice note from the browser's own copy. */
function Recording({ file: { key, size, type }, seconds }: { file: Attachment; seconds: number }) {
  const { outbox } = useMessaging()
  const [src, setSrc] = useState<string | null>(null)
  useEffect(() => {
    const address = outbox.content({ key, size, type }).then(
      (content) => content && URL.createObjectURL(content),
      () => null,
    )
    void address.then(setSrc)
    return () => void address.then((each) => each && URL.revokeObjectURL(each))
  }, [outbox, key, size, type])
  return src && <VoicePlayer src={src} seconds={seconds} tabIndex={0} />
}

/** Says that an image is sent without its metadata, and lets the person decide. */
function Metadata({ file, onKeep }: { file: Attachment; onKeep: (keeps: boolean) => void }) {
  if (file.metadata === null) return null
  const isKept = file.metadata === 'kept'
  return (
    <span className={css.facts}>
      {isKept
        ? t`Its location and other metadata are kept.`
        : t`Any location and other metadata are removed.`}{' '}
      <button type="button" className="hf-link" onClick={() => onKeep(!isKept)}>
        {isKept ? t`Remove the metadata` : t`Send the original`}
      </button>
    </span>
  )
}
