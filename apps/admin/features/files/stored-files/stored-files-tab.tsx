'use client'

import { plural, t } from '@lingui/core/macro'
import { Flex, Stack, ToggleGroup, ToggleGroupItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { TargetHistory } from '../../../components/audit/target-history.tsx'
import { DetailDrawer } from '../../../components/details/detail-drawer.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatBytes } from '../../../lib/format.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { FileDetail } from './file-detail.tsx'
import { fileTitle } from './file-title.ts'
import { HeldFiles } from './held-files.tsx'
import { LargestFiles } from './largest-files.tsx'
import { NodesFiles } from './nodes-files.tsx'
import { UsageTable } from './usage-table.tsx'

const views = { files: t`Files`, channels: t`Channels`, people: t`People`, nodes: t`Nodes` }
type View = keyof typeof views

/** The files of messages, and their disk use by channel, person and node. */
export function StoredFilesTab({ frame }: { frame: (content: ReactNode) => ReactNode }) {
  const may = useAllowed()
  const [selectedId, select] = useSelectedId()
  const [view, setView] = useState<View>('files')
  const usage = useQuery(trpc.storedFiles.usage.queryOptions())
  const detail = useQuery(
    trpc.storedFiles.get.queryOptions({ id: selectedId ?? '' }, { enabled: selectedId !== null }),
  )
  const held = useQuery(
    trpc.storedFiles.held.queryOptions(undefined, {
      enabled: may('storedFiles.held'),
    }),
  )
  const file = detail.data
  const { channels = [], people = [], channelBytes = null, personBytes = null } = usage.data ?? {}
  const panels: Record<View, ReactNode> = {
    files: (
      <Stack hasGutter>
        {held.data !== undefined && <HeldFiles files={held.data} onOpen={(row) => select(row.id)} />}
        <LargestFiles selectedId={selectedId} onSelect={select} />
        <p className="hf-subtle">{t`A file’s name is visible only to people who can read the file.`}</p>
      </Stack>
    ),
    channels: (
      <UsageTable kind="Channels" rows={channels} limitBytes={channelBytes} pathOf={paths.channels} />
    ),
    people: <UsageTable kind="People" rows={people} limitBytes={personBytes} pathOf={paths.people} />,
    nodes: <NodesFiles />,
  }
  return (
    <DetailDrawer
      isOpen={selectedId !== null}
      title={file ? fileTitle(file) : t`File`}
      status={file && file.held !== null && <StatusLabel status="alert">{t`Quarantined`}</StatusLabel>}
      onClose={() => select(null)}
      detail={
        <Stack hasGutter>
          <QueryState query={detail} loading={t`Loading the file`} />
          {file && <FileDetail file={file} />}
          {file && may('audit.search') && <TargetHistory target={file.id} />}
        </Stack>
      }
    >
      {frame(
        <>
          <Flex alignItems={{ default: 'alignItemsCenter' }}>
            <ToggleGroup aria-label={t`File views`} isCompact>
              {(Object.keys(views) as View[]).map((key) => (
                <ToggleGroupItem
                  key={key}
                  text={views[key]}
                  isSelected={key === view}
                  onChange={() => {
                    setView(key)
                    select(null)
                  }}
                />
              ))}
            </ToggleGroup>
            <p className="hf-subtle">
              {usage.data &&
                t`${{ size: formatBytes(usage.data.bytes) }} in ${plural({ count: usage.data.files }, { one: '# file', other: '# files' })}`}
            </p>
          </Flex>
          <FailureAlert error={usage.error} onRetry={() => void usage.refetch()} />
          {panels[view]}
        </>,
      )}
    </DetailDrawer>
  )
}
