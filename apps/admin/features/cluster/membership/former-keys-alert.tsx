'use client'

import type { ClusterView } from '@holdfast/api/contract/cluster'
import { formerKeysText } from '@holdfast/api/contract/former-keys'
import { spareVoters } from '@holdfast/api/contract/quorum'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, AlertActionLink } from '@patternfly/react-core'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { doneBy, refreshCluster } from './refresh.ts'

/** Says which nodes still accept the keys of removed ones, and replaces them where that waits for a person. */
export function FormerKeysAlert({ view }: { view: ClusterView }) {
  const may = useAllowed()
  const toasts = useToasts()
  const [isAsking, setAsking] = useState(false)
  const text = formerKeysText(view)
  if (text === null) return null
  const waits = spareVoters(view.voters) === 0 && may('cluster.renewKeys')
  return (
    <>
      <Alert
        variant="warning"
        isInline
        component="h2"
        title={t`Keys of removed nodes are still accepted`}
        {...(waits && {
          actionLinks: (
            <AlertActionLink onClick={() => setAsking(true)}>
              <Trans>Rotate keys now</Trans>
            </AlertActionLink>
          ),
        })}
      >
        <RenderedText text={text} />
      </Alert>
      {isAsking && (
        <ConfirmDialog
          title={t`Rotate the keys between the nodes?`}
          confirm={t`Rotate keys`}
          run={async () => {
            const by = await api.cluster.renewKeys.mutate()
            toasts.success(t`Key rotation started`, doneBy(by))
            void refreshCluster()
          }}
          onClose={() => setAsking(false)}
        >
          <Trans>
            Writes pause for a few seconds while each node restarts its etcd. Messages sent during that time
            are queued.
          </Trans>
        </ConfirmDialog>
      )}
    </>
  )
}
