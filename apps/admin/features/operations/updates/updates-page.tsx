'use client'

import type { UpdateEventView, UpdateStatusView } from '@holdfast/api/contract/updates'
import { t } from '@lingui/core/macro'
import { Alert, PageSection, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { SiteUpdates } from './site-updates.tsx'
import { UpdateInstaller } from './update-installer.tsx'
import { UpdateRollout } from './update-rollout.tsx'
import { UpdateSteps } from './update-steps.tsx'

const refreshMs = 5_000

const outcomes: Record<UpdateEventView['phase'], string> = {
  installed: t`Installed`,
  trial: t`Trial run`,
  confirmed: t`Confirmed`,
  'rolled-back': t`Rolled back`,
  refused: t`Rejected`,
  failed: t`Failed`,
}

const columns: Column<UpdateEventView>[] = [
  { key: 'at', title: t`Time`, cell: (row) => <RelativeTime at={row.at} />, sort: (row) => row.at },
  { key: 'phase', title: t`Status`, cell: (row) => outcomes[row.phase], sort: (row) => row.phase },
  { key: 'from', title: t`From`, cell: (row) => row.from },
  { key: 'to', title: t`To`, cell: (row) => row.to },
  { key: 'by', title: t`Started by`, cell: (row) => row.by, modifier: 'breakWord' },
  { key: 'reason', title: t`Reason`, cell: (row) => row.reason ?? '', modifier: 'breakWord', width: 35 },
]

const noBundles = {
  title: t`This installation does not support update bundles.`,
  body: t`The manual has the update steps for each installation type.`,
  help: 'operating/update',
}
/** Who updates what cannot install bundles by itself. */
const byOthers: Record<UpdateStatusView['kind'], { title: string; body: string; help: string }> = {
  appliance: noBundles,
  package: noBundles,
  container: {
    title: t`A container cannot update itself.`,
    body: t`Start the new image or, on Kubernetes, install the new chart.`,
    help: 'operating/update-containers',
  },
  program: {
    title: t`This node was built from source.`,
    body: t`Stop the node, build or install the new version, then start it.`,
    help: 'operating/install-checkout#updating',
  },
}

export function UpdatesPage() {
  return (
    <>
      <PageHeader
        title={t`Updates`}
        description={t`Install a signed update bundle. A version that fails its health check is rolled back.`}
      />
      <PageSection hasBodyWrapper={false}>
        <Updates />
      </PageSection>
    </>
  )
}

/** Which version runs, the results of earlier updates, and installing the next one. */
function Updates() {
  const may = useAllowed()
  const status = useQuery(trpc.updates.status.queryOptions(undefined, polling(refreshMs)))
  if (status.data === undefined)
    return <QueryState query={status} loading={t`Loading the update status`} height="20rem" />
  const { version, kind, slot, canInstall, requested, nodes, rollout, history } = status.data
  const isUnderWay = rollout?.state === 'running' || rollout?.state === 'stopping'
  return (
    <Stack hasGutter>
      <TitledCard
        title={`Holdfast ${version}`}
        description={slot && t`Running from slot ${slot}.`}
        className="hf-form-card"
      >
        {!isUnderWay && <UpdateSteps status={status.data} isOffline={status.isError} />}
        {isUnderWay ? (
          <UpdateRollout rollout={rollout} mayStop={may('updates.stopRollout')} />
        ) : !canInstall ? (
          <Alert variant="info" isInline title={byOthers[kind].title}>
            {byOthers[kind].body} <HelpLink section={byOthers[kind].help}>{t`Update steps`}</HelpLink>
          </Alert>
        ) : may('updates.install') ? (
          <UpdateInstaller isRequested={requested} nodes={nodes} />
        ) : (
          <Alert
            variant="info"
            isInline
            title={t`Only an owner, operator or installer can install updates.`}
          />
        )}
      </TitledCard>
      {rollout !== null && !isUnderWay && (
        <TitledCard title={t`Last cluster update`} className="hf-form-card">
          <UpdateRollout rollout={rollout} mayStop={false} />
        </TitledCard>
      )}
      <SiteUpdates />
      <TitledCard title={t`Update history`}>
        <DataTable
          label={t`Updates`}
          columns={columns}
          rows={history}
          rowKey={(row) => String(row.at)}
          empty={{
            title: t`No updates yet`,
            body: t`Updates installed on this machine are listed here.`,
          }}
        />
      </TitledCard>
    </Stack>
  )
}
