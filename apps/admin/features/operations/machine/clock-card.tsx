'use client'

import { sameTimeMs, type TimeView } from '@holdfast/api/contract/time'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Content, Flex, FlexItem } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { useAllowed } from '../../../session/use-session.ts'

const refetchMs = 5000
const servers: Record<TimeView['timeServer'], string> = {
  reached: t`Synchronised`,
  'not-reached': t`Not responding`,
  none: t`None`,
}

/** What the clocks say, and the way to set or confirm them. */
export function ClockCard() {
  const may = useAllowed()
  const toasts = useToasts()
  const time = useQuery({ ...trpc.time.read.queryOptions(), ...polling(refetchMs) })
  const change = useMutation({
    mutationFn: (how: { by: 'set' | 'confirm'; at: number }) => api.time[how.by].mutate({ at: how.at }),
    onSuccess: (view) => {
      queryClient.setQueryData(trpc.time.read.queryKey(), view)
      toasts.success(t`Time confirmed`, formatDateTime(view.facility))
    },
  })
  const view = time.data
  if (view === undefined) return <QueryState query={time} loading={t`Loading the clock`} height="10rem" />
  const here = Date.now()
  const isOff = Math.abs(view.clock - here) > sameTimeMs
  const isOdd = Math.abs(view.clock - view.clocks) > sameTimeMs
  const isOpen =
    Math.abs(view.facility - view.clocks) > sameTimeMs || view.facility - view.certain > sameTimeMs
  const mayChange = may('time.confirm')
  return (
    <TitledCard title={t`Clock`} className="hf-form-card">
      <Facts
        label={t`Clock`}
        facts={[
          { term: t`This node`, value: formatDateTime(view.clock) },
          ...(isOdd ? [{ term: t`Majority of nodes`, value: formatDateTime(view.clocks) }] : []),
          { term: t`This computer`, value: formatDateTime(here) },
          { term: t`Time for new messages`, value: formatDateTime(view.facility) },
          // Other roles have the card "Time synchronisation".
          { term: t`Time server`, value: !may('machine.timeServers') && servers[view.timeServer] },
        ]}
      />
      {change.error && <FailureAlert error={change.error} />}
      {isOff && (
        <Alert
          variant="warning"
          isInline
          component="h3"
          className="hf-gap-above"
          title={t`The node’s clock differs from this computer’s`}
        >
          {view.advice ?? t`If this computer’s time is correct, set the node’s clock.`}
        </Alert>
      )}
      {isOpen && !isOff && (
        <Content component="p" className="hf-gap-above">
          <Trans>
            The time has not been confirmed since the node was powered off or its clock was set. Until it is
            confirmed, old messages are kept longer.
          </Trans>
        </Content>
      )}
      {mayChange && (isOff ? view.canSet : isOpen) && (
        <Flex className="hf-gap-above">
          <FlexItem>
            <BusyButton
              variant="secondary"
              isBusy={change.isPending}
              onClick={() => change.mutate({ by: isOff ? 'set' : 'confirm', at: Date.now() })}
            >
              {isOff ? t`Set the node to this computer’s time` : t`Confirm time`}
            </BusyButton>
          </FlexItem>
        </Flex>
      )}
    </TitledCard>
  )
}
