'use client'

import type { FileCheck, FilesAtNode, RunningUpload, ScannerState } from '@holdfast/api/contract/stored-files'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Stack, StackItem, Title } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatBytes, formatNumber, formatPercent } from '../../../lib/format.ts'

const refetchMs = 5000

interface NodeRow {
  node: string
  state: FilesAtNode | null
}
type UploadRow = RunningUpload & { node: string }

const nodeColumns: Column<NodeRow>[] = [
  { key: 'node', title: t`Node`, cell: (row) => row.node, sort: (row) => row.node },
  {
    key: 'files',
    title: t`Files`,
    cell: ({ state }) => (state === null ? <StatusLabel status="unreachable" /> : formatNumber(state.files)),
  },
  {
    key: 'missing',
    title: t`Missing`,
    cell: ({ state }) => state !== null && formatNumber(state.missing),
  },
  {
    key: 'scanner',
    title: t`Malware scanner`,
    cell: ({ state }) => state !== null && <Scanner scanner={state.scanner} />,
    modifier: 'breakWord',
    width: 25,
  },
  {
    key: 'check',
    title: t`Last integrity check`,
    cell: ({ state }) => state !== null && <Check check={state.check} />,
    modifier: 'breakWord',
    width: 35,
  },
]

const uploadColumns: Column<UploadRow>[] = [
  {
    key: 'person',
    title: t`Person`,
    cell: (row) => <Ellipsis text={row.personName} />,
    modifier: 'truncate',
    width: 30,
  },
  { key: 'node', title: t`Node`, cell: (row) => row.node, modifier: 'nowrap' },
  {
    key: 'done',
    title: t`Progress`,
    cell: ({ done, size }) =>
      t`${{ done: formatBytes(done) }} of ${{ size: formatBytes(size) }} (${{ percent: formatPercent((done / Math.max(1, size)) * 100) }})`,
    modifier: 'nowrap',
  },
  {
    key: 'expires',
    title: t`Expires`,
    cell: (row) => <RelativeTime at={row.expiresAt} />,
    modifier: 'nowrap',
  },
]

/** What each node has, and what is on its way to it. */
export function NodesFiles() {
  const nodes = useQuery(trpc.storedFiles.nodes.queryOptions(undefined, polling(refetchMs)))
  const uploads = nodes.data?.flatMap(({ node, state }) =>
    (state?.uploads ?? []).map((upload) => ({ ...upload, node })),
  )
  const failure = { error: nodes.error, onRetry: () => void nodes.refetch() }
  return (
    <Stack hasGutter>
      <DataTable
        label={t`Nodes`}
        columns={nodeColumns}
        rows={nodes.data}
        rowKey={(row) => row.node}
        {...failure}
        empty={{ title: t`No nodes`, body: t`The facility’s nodes are listed here.` }}
      />
      {uploads !== undefined && (
        <StackItem>
          <Title headingLevel="h2" size="md">
            <Trans>Uploads in progress</Trans>
          </Title>
          <DataTable
            label={t`Uploads in progress`}
            columns={uploadColumns}
            rows={uploads}
            rowKey={(row) => row.id}
            empty={{
              title: t`No uploads in progress`,
              body: t`An interrupted upload can be resumed for 1 day.`,
            }}
          />
        </StackItem>
      )}
    </Stack>
  )
}

function Scanner({ scanner }: { scanner: ScannerState | null }) {
  if (scanner === null)
    return (
      <span className="hf-subtle">
        <Trans>none</Trans>
      </span>
    )
  if (!scanner.answers) return <StatusLabel status="alert">{t`Not responding`}</StatusLabel>
  if (scanner.signaturesAt === null) return t`Signatures of unknown age`
  return (
    <Trans>
      Signatures published <RelativeTime at={scanner.signaturesAt} />
    </Trans>
  )
}

function Check({ check }: { check: FileCheck | null }) {
  if (check === null)
    return (
      <span className="hf-subtle">
        <Trans>none yet</Trans>
      </span>
    )
  const { startedAt, finishedAt, files, bytes, repaired, lost } = check
  return (
    <>
      {finishedAt === null ? (
        <Trans>
          In progress, started <RelativeTime at={startedAt} />
        </Trans>
      ) : (
        <RelativeTime at={finishedAt} />
      )}
      , {plural(files, { one: '# file', other: '# files' })}, {formatBytes(bytes)}
      {repaired > 0 && <>, {t`${{ count: formatNumber(repaired) }} repaired`}</>}{' '}
      {lost.length > 0 && (
        <StatusLabel status="alert">{t`${{ count: formatNumber(lost.length) }} damaged`}</StatusLabel>
      )}
    </>
  )
}
