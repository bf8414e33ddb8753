'use client'

import { sameTimeMs, type TimeView } from '@holdfast/api/contract/time'
import { Alert, Card, CardBody, CardTitle, Content, Flex, FlexItem, Skeleton } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { BusyButton } from '../../components/busy-button.tsx'
import { Facts } from '../../components/facts.tsx'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { useToasts } from '../../components/toasts.tsx'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { formatDateTime } from '../../lib/format.ts'
import { useAllowed } from '../session/use-session.ts'

const refetchMs = 5000
const servers: Record<TimeView['timeServer'], string> = {
  reached: 'keeps the clock',
  'not-reached': 'does not answer',
  none: 'none',
}

/** What the clocks say, and the way to set or confirm them. */
export function ClockCard() {
  const may = useAllowed()
  const toasts = useToasts()
  const time = useQuery({ ...trpc.time.read.queryOptions(), refetchInterval: refetchMs })
  const change = useMutation({
    mutationFn: (how: { by: 'set' | 'confirm'; at: number }) => api.time[how.by].mutate({ at: how.at }),
    onSuccess: (view) => {
      queryClient.setQueryData(trpc.time.read.queryKey(), view)
      toasts.success('The time is confirmed', formatDateTime(view.facility))
    },
  })
  const view = time.data
  if (view === undefined)
    return time.error ? (
      <FailureAlert error={time.error} onRetry={() => void time.refetch()} />
    ) : (
      <Skeleton height="10rem" screenreaderText="Loading the clock" />
    )
  const here = Date.now()
  const isOff = Math.abs(view.clock - here) > sameTimeMs
  const isOdd = Math.abs(view.clock - view.clocks) > sameTimeMs
  const isOpen =
    Math.abs(view.facility - view.clocks) > sameTimeMs || view.facility - view.certain > sameTimeMs
  const mayChange = may('time.confirm')
  return (
    <Card className="hf-form-card">
      <CardTitle component="h2">Clock</CardTitle>
      <CardBody>
        <Facts
          label="Clock"
          facts={[
            { term: 'This node', value: formatDateTime(view.clock) },
            ...(isOdd ? [{ term: 'Most nodes', value: formatDateTime(view.clocks) }] : []),
            { term: 'This computer', value: formatDateTime(here) },
            { term: 'Time of new messages', value: formatDateTime(view.facility) },
            { term: 'Time server', value: servers[view.timeServer] },
          ]}
        />
        {change.error && <FailureAlert error={change.error} />}
        {isOff && (
          <Alert
            variant="warning"
            isInline
            component="h3"
            className="hf-gap-above"
            title="The clocks of this node and of this computer differ"
          >
            {view.advice ?? 'Set the node’s clock if this computer is right.'}
          </Alert>
        )}
        {isOpen && !isOff && (
          <Content component="p" className="hf-gap-above">
            Nobody has confirmed this time since the node was off or its clock was set. Until then old
            messages are kept for longer.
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
                {isOff ? 'Set the node to this computer’s time' : 'The time is right'}
              </BusyButton>
            </FlexItem>
          </Flex>
        )}
      </CardBody>
    </Card>
  )
}
