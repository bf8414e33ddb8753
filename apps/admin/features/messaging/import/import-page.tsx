'use client'

import { type ImportView, isImportRunning } from '@holdfast/api/contract/imports'
import { t } from '@lingui/core/macro'
import { PageSection, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatBytes, formatDateTime } from '../../../lib/format.ts'
import { settingsHelp } from '../../../lib/help.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { ExportUpload } from './export-upload.tsx'
import { ImportDetail } from './import-detail.tsx'
import { ImportStateLabel, storeImport } from './import-state.tsx'

const pollMs = { running: 1000, idle: 10_000 } as const

const pollMsOf = (views: (ImportView | undefined)[] = []): number =>
  views.some((view) => view && isImportRunning(view.state)) ? pollMs.running : pollMs.idle

const columns: Column<ImportView>[] = [
  { key: 'file', title: t`File`, cell: ({ fileName }) => fileName, modifier: 'breakWord' },
  { key: 'size', title: t`Size`, cell: ({ size }) => formatBytes(size), modifier: 'nowrap' },
  { key: 'state', title: t`Status`, cell: ({ state }) => <ImportStateLabel state={state} /> },
  { key: 'created', title: t`Uploaded`, cell: ({ createdAt }) => formatDateTime(createdAt) },
  { key: 'by', title: t`Owner`, cell: ({ by }) => by },
]

export function ImportPage() {
  const [selectedId, select] = useSelectedId()
  const [isUploading, setIsUploading] = useState(false)
  const list = useQuery(trpc.imports.list.queryOptions(undefined, polling(pollMsOf)))
  const id = selectedId ?? (list.data?.find(({ state }) => isImportRunning(state)) ?? list.data?.[0])?.id
  const shown = useQuery(
    trpc.imports.status.queryOptions(
      { id: id ?? '' },
      { enabled: id !== undefined, ...polling<ImportView>((view) => pollMsOf([view])) },
    ),
  )
  const uploaded = (view: ImportView) => {
    storeImport(view)
    select(view.id)
  }
  return (
    <>
      <PageHeader
        isSection
        help={settingsHelp.import}
        title={t`Import`}
        description={t`People, channels and history from Mattermost, Slack or Rocket.Chat.`}
      />
      <PageSection>
        <Stack hasGutter>
          <ExportUpload onUploading={setIsUploading} onUploaded={uploaded} />
          <FailureAlert error={list.error ?? shown.error} />
          {shown.data && !isUploading && <ImportDetail key={shown.data.id} view={shown.data} />}
          {list.data?.some((view) => view.id !== id) && !isUploading && (
            <TitledCard title={t`All imports`}>
              <DataTable
                label={t`All imports`}
                columns={columns}
                rows={list.data}
                rowKey={(view) => view.id}
                empty={{ title: t`No imports`, body: null }}
                openKey={id ?? null}
                onOpen={(view) => select(view.id)}
              />
            </TitledCard>
          )}
        </Stack>
      </PageSection>
    </>
  )
}
