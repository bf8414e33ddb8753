'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useState } from 'react'
import { Notice, NoticeButton } from '../../components/notice/notice.tsx'
import { useStoreStatus } from '../../live/offline/message-store.ts'
import { useIsOutdated } from '../../live/offline/service-worker.ts'

/** Says that the browser cannot store messages, or that the node serves another build. */
export function OfflineNotices() {
  const hasFailed = useStoreStatus() === 'failed'
  const isOutdated = useIsOutdated()
  const [isDismissed, setIsDismissed] = useState(false)
  return (
    <>
      {hasFailed && !isDismissed && (
        <Notice
          kind="storage"
          title={t`This browser’s storage is full or unavailable`}
          actions={<NoticeButton onClick={() => setIsDismissed(true)}>{t`Close`}</NoticeButton>}
        >
          <Trans>
            Drafts and unsent messages are kept only while this tab is open. Free some space on this device,
            or allow this site to store data.
          </Trans>
        </Notice>
      )}
      {isOutdated && (
        <Notice
          kind="status"
          title={t`Holdfast was updated`}
          actions={<NoticeButton onClick={() => window.location.reload()}>{t`Reload`}</NoticeButton>}
        />
      )}
    </>
  )
}
