'use client'

import { HoldfastError } from '@holdfast/api/contract/errors'
import { type TimeServersView, timeServersChange, timeServersSchema } from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import { Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { Facts } from '../../../components/details/facts.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { TextAreaField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { DirectOnly } from '../../../components/page/direct-only.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { ClockCard } from './clock-card.tsx'
import { listText } from './list-text.ts'
import { PlatformNotice } from './platform-notice.tsx'

const refetchMs = 5000
const schema = z.object({ version: timeServersChange.shape.version, servers: listText(timeServersSchema) })
const valuesOf = ({ version, servers }: TimeServersView) => ({ version, servers: servers.join('\n') })

function statusOf({ status, servers, current }: TimeServersView) {
  if (status === 'reached') return t`Synchronised`
  if (servers.length > 0 || current !== null)
    return <StatusLabel status="warning">{t`No time server responds`}</StatusLabel>
  return status === 'none' ? t`Unknown` : t`Not synchronised`
}

/** A node's clock and time servers. */
export function TimeTab({ node }: { node: string }) {
  const may = useAllowed()
  return (
    <Stack hasGutter>
      <DirectOnly node={node} tab="time" title={t`To set or confirm its clock, connect to ${node} directly.`}>
        <ClockCard />
      </DirectOnly>
      {may('machine.timeServers') && <TimeServersCard node={node} />}
    </Stack>
  )
}

function TimeServersCard({ node }: { node: string }) {
  const time = useQuery(trpc.machine.timeServers.queryOptions({ node }, polling(refetchMs)))
  const view = time.data
  if (view === undefined)
    return <QueryState query={time} loading={t`Loading the time servers`} height="16rem" />
  return (
    <TitledCard title={t`Time synchronisation`} className="hf-form-card">
      <Stack hasGutter>
        <Facts
          label={t`Time synchronisation`}
          facts={[
            { term: t`System time`, value: formatDateTime(view.clock) },
            { term: t`Status`, value: statusOf(view) },
            { term: t`Current server`, value: view.current },
          ]}
        />
        <PlatformNotice platform={view.platform} subject="time" />
        {view.platform === 'appliance' && <ServersForm node={node} view={view} />}
      </Stack>
    </TitledCard>
  )
}

function ServersForm({ node, view }: { node: string; view: TimeServersView }) {
  const may = useAllowed()
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: valuesOf(view),
    isReadOnly: !may('machine.setTimeServers'),
    load: async () => valuesOf(await api.machine.timeServers.query({ node })),
    send: async (changed) => {
      let saved = await api.machine.setTimeServers.mutate({ node, ...changed })
      while (saved.change?.isPending) {
        await new Promise((resolve) => setTimeout(resolve, refetchMs))
        saved = await api.machine.timeServers.query({ node })
      }
      queryClient.setQueryData(trpc.machine.timeServers.queryKey({ node }), saved)
      if (saved.change?.problem) throw new HoldfastError('conflict', saved.change.problem)
      if (saved.servers.join() !== [...new Set(changed.servers)].join())
        throw new HoldfastError('busy', t`The machine has not saved the time servers. Try again.`)
      toasts.success(t`Time servers saved`)
      return valuesOf(saved)
    },
  })
  return (
    <EditForm form={form}>
      <TextAreaField
        field={form.field('servers')}
        label={t`Time servers (NTP)`}
        help={t`Up to 8 IP addresses or host names, one per line. Servers from DHCP are tried after these.`}
        rows={3}
      />
    </EditForm>
  )
}
