'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, AlertActionCloseButton, AlertActionLink } from '@patternfly/react-core'
import { useState } from 'react'
import { useIsOutdated } from './service-worker.ts'
import { useStoreStatus } from './use-offline-store.ts'

/** Says that the browser cannot store messages, or that the node serves another build. */
export function OfflineNotices() {
  const hasFailed = useStoreStatus() === 'failed'
  const isOutdated = useIsOutdated()
  const [isDismissed, setIsDismissed] = useState(false)
  return (
    <>
      {hasFailed && !isDismissed && (
        <Alert
          variant="warning"
          isInline
          isLiveRegion
          title={t`This browser’s storage is full or unavailable`}
          actionClose={<AlertActionCloseButton aria-label={t`Close`} onClose={() => setIsDismissed(true)} />}
        >
          <Trans>
            Drafts and unsent messages are kept only while this tab is open. Free some space on this device,
            or allow this site to store data.
          </Trans>
        </Alert>
      )}
      {isOutdated && (
        <Alert
          variant="info"
          isInline
          title={t`Holdfast was updated`}
          actionLinks={
            <AlertActionLink onClick={() => window.location.reload()}>{t`Reload`}</AlertActionLink>
          }
        />
      )}
    </>
  )
}
