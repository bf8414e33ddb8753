'use client'

import { type NodeSetting, originAfterRestart, settingsTrialMs } from '@holdfast/api/contract/node-config'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, ModalBody, ModalFooter, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { formatDuration } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useNodeName } from '../../../session/use-node-name.ts'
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
  const config = useQuery(trpc.nodeConfig.get.queryOptions({ node }, { staleTime: 0, retry: false }))
  const restartedWith = useRef<NodeSetting[] | null>(null)
  const [onTrial, setOnTrial] = useState<NodeSetting[] | null>(null)
  if (onTrial !== null) return <ConfirmationStep node={node} settings={onTrial} onClose={onClose} />
  return (
    <ConfirmDialog
      title={t`Restart Holdfast on ${node}?`}
      confirm={warning === null ? t`Restart` : t`Restart anyway`}
      isDanger={warning !== null}
      isReady={plan.isSuccess && config.isFetchedAfterMount}
      run={async () => {
        await api.nodes.restart.mutate({ node, force: warning !== null })
        if (config.data?.trial) restartedWith.current = config.data.settings
        else toasts.success(t`${node} is restarting`)
      }}
      onClose={() => (restartedWith.current === null ? onClose() : setOnTrial(restartedWith.current))}
    >
      <Stack hasGutter>
        <p>
          <Trans>
            The service restarts and reads its settings again. Clients of this node disconnect briefly and
            reconnect automatically. The machine keeps running.
          </Trans>
        </p>
        {config.data?.trial && <p>{trialNote()}</p>}
        {warning !== null && <Alert variant="warning" isInline title={<RenderedText text={warning} />} />}
        <FailureAlert error={plan.error} />
      </Stack>
    </ConfirmDialog>
  )
}

const trialNote = (): string =>
  t`The new settings could cut people off, so the node reverts them unless you confirm them within ${{ duration: formatDuration(settingsTrialMs) }} of the restart.`

/** Leads to the confirmation, which is at another address if this page's own node moves. */
function ConfirmationStep({
  node,
  settings,
  onClose,
}: {
  node: string
  settings: NodeSetting[]
  onClose: () => void
}) {
  const { origin } = window.location
  const url = new URL(
    paths.nodes(node, 'settings'),
    useNodeName() === node ? originAfterRestart(origin, settings) : origin,
  )
  const hostname = url.host
  return (
    <Dialog title={t`${node} is restarting`} variant="small" onClose={onClose}>
      <ModalBody>{trialNote()}</ModalBody>
      <ModalFooter>
        <Button component="a" href={url.href} target="_blank" rel="noreferrer">
          <Trans>Confirm at {hostname}</Trans>
        </Button>
        <Button variant="link" onClick={onClose}>
          <Trans>Close</Trans>
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
