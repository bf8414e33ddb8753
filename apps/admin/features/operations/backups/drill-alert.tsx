'use client'

import { t } from '@lingui/core/macro'
import { Alert, AlertActionLink } from '@patternfly/react-core'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'

async function endDrill(): Promise<void> {
  await api.backups.endDrill.mutate()
  await queryClient.invalidateQueries(trpc.backups.status.pathFilter())
}

export function DrillAlert() {
  const mayEnd = useAllowed()('backups.endDrill')
  const [isConfirming, setConfirming] = useState(false)
  return (
    <>
      <Alert
        variant="warning"
        isInline
        title={t`This node is a restore drill`}
        actionLinks={
          mayEnd && <AlertActionLink onClick={() => setConfirming(true)}>{t`End drill…`}</AlertActionLink>
        }
      >
        {t`Backup copies, alert mail, outgoing webhooks, audit forwarding and discovery are paused.`}
      </Alert>
      {isConfirming && (
        <ConfirmDialog
          title={t`Make this the live node?`}
          confirm={t`End drill`}
          isDanger
          run={endDrill}
          onClose={() => setConfirming(false)}
        >
          {t`Shut down the previous node first. Everything that is paused resumes, and webhooks deliver the messages written during the drill.`}
        </ConfirmDialog>
      )}
    </>
  )
}
