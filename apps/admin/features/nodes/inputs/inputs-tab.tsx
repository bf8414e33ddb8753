'use client'

import type { InputKey, Platform, RefusedSender } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Grid, GridItem, Skeleton, Stack, Title } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import Link from 'next/link'
import { type Column, DataTable } from '../../../components/data-table.tsx'
import { FailureAlert } from '../../../components/failure-alert.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../session/use-session.ts'
import { InputCard } from './input-card.tsx'
import { dropReasons, inputTitles } from './input-text.ts'

/** An installer watches this page while triggering a test alarm. */
const refreshMs = 3000

type Refusal = RefusedSender & { key: InputKey }

const columns: Column<Refusal>[] = [
  { key: 'address', title: t`Sender`, cell: ({ address }) => address },
  { key: 'input', title: t`Input`, cell: ({ key }) => inputTitles[key] },
  { key: 'reason', title: t`Reason`, cell: ({ reason }) => dropReasons[reason] ?? reason },
  { key: 'count', title: t`Count`, cell: ({ count }) => count },
  { key: 'lastAt', title: t`Last time`, cell: ({ lastAt }) => <RelativeTime at={lastAt} /> },
]

const firewallNotes: Record<Platform, string> = {
  appliance: t`The appliance opens its firewall for each input that is on.`,
  container: t`This node runs in a container, so each input’s port must also be published.`,
  package: t`Allow each input’s port in this machine’s firewall.`,
  program: t`Allow each input’s port in this machine’s firewall.`,
}

/** The ports on which a node receives alarms from devices. */
export function InputsTab({ node }: { node: string }) {
  const may = useAllowed()
  const query = useQuery(trpc.nodeConfig.inputs.queryOptions({ node }, { refetchInterval: refreshMs }))
  const failure = <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
  const view = query.data
  if (view === undefined)
    return query.error ? failure : <Skeleton height="20rem" screenreaderText={t`Loading the inputs`} />
  if (view.inputs === null)
    return (
      <Alert variant="info" isInline component="h2" title={t`Gateways have no inputs`}>
        <Trans>Send syslog, SNMP traps, mail and MQTT to a core node or an edge node.</Trans>
      </Alert>
    )
  const refusals = view.inputs
    .flatMap(({ key, refused }) => refused.map((sender) => ({ ...sender, key })))
    .toSorted((left, right) => right.lastAt - left.lastAt)
  return (
    <Stack hasGutter>
      {failure}
      <p>
        <Trans>An input accepts alarms only from the addresses of programs that post as a device.</Trans>{' '}
        {firewallNotes[view.platform]}{' '}
        {may('tokens.create') && (
          <Link href={paths.equipment()}>
            <Trans>Add a program</Trans>
          </Link>
        )}
      </p>
      <Grid hasGutter lg={6}>
        {view.inputs.map((input) => (
          <GridItem key={input.key}>
            <InputCard view={view} input={input} />
          </GridItem>
        ))}
      </Grid>
      <Title headingLevel="h2" size="md">
        <Trans>Refused senders</Trans>
      </Title>
      <DataTable
        label={t`Refused senders`}
        columns={columns}
        rows={refusals}
        rowKey={({ key, address, reason }) => `${key} ${address} ${reason}`}
        empty={{ title: t`No refused senders`, body: t`No input was dropped since the node started.` }}
      />
    </Stack>
  )
}
