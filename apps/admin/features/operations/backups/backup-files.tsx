'use client'

import type { FailedBackupTest } from '@holdfast/api/contract/backup-test'
import { type BackupFile, type BackupStatus, contentText } from '@holdfast/api/contract/backups'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, ExpandableSection, Progress, Stack, StackItem } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { downloadFrom } from '../../../lib/download.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatBytes, formatNumber } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { translateText } from '../../../lib/text/translate-text.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { TestDialog } from './test-dialog.tsx'

const columns: Column<BackupFile>[] = [
  {
    key: 'age',
    title: t`Age`,
    cell: (row) => <RelativeTime at={row.createdAt === 0 ? null : row.createdAt} never={t`unknown`} />,
    sort: (row) => row.createdAt,
  },
  {
    key: 'file',
    title: t`File`,
    cell: (row) => row.file,
    sort: (row) => row.file,
    modifier: 'breakWord',
    width: 30,
  },
  {
    key: 'node',
    title: t`Node`,
    cell: (row) => row.nodeName,
    sort: (row) => row.nodeName,
    modifier: 'nowrap',
  },
  {
    key: 'size',
    title: t`Size`,
    cell: (row) => (
      <>
        {formatBytes(row.bytes)}
        {row.problem === null && (
          <div className="hf-subtle">{translateText(contentText(row.files, formatBytes))}</div>
        )}
      </>
    ),
    sort: (row) => row.bytes,
  },
  {
    key: 'proven',
    title: t`Last test`,
    cell: (row) =>
      row.problem ?? (row.failedTest ? <StatusLabel status="failed" /> : <RelativeTime at={row.provenAt} />),
    sort: (row) => row.provenAt,
    modifier: 'breakWord',
  },
]

const buttonColumn = (
  key: string,
  title: string,
  onClick: (row: BackupFile) => void,
  isDisabled = false,
): Column<BackupFile> => ({
  key,
  title,
  isTitleHidden: true,
  modifier: 'fitContent',
  cell: (row) =>
    row.problem === null && (
      <Button variant="secondary" size="sm" isDisabled={isDisabled} onClick={() => onClick(row)}>
        {title}
      </Button>
    ),
})

const technicalColumns: Column<BackupFile>[] = [
  { key: 'file', title: t`File`, cell: (row) => row.file, modifier: 'breakWord' },
  { key: 'index', title: t`Log index`, cell: (row) => formatNumber(row.index), sort: (row) => row.index },
]

/** What the node's folder holds, with making one now. */
export function BackupFiles({ status, mayCreate }: { status: BackupStatus; mayCreate: boolean }) {
  const { running, failure } = status
  const list = useQuery(trpc.backups.list.queryOptions())
  const create = useMutation(
    trpc.backups.create.mutationOptions({
      onSettled: () => void queryClient.invalidateQueries(trpc.backups.status.pathFilter()),
    }),
  )
  const may = useAllowed()
  const [asked, setAsked] = useState<BackupFile | null>(null)
  const [tested, setTested] = useState<BackupFile | null>(null)
  const [doubted, setDoubted] = useState<{ test: FailedBackupTest; start: () => void } | null>(null)
  const download = ({ file, failedTest }: BackupFile, query = '') => {
    const start = () => downloadFrom(paths.backup(file) + query, file)
    if (failedTest) setDoubted({ test: failedTest, start })
    else start()
  }
  const isRunning = running !== null
  const newest = status.last[0]?.sha256
  // biome-ignore lint/correctness/useExhaustiveDependencies: the list changes when one begins, ends or is made elsewhere
  useEffect(() => {
    void queryClient.invalidateQueries(trpc.backups.list.pathFilter())
  }, [isRunning, newest])
  return (
    <Stack hasGutter>
      {/* After a conflict, the page shows the backup that is already in progress. */}
      <FailureAlert
        error={create.error && failureOf(create.error).code === 'conflict' ? null : create.error}
      />
      {failure !== null && !isRunning && (
        <Alert variant="danger" isInline title={t`The last backup failed`}>
          <RenderedText text={failure.text ?? failure.message} /> (<RelativeTime at={failure.at} />)
        </Alert>
      )}
      {running !== null && (
        <Progress
          title={running.step === 'copying' ? t`Copying the database` : t`Compressing and encrypting`}
          value={running.totalBytes === 0 ? 0 : (running.doneBytes / running.totalBytes) * 100}
        />
      )}
      {mayCreate && (
        <StackItem>
          <BusyButton
            variant="secondary"
            onClick={({ detail: clicks }) => clicks < 2 && create.mutate()}
            isDisabled={isRunning}
            isBusy={create.isPending}
          >
            <Trans>Back up now</Trans>
          </BusyButton>
        </StackItem>
      )}
      <DataTable
        label={t`Backups`}
        columns={[
          ...columns,
          ...(may('backups.test') ? [buttonColumn('test', t`Test`, setTested, Boolean(status.testing))] : []),
          ...(may('backups.download') ? [buttonColumn('download', t`Download`, download)] : []),
        ]}
        rows={list.data?.files}
        rowKey={(row) => row.file}
        actions={(row) => [
          ...(may('backups.download') && row.files !== null && row.files.count > 0
            ? [
                {
                  title: t`Download without files`,
                  onClick: () => download(row, '?files=no'),
                },
              ]
            : []),
          ...(may('backups.remove') ? [{ title: t`Delete…`, onClick: () => setAsked(row) }] : []),
        ]}
        error={list.error}
        onRetry={() => void list.refetch()}
        initialSort={{ key: 'age', direction: 'desc' }}
        empty={{ title: t`No backups yet`, body: t`This node’s backups are listed here.` }}
      />
      {list.data !== undefined && list.data.files.length > 0 && (
        <ExpandableSection toggleText={t`Technical details`}>
          <DataTable
            label={t`Log indexes`}
            columns={technicalColumns}
            rows={list.data.files}
            rowKey={(row) => row.file}
            initialSort={{ key: 'index', direction: 'desc' }}
            empty={{ title: t`No backups yet`, body: '' }}
          />
        </ExpandableSection>
      )}
      {tested !== null && <TestDialog backup={tested} onClose={() => setTested(null)} />}
      {doubted !== null && (
        <ConfirmDialog
          title={t`Download a backup that failed its test?`}
          confirm={t`Download`}
          isDanger
          run={async () => doubted.start()}
          onClose={() => setDoubted(null)}
        >
          <RenderedText text={doubted.test.text ?? doubted.test.message} />
        </ConfirmDialog>
      )}
      {asked !== null && (
        <ConfirmDialog
          title={t`Delete this backup?`}
          confirm={t`Delete`}
          isDanger
          run={async () => {
            await api.backups.remove.mutate({ file: asked.file })
            await queryClient.invalidateQueries(trpc.backups.list.pathFilter())
          }}
          onClose={() => setAsked(null)}
        >
          {t`${{ file: asked.file }} will be deleted from this node. Copies stored elsewhere are not affected.`}
        </ConfirmDialog>
      )}
    </Stack>
  )
}
