'use client'

import { t } from '@lingui/core/macro'
import { Alert, Stack, StackItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { DirectOnly } from '../../../components/page/direct-only.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { DiscoveryForm } from './discovery-form.tsx'
import { DnsCard } from './dns-card.tsx'
import { InterfacesTable } from './interfaces-table.tsx'
import { PeersTable } from './peers-table.tsx'

/** How a node makes itself known on the LAN, and which nodes it has found. */
export function DiscoveryTab({ node }: { node: string }) {
  return (
    <DirectOnly
      node={node}
      tab="discovery"
      title={t`To see or change its discovery settings, connect to ${node} directly.`}
    >
      <Discovery />
    </DirectOnly>
  )
}

function Discovery() {
  const may = useAllowed()
  const node = useQuery(trpc.settings.node.queryOptions())
  const mayChange = may('settings.updateNode')
  if (node.data === undefined)
    return <QueryState query={node} loading={t`Loading the node’s settings`} height="20rem" />
  return (
    <Stack hasGutter>
      <TitledCard title={t`Node discovery`} className="hf-form-card">
        {!mayChange && (
          <Alert
            variant="info"
            isInline
            className="hf-gap-below"
            title={t`Only an owner, operator or installer can change these settings.`}
          />
        )}
        <DiscoveryForm settings={node.data} isReadOnly={!mayChange} />
      </TitledCard>
      <TitledCard
        title={t`Network interfaces`}
        description={t`By default, the node is announced only on the facility’s local network.`}
      >
        <InterfacesTable rows={node.data.interfaces} />
      </TitledCard>
      {may('discovery.dns') && (
        <StackItem>
          <DnsCard />
        </StackItem>
      )}
      {may('discovery.peers') && (
        <TitledCard title={t`Discovered nodes`}>
          <PeersTable />
        </TitledCard>
      )}
    </Stack>
  )
}
