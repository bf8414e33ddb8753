'use client'

import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** Restarts the Holdfast service of a node, after a confirmation. Hidden from roles that may not. */
export function RestartButton({ node }: { node: string }) {
  const may = useAllowed()
  const [isAsking, setAsking] = useState(false)
  if (!may('nodes.restart')) return null
  return (
    <>
      <Button variant="secondary" onClick={() => setAsking(true)}>
        <Trans>Restart service…</Trans>
      </Button>
      {isAsking && <RestartDialog node={node} onClose={() => setAsking(false)} />}
    </>
  )
}

export function RestartDialog({ node, onClose }: { node: string; onClose: () => void }) {
  const toasts = useToasts()
  const plan = useQuery(trpc.nodes.restartPlan.queryOptions({ node }, { gcTime: 0, retry: false }))
  const warning = plan.data ? textOf(plan.data, 'warning') : null
  return (
    <ConfirmDialog
      title={t`Restart Holdfast on ${node}?`}
      confirm={warning === null ? t`Restart` : t`Restart anyway`}
      isDanger={warning !== null}
      isReady={plan.isSuccess}
      run={async () => {
        await api.nodes.restart.mutate({ node, force: warning !== null })
        toasts.success(t`${node} is restarting`)
      }}
      onClose={onClose}
    >
      <Stack hasGutter>
        <p>
          <Trans>
            The service restarts and reads its settings again. Clients of this node disconnect briefly and
            reconnect automatically. The machine keeps running.
          </Trans>
        </p>
        {warning !== null && <Alert variant="warning" isInline title={<RenderedText text={warning} />} />}
        <FailureAlert error={plan.error} />
      </Stack>
    </ConfirmDialog>
  )
}
