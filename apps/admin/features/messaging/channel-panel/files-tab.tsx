'use client'
import { kindOfFile } from '@holdfast/api/contract/file-types'
import type { SentFile } from '@holdfast/api/contract/files'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { AngleDownIcon } from '@patternfly/react-icons/dist/esm/icons/angle-down-icon'
import { OutlinedCommentIcon } from '@patternfly/react-icons/dist/esm/icons/outlined-comment-icon'
import { lazy, useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { formatBytes, formatDate } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { smallPictureBytes } from '../../../lib/pictures/pictures.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { FileIcon } from '../../files/attachments/file-icon.tsx'
import { SentPicture } from '../../files/attachments/sent-picture.tsx'
import { useRefusal } from '../../files/attachments/use-refusal.ts'
import { useSentFiles } from '../../files/attachments/use-sent-files.ts'
import { isViewable } from '../../files/attachments/viewable.ts'
import { ActionRow } from './action-row.tsx'
import css from './channel.module.css'

const FileViewer = lazy(async () => ({
  default: (await import('../../files/viewer/file-viewer.tsx')).FileViewer,
}))

export function FilesTab({ channel }: { channel: ChannelState }) {
  const authorOf = useAuthorOf()
  const [viewed, setViewed] = useState<SentFile | null>(null)
  const { query, files } = useSentFiles(channel)
  return (
    <>
      <ul aria-label={t`Files`} className={css.list}>
        {files.map((file) => (
          <li key={`${file.seq} ${file.id}`}>
            <FileLink file={file} sender={authorOf(file.from).displayName} onView={() => setViewed(file)} />
            <IconButton
              label={t`Show the message with ${{ name: file.name }}`}
              icon={<OutlinedCommentIcon />}
              onClick={() => showMessage(channel.id, file.seq)}
            />
          </li>
        ))}
      </ul>
      {query.isPending && <p className={css.note}>{t`Loading…`}</p>}
      {query.isSuccess && files.length === 0 && (
        <p className={css.empty}>{t`Files that are sent in this conversation appear here.`}</p>
      )}
      <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
      {query.hasNextPage && (
        <ActionRow
          icon={<AngleDownIcon />}
          onClick={() => void query.fetchNextPage()}
        >{t`Show older files`}</ActionRow>
      )}
      {viewed && (
        <OnDemand onFailure={() => setViewed(null)}>
          <FileViewer channel={channel} opened={viewed} messages={[]} onClose={() => setViewed(null)} />
        </OnDemand>
      )}
    </>
  )
}

function FileLink({
  file,
  sender,
  onView,
}: {
  file: SentFile
  sender: string | undefined
  onView: () => void
}) {
  const [isRefused, refuse] = useRefusal()
  const unavailable = file.expired ? t`no longer available` : file.held && t`quarantined: may contain malware`
  const hasThumbnail =
    kindOfFile(file.type) === 'picture' && (file.preview !== undefined || file.size <= smallPictureBytes)
  const content = (
    <>
      <span className={css.thumbnail}>
        {hasThumbnail && !unavailable && !isRefused ? (
          <SentPicture src={paths.file(file.preview ?? file.id)} alt="" onRefused={refuse} />
        ) : (
          <FileIcon type={file.type} />
        )}
      </span>
      <span className={css.text}>
        <bdi>{file.name}</bdi>
        <small>
          {sender && (
            <>
              <bdi>{sender}</bdi> ·{' '}
            </>
          )}
          <bdi>{formatDate(file.at)}</bdi> · <bdi>{unavailable || formatBytes(file.size)}</bdi>
        </small>
      </span>
    </>
  )
  if (unavailable) return <span className={css.file}>{content}</span>
  if (isViewable(file))
    return (
      <button type="button" className={css.file} onClick={onView}>
        {content}
      </button>
    )
  const target =
    kindOfFile(file.type) === 'pdf' ? { target: '_blank', rel: 'noopener' } : { download: file.name }
  return (
    <a className={css.file} href={paths.file(file.id)} {...target}>
      {content}
    </a>
  )
}
