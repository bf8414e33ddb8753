'use client'

import { limits } from '@holdfast/api/contract/limits'
import { hasExposedTokens, type ResourceView } from '@holdfast/api/contract/ownership'
import { plural, t } from '@lingui/core/macro'
import { Button, Checkbox, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BulkAction } from '../../../components/bulk/bulk.ts'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { Link } from '../../../components/link.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { kindTitles, Owner, ownedBy, resourceTitle } from './owner.tsx'

const refresh = () => queryClient.invalidateQueries(trpc.ownership.list.pathFilter())

const takeOver = (rows: readonly ResourceView[], keepTokens = false) =>
  api.ownership.takeOver.mutate({ ids: rows.map(({ id }) => id), keepTokens })

const consequences = (
  <Content component="p">
    {t`What is paused sends data again, including what was queued meanwhile, so check its destination first.`}
  </Content>
)

const takeOverAll: BulkAction<ResourceView> = {
  key: 'takeOver',
  title: t`Take over`,
  question: (count) => plural(count, { one: 'Take over # item?', other: 'Take over # items?' }),
  body: consequences,
  skip: (row) => {
    if (!row.mayTakeOver) return t`You already own it, or may not set it up.`
    return hasExposedTokens(row) ? t`The previous owner may still have its token.` : null
  },
  run: (row) => takeOver([row]),
  batch: { size: limits.listRows, run: (rows) => takeOver(rows) },
}

/** The page on which a resource is changed or removed. Null: the caller's role may not see it. */
function pageOf({ id, kind, destination }: ResourceView, mayConfigure: boolean): string | null {
  if (kind === 'program' || kind === 'webhook') return paths.equipment(id, 'settings')
  if (kind === 'delivery-rule' || kind === 'mail-relay')
    return mayConfigure ? paths.alerts('notifications') : null
  if (destination === null) return null
  return kind === 'audit-forwarding' ? paths.audit() : paths.backups()
}

export function OwnershipTab() {
  const may = useAllowed()
  const { data, error, refetch } = useQuery(trpc.ownership.list.queryOptions({}))
  const [chosen, setChosen] = useState<ResourceView | null>(null)
  const columns: Column<ResourceView>[] = [
    {
      key: 'name',
      title: t`Name`,
      modifier: 'breakWord',
      cell: (row) => {
        const page = pageOf(row, may('alerts.config'))
        return (
          <>
            {page === null ? resourceTitle(row) : <Link href={page}>{resourceTitle(row)}</Link>}
            {row.id !== row.kind && <div className="hf-subtle">{kindTitles[row.kind]}</div>}
          </>
        )
      },
    },
    { key: 'destination', title: t`Sends to`, modifier: 'breakWord', cell: (row) => row.destination ?? '–' },
    { key: 'owner', title: ownedBy, cell: (row) => <Owner of={row} /> },
    {
      key: 'takeOver',
      title: t`Take over`,
      isTitleHidden: true,
      modifier: 'fitContent',
      cell: (row) =>
        row.mayTakeOver && (
          <Button variant="secondary" size="sm" onClick={() => setChosen(row)}>{t`Take over`}</Button>
        ),
    },
  ]
  return (
    <>
      <p>
        {t`Each of these belongs to the person who set it up. If that person is suspended, demoted or erased, it sends no data until someone takes it over. Sources keep ringing.`}
      </p>
      <DataTable
        label={t`Ownership`}
        columns={columns}
        rows={data}
        rowKey={({ id }) => id}
        error={error}
        onRetry={() => void refetch()}
        empty={{
          title: t`Nothing has an owner yet`,
          body: t`Programs, webhooks, delivery rules and outgoing connections are listed here.`,
        }}
        bulk={{
          actions: may('ownership.takeOver') ? [takeOverAll] : [],
          nameOf: resourceTitle,
          onDone: refresh,
        }}
      />
      {chosen && <TakeOverDialog resource={chosen} onClose={() => setChosen(null)} />}
    </>
  )
}

function TakeOverDialog({ resource, onClose }: { resource: ResourceView; onClose: () => void }) {
  const [keepTokens, setKeepTokens] = useState(false)
  return (
    <ConfirmDialog
      title={t`Take over ${{ name: resourceTitle(resource) }}?`}
      confirm={t`Take over`}
      run={() => takeOver([resource], keepTokens).then(refresh)}
      onClose={onClose}
    >
      {resource.destination !== null && (
        <Content component="p">{t`It sends data to ${{ destination: resource.destination }}.`}</Content>
      )}
      {consequences}
      {hasExposedTokens(resource) && (
        <>
          <Content component="p">
            {t`The previous owner may still have its token.`}{' '}
            <Link href={paths.equipment(resource.id, 'settings')}>{t`Create a new token instead`}</Link>
          </Content>
          <Checkbox
            id="keep-tokens"
            label={t`The previous owner has no copy of the token`}
            isChecked={keepTokens}
            onChange={(_event, isOn) => setKeepTokens(isOn)}
          />
        </>
      )}
    </ConfirmDialog>
  )
}
