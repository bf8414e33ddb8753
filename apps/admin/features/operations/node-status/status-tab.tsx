'use client'

import { t } from '@lingui/core/macro'
import { Grid, GridItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { NodeCharts } from './node-charts.tsx'
import { DiskHealthFacts, DiskUse } from './node-disk.tsx'
import { NodeFacts, TechnicalFacts } from './node-facts.tsx'
import { NodeJobs } from './node-jobs.tsx'

const refreshMs = 5000

export function StatusTab({ node }: { node: string }) {
  const query = useQuery(trpc.nodeStatus.get.queryOptions({ node }, polling(refreshMs)))
  const view = query.data
  const state = <QueryState query={query} loading={t`Loading the node status`} height="16rem" />
  if (view === undefined) return state
  return (
    <Grid hasGutter>
      {query.isError && <GridItem>{state}</GridItem>}
      <FactCard title={t`Node`}>
        <NodeFacts view={view} />
      </FactCard>
      <FactCard title={t`Disk use`}>
        <DiskUse view={view} />
      </FactCard>
      <FactCard title={t`Background jobs`} md={12}>
        <NodeJobs node={node} />
      </FactCard>
      <GridItem>
        <NodeCharts node={node} />
      </GridItem>
      <FactCard title={t`Disk health`}>
        <DiskHealthFacts health={view.disk.health} />
      </FactCard>
      <FactCard title={t`Technical details`}>
        <TechnicalFacts view={view} />
      </FactCard>
    </Grid>
  )
}

function FactCard({ title, md = 6, children }: { title: string; md?: 6 | 12; children: ReactNode }) {
  return (
    <GridItem md={md}>
      <TitledCard title={title} isCompact isFullHeight>
        {children}
      </TitledCard>
    </GridItem>
  )
}
