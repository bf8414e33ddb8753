'use client'

import { cancellableStates, type SiteView } from '@holdfast/api/contract/site-updates'
import { sizeText } from '@holdfast/api/contract/size-text'
import { t } from '@lingui/core/macro'
import { Button, Flex, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { SiteBundleUpload } from './site-bundle-upload.tsx'
import { SiteUpdateStatus } from './site-update-status.tsx'

const refreshMs = 5_000
const roleTitles = { edge: t`Edge node`, relay: t`Relay`, gateway: t`Gateway` }

type Step = 'send' | 'install' | 'cancel'
const canSend = (site: SiteView) => site.whyNotSend === null
const canInstall = (site: SiteView) => site.whyNotInstall === null
const canCancel = ({ update }: SiteView) => update !== null && cancellableStates.includes(update.state)

/** The versions of the edge nodes and relays, and their updates from the core. */
export function SiteUpdates() {
  const mayUpdate = useAllowed()('siteUpdates.install')
  const list = useQuery(trpc.siteUpdates.list.queryOptions(undefined, polling(refreshMs)))
  const [question, setQuestion] = useState<{ step: Step; sites: SiteView[] } | null>(null)
  if (list.data === undefined) return <FailureAlert error={list.error} onRetry={() => void list.refetch()} />
  const { bundle, sites } = list.data
  if (sites.length === 0) return null
  const columns: Column<SiteView>[] = [
    { key: 'name', title: t`Name`, cell: (site) => site.name, sort: (site) => site.name },
    { key: 'role', title: t`Type`, cell: (site) => roleTitles[site.role], modifier: 'nowrap' },
    {
      key: 'link',
      title: t`Status`,
      cell: (site) => <StatusLabel status={site.isConnected ? 'online' : 'unreachable'} />,
    },
    { key: 'version', title: t`Version`, cell: (site) => site.version, sort: (site) => site.version },
    {
      key: 'update',
      title: t`Latest update`,
      cell: (site) => <SiteUpdateStatus site={site} storedVersion={bundle?.version ?? null} />,
      width: 45,
    },
  ]
  const ask = (step: Step, chosen: SiteView[]) => () => setQuestion({ step, sites: chosen })
  const actions = (site: SiteView) => [
    { title: t`Send bundle…`, isDisabled: !canSend(site), onClick: ask('send', [site]) },
    { title: t`Install…`, isDisabled: !canInstall(site), onClick: ask('install', [site]) },
    { title: t`Cancel update…`, isDisabled: !canCancel(site), onClick: ask('cancel', [site]) },
  ]
  return (
    <>
      <TitledCard
        title={t`Edge nodes and relays`}
        description={
          bundle === null
            ? t`The core keeps the bundle that it installs for the sites. You can also upload one here.`
            : t`The core stores Holdfast ${{ version: bundle.version }} (${{ size: sizeText(bundle.bytes) }}) for the sites. Send it first, and install it when a restart suits the site.`
        }
      >
        <Stack hasGutter>
          {mayUpdate && (
            <>
              <SiteBundleUpload />
              <Flex gap={{ default: 'gapSm' }}>
                <Button isDisabled={!sites.some(canSend)} onClick={ask('send', sites.filter(canSend))}>
                  {t`Send to all sites…`}
                </Button>
                <Button
                  isDisabled={!sites.some(canInstall)}
                  onClick={ask('install', sites.filter(canInstall))}
                >
                  {t`Install at all ready sites…`}
                </Button>
              </Flex>
            </>
          )}
          <DataTable
            label={t`Edge nodes and relays`}
            columns={columns}
            rows={sites}
            rowKey={(site) => site.id}
            empty={{ title: '', body: '' }}
            {...(mayUpdate && { actions })}
          />
        </Stack>
      </TitledCard>
      {question && <StepDialog {...question} bundle={bundle?.id ?? ''} onClose={() => setQuestion(null)} />}
    </>
  )
}

interface StepDialogProps {
  step: Step
  sites: SiteView[]
  bundle: string
  onClose: () => void
}

function StepDialog({ step, sites: chosen, bundle, onClose }: StepDialogProps) {
  const sites = chosen.map(({ id }) => id)
  const namesOf = (some: SiteView[]) => some.map(({ name }) => name).join(', ')
  const names = namesOf(chosen)
  const rolledBack = namesOf(chosen.filter(({ update }) => update?.wasRolledBack))
  const { text, call, ...words } = {
    send: {
      title: t`Send the bundle?`,
      confirm: t`Send`,
      text: t`The bundle is sent to ${names}, behind messages and alarms and within each link’s file quota. Nothing is installed yet.`,
      call: () => api.siteUpdates.send.mutate({ bundle, sites }),
    },
    install: {
      title: t`Install the update?`,
      confirm: t`Install`,
      text: t`The update is installed now at ${names}. Each site restarts, and its clients get no messages or alarms until it is back. If the new version fails its health check, the site rolls back automatically.`,
      call: () => api.siteUpdates.install.mutate({ sites, again: rolledBack !== '' }),
    },
    cancel: {
      title: t`Cancel the update?`,
      confirm: t`Cancel update`,
      dismiss: t`Close`,
      text: t`${names} deletes its copy of the bundle, and any alert about this update ends.`,
      call: () => api.siteUpdates.cancel.mutate({ sites }),
    },
  }[step]
  const run = () => call().finally(() => queryClient.invalidateQueries(trpc.siteUpdates.list.pathFilter()))
  return (
    <ConfirmDialog {...words} run={run} onClose={onClose}>
      <p>{text}</p>
      {step === 'install' && rolledBack !== '' && (
        <p>{t`This bundle was rolled back before at ${rolledBack}.`}</p>
      )}
    </ConfirmDialog>
  )
}
