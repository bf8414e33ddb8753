'use client'

import { textOf } from '@holdfast/api/contract/text-fields'
import {
  faultsOf,
  type PathView,
  type TopologyNode,
  type TopologyView,
} from '@holdfast/api/contract/topology'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, List, ListItem } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { renderNodeText } from '../../../lib/text/node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import css from './topology.module.css'

/** Who has to reach whom, and whether they do: each line a node, each column one that it has to reach. */
const problemOf = (path: Pick<PathView, 'problem' | 'texts'>): string =>
  renderNodeText(textOf(path, 'problem') ?? '')

export function PathsCard({ view }: { view: TopologyView }) {
  const may = useAllowed()
  const test = useMutation({
    mutationFn: () => api.topology.test.mutate(),
    onSuccess: (fresh) => queryClient.setQueryData(trpc.topology.get.queryKey(), fresh),
  })
  const { nodes, paths } = view
  const targets = nodes.filter(({ id }) => paths.some(({ to }) => to === id))
  const columns: Column<TopologyNode>[] = [
    { key: 'from', title: t`From`, cell: (row) => row.name, modifier: 'breakWord' },
    ...targets.map(
      (to): Column<TopologyNode> => ({
        key: to.id,
        title: t`To ${{ name: to.name }}`,
        cell: (from) => <Ways ways={paths.filter((path) => path.from === from.id && path.to === to.id)} />,
      }),
    ),
  ]
  const nameOf = (wanted: string) => nodes.find(({ id }) => id === wanted)?.name ?? wanted
  const faults = faultsOf(paths.filter(({ state }) => state === 'closed'))
  // A silent node has the same problem on all its paths.
  const untested = [
    ...new Set(paths.filter(({ state }) => state === 'unknown').flatMap((path) => problemOf(path) || [])),
  ]
  return (
    <TitledCard title={t`Network paths`} isCompact>
      <Content component="p">
        <Trans>Every 10 minutes, each node tests the ports that it needs on the other nodes.</Trans>
      </Content>
      {may('topology.test') && (
        <Button
          variant="secondary"
          className="hf-gap-below"
          isLoading={test.isPending}
          isDisabled={test.isPending}
          onClick={() => test.mutate()}
        >
          <Trans>Test now</Trans>
        </Button>
      )}
      <FailureAlert error={test.error} />
      <DataTable
        label={t`Network paths`}
        columns={columns}
        rows={nodes.filter(({ id }) => paths.some(({ from }) => from === id))}
        rowKey={({ id }) => id}
        empty={{ title: t`No network paths`, body: t`No node needs to connect to another.` }}
      />
      {faults.length + untested.length > 0 && (
        <List className={css.faults}>
          {faults.map(({ from, to, ports, ...fault }) => (
            <ListItem key={[to, ports, fault.problem].join()}>
              <Trans>
                <strong>
                  {ph({ target: nameOf(to) })}, port {ph({ ports: ports.join(', ') })}
                </strong>{' '}
                from {ph({ sources: from.map(nameOf).join(', ') })}: {ph({ problem: problemOf(fault) })}
              </Trans>
            </ListItem>
          ))}
          {untested.map((problem) => (
            <ListItem key={problem}>{t`Not tested: ${problem}`}</ListItem>
          ))}
        </List>
      )}
    </TitledCard>
  )
}

/** The ports of one node as another reaches them. */
function Ways({ ways }: { ways: readonly PathView[] }) {
  if (ways.length === 0) return '–'
  const numbers = (state: PathView['state']) =>
    ways.filter((way) => way.state === state).map(({ number }) => number)
  const [closed, unknown] = [numbers('closed'), numbers('unknown')]
  if (closed.length > 0)
    return <StatusLabel status="alert">{t`${{ ports: closed.join(', ') }} closed`}</StatusLabel>
  if (unknown.length > 0) return <StatusLabel status="offline">{t`Unknown`}</StatusLabel>
  return <StatusLabel status="ok" />
}
