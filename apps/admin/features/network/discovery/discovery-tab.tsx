'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Card, CardBody, CardTitle, Skeleton, Stack, StackItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { DirectOnly } from '../../../components/page/direct-only.tsx'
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
    return node.error ? (
      <FailureAlert error={node.error} onRetry={() => void node.refetch()} />
    ) : (
      <Skeleton height="20rem" screenreaderText={t`Loading the node’s settings`} />
    )
  return (
    <Stack hasGutter>
      <StackItem>
        <Card className="hf-form-card">
          <CardTitle component="h2">
            <Trans>Node discovery</Trans>
          </CardTitle>
          <CardBody>
            {!mayChange && (
              <Alert
                variant="info"
                isInline
                className="hf-gap-below"
                title={t`Only an owner, operator or installer can change these settings.`}
              />
            )}
            <DiscoveryForm settings={node.data} isReadOnly={!mayChange} />
          </CardBody>
        </Card>
      </StackItem>
      <StackItem>
        <Card>
          <CardTitle component="h2">
            <Trans>Network interfaces</Trans>
            <p className="hf-subtle hf-lead">
              <Trans>By default, the node is announced only on the facility’s local network.</Trans>
            </p>
          </CardTitle>
          <CardBody>
            <InterfacesTable rows={node.data.interfaces} />
          </CardBody>
        </Card>
      </StackItem>
      {may('discovery.dns') && (
        <StackItem>
          <DnsCard />
        </StackItem>
      )}
      {may('discovery.peers') && (
        <StackItem>
          <Card>
            <CardTitle component="h2">
              <Trans>Discovered nodes</Trans>
            </CardTitle>
            <CardBody>
              <PeersTable />
            </CardBody>
          </Card>
        </StackItem>
      )}
    </Stack>
  )
}
