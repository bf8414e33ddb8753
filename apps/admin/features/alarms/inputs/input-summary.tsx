'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { Endpoints } from './input-card.tsx'
import { inputTitles } from './input-text.ts'

const refreshMs = 3000

/** Whether this node can receive a device's alarms. The link opens a new tab, so that the surrounding dialog keeps its content. */
export function InputSummary() {
  const mayChange = useAllowed()('nodeConfig.set')
  const query = useQuery(trpc.nodeConfig.inputs.queryOptions({}, polling(refreshMs)))
  const view = query.data
  if (view === undefined) return <FailureAlert error={query.error} />
  const { node } = view
  const listening = view.inputs?.filter(({ state }) => state === 'listening') ?? []
  const isOff = listening.length === 0
  return (
    <Alert
      variant={isOff ? 'warning' : 'info'}
      isInline
      component="h2"
      title={isOff ? t`All inputs of ${node} are off` : t`Addresses for the equipment`}
    >
      {isOff ? (
        <p>
          <Trans>This node receives no alarms until the equipment’s protocol is turned on.</Trans>
        </p>
      ) : (
        <Facts
          label={t`Inputs`}
          facts={(view.inputs ?? []).map((input) => ({
            term: inputTitles[input.key],
            value: input.state === 'listening' ? <Endpoints view={view} input={input} /> : t`Off`,
          }))}
        />
      )}
      <p>
        {!mayChange && t`An owner, operator or installer can turn on an input.`}{' '}
        <a href={paths.nodes(node, 'inputs')} target="_blank" rel="noreferrer">
          <Trans>Open the inputs in a new tab</Trans>
        </a>
      </p>
    </Alert>
  )
}
