'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Grid, GridItem, Stack, Title } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { Link } from '../../../components/link.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { RefusedSenders } from '../../alarms/equipment/senders/refused-senders.tsx'
import { InputCard } from '../../alarms/inputs/input-card.tsx'
import { firewallNotes } from '../../alarms/inputs/input-text.ts'

/** An installer watches this page while triggering a test alarm. */
const refreshMs = 3000

/** The ports on which a node receives alarms from devices. */
export function InputsTab({ node }: { node: string }) {
  const may = useAllowed()
  const query = useQuery(trpc.nodeConfig.inputs.queryOptions({ node }, polling(refreshMs)))
  const state = <QueryState query={query} loading={t`Loading the inputs`} height="20rem" />
  const view = query.data
  if (view === undefined) return state
  if (view.inputs === null)
    return (
      <Alert variant="info" isInline component="h2" title={t`Gateways have no inputs`}>
        <Trans>Send syslog, SNMP traps, mail and MQTT to a core node or an edge node.</Trans>
      </Alert>
    )
  return (
    <Stack hasGutter>
      {state}
      <p>
        <Trans>An input accepts alarms only from the addresses of connected equipment.</Trans>{' '}
        {firewallNotes[view.platform]}{' '}
        {may('tokens.create') && (
          <Link href={paths.equipment()}>
            <Trans>Connect equipment</Trans>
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
      <RefusedSenders views={[view]} />
    </Stack>
  )
}
