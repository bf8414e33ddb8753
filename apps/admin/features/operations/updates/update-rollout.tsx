'use client'

import { type RolloutView, rolloutPatienceMinutes } from '@holdfast/api/contract/updates'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, ProgressStep, ProgressStepper, Stack, StackItem } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { shownName } from '../../../lib/text/shown-name.ts'

const looks = {
  waiting: { variant: 'pending', text: t`Pending` },
  asked: { variant: 'info', text: t`Updating; clients fail over to the other nodes` },
  updated: { variant: 'success', text: t`Updated` },
  failed: { variant: 'danger', text: t`Failed` },
} as const

/** An update of the whole cluster: which node it has come to, and what became of it. */
export function UpdateRollout({ rollout, mayStop }: { rollout: RolloutView; mayStop: boolean }) {
  const stop = useMutation({
    mutationFn: () => api.updates.stopRollout.mutate(),
    onSuccess: () => queryClient.invalidateQueries(trpc.updates.status.pathFilter()),
  })
  const { state, version, nodes, reason } = rollout
  const isUnderWay = state === 'running' || state === 'stopping'
  return (
    <Stack hasGutter>
      <StackItem aria-live="polite">
        <Outcome rollout={rollout} />
      </StackItem>
      <ProgressStepper isVertical aria-label={t`Progress of the update to ${version}`}>
        {nodes.map((node) => (
          <ProgressStep
            key={node.nodeId}
            id={`rollout-${node.nodeId}`}
            titleId={`rollout-${node.nodeId}-title`}
            variant={looks[node.state].variant}
            isCurrent={node.state === 'asked'}
            description={node.reason ?? looks[node.state].text}
            aria-label={`${node.name}: ${looks[node.state].text}`}
          >
            {node.name}
          </ProgressStep>
        ))}
      </ProgressStepper>
      <FailureAlert error={stop.error} />
      {isUnderWay && mayStop && (
        <StackItem>
          <BusyButton
            variant="secondary"
            isDisabled={state === 'stopping'}
            isBusy={stop.isPending}
            onClick={() => stop.mutate()}
          >
            <Trans>Stop after this node</Trans>
          </BusyButton>
        </StackItem>
      )}
      {state === 'stopped' && reason !== null && (
        <Alert variant="info" isInline isPlain title={t`Nodes on the old and new versions work together.`}>
          <Trans>
            Fix the cause, then upload the bundle again. Nodes that already have the new version are skipped.
          </Trans>
        </Alert>
      )}
    </Stack>
  )
}

function Outcome({ rollout: { state, version, reason, waits, by } }: { rollout: RolloutView }) {
  if (state === 'done') return <Alert variant="success" isInline title={t`All nodes run ${version}`} />
  if (state === 'stopped')
    return (
      <Alert
        variant="warning"
        isInline
        title={t`The update to ${version} stopped: ${{ reason: reason ?? '' }}`}
      />
    )
  if (state === 'stopping')
    return <Alert variant="info" isInline title={t`The update will stop after the current node`} />
  if (waits !== null)
    return (
      <Alert variant="warning" isInline title={t`The update to ${version} is paused: ${{ reason: waits }}`}>
        <Trans>
          The update resumes automatically as soon as possible. It stops if it is still blocked after{' '}
          {ph({ minutes: rolloutPatienceMinutes })} minutes. Bundle transfers get more time.
        </Trans>
      </Alert>
    )
  return (
    <Alert variant="info" isInline title={t`Updating to ${version}, one node at a time`}>
      <Trans>
        Started by {ph({ name: shownName(by) })}. The update continues even if you close this page or are
        redirected to another node.
      </Trans>
    </Alert>
  )
}
