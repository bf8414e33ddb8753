'use client'

import type { DeviceView } from '@holdfast/api/contract/devices'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  PageSection,
  Stack,
  StackItem,
  Title,
  ToggleGroup,
  ToggleGroupItem,
} from '@patternfly/react-core'
import { LaptopIcon } from '@patternfly/react-icons/dist/esm/icons/laptop-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { DetailDrawer } from '../../components/detail-drawer.tsx'
import { Ellipsis } from '../../components/ellipsis.tsx'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { TableToolbar } from '../../components/table-toolbar.tsx'
import { useNow } from '../../components/use-now.ts'
import { useTableFilters } from '../../components/use-table-filters.ts'
import { trpc } from '../../lib/api.ts'
import { useSelectedId } from '../../lib/use-selected-id.ts'
import { TargetHistory } from '../audit/target-history.tsx'
import { PersonPicker, type Picked } from '../people/person-picker.tsx'
import { useAllowed } from '../session/use-session.ts'
import { ApproveDialog, EditDeviceDialog, RevokeDialog } from './device-dialogs.tsx'
import { DeviceFacts } from './device-facts.tsx'
import css from './devices.module.css'
import { PendingDevices } from './pending-devices.tsx'
import { useMayDecide } from './use-may-decide.ts'

/** A device that somebody just enrolled shows up within this. */
const refetchMs = 5_000
const pendingShown = 20
const statuses = [
  ['approved', t`Approved`],
  ['pending', t`Pending`],
  ['revoked', t`Revoked`],
] as const

interface Filters {
  text: string
  status: (typeof statuses)[number][0] | ''
  person: Picked[]
}

const columns: Column<DeviceView>[] = [
  {
    key: 'name',
    title: t`Device`,
    cell: (row) => <Ellipsis text={row.name} />,
    sort: (row) => row.name,
    modifier: 'truncate',
    width: 25,
  },
  {
    key: 'person',
    title: t`Person`,
    cell: (row) => <Ellipsis text={row.personName} />,
    sort: (row) => row.personName,
    modifier: 'truncate',
    width: 15,
  },
  {
    key: 'status',
    title: t`Status`,
    cell: (row) => <StatusLabel status={row.status} />,
    sort: (row) => row.status,
    modifier: 'nowrap',
  },
  {
    key: 'platform',
    title: t`Platform`,
    cell: (row) => <Ellipsis text={row.platform} />,
    sort: (row) => row.platform,
    modifier: 'truncate',
    width: 15,
  },
  {
    key: 'site',
    title: t`Site`,
    cell: (row) => <Ellipsis text={row.site} />,
    sort: (row) => row.site,
    modifier: 'truncate',
    width: 20,
  },
  {
    key: 'seen',
    title: t`Last seen`,
    cell: (row) =>
      row.presence === 'offline' ? (
        <RelativeTime at={row.lastSeenAt} />
      ) : (
        <StatusLabel status={row.presence} />
      ),
    sort: (row) => row.lastSeenAt,
    modifier: 'nowrap',
  },
]

export function DevicesPage() {
  const may = useAllowed()
  const mayDecide = useMayDecide()
  const now = useNow()
  const [selectedId, select] = useSelectedId()
  const [approving, setApproving] = useState<DeviceView | null>(null)
  const [revoking, setRevoking] = useState<DeviceView | null>(null)
  const [editing, setEditing] = useState<DeviceView | null>(null)
  const { filters, change, query, table } = useTableFilters<Filters>({ text: '', status: '', person: [] })
  const list = useQuery(
    trpc.devices.list.queryOptions(
      { ...query, status: filters.status || undefined, person: filters.person[0]?.id },
      { refetchInterval: refetchMs, placeholderData: keepPreviousData },
    ),
  )
  const pending = useQuery(
    trpc.devices.list.queryOptions(
      { status: 'pending', limit: pendingShown },
      { refetchInterval: refetchMs },
    ),
  )
  const detail = useQuery(
    trpc.devices.get.queryOptions({ id: selectedId ?? '' }, { enabled: selectedId !== null }),
  )
  const device = detail.data
  const decide = (row: DeviceView) => [
    ...(row.status === 'pending' && mayDecide.approve(row)
      ? [{ title: t`Approve…`, isPrimary: true, onClick: () => setApproving(row) }]
      : []),
    ...(may('devices.update') && row.status !== 'revoked'
      ? [{ title: t`Edit…`, onClick: () => setEditing(row) }]
      : []),
    ...(row.status !== 'revoked' && mayDecide.revoke(row)
      ? [
          {
            title: row.status === 'pending' ? t`Reject…` : t`Revoke…`,
            isDanger: true,
            onClick: () => setRevoking(row),
          },
        ]
      : []),
  ]

  return (
    <DetailDrawer
      isOpen={selectedId !== null}
      title={device?.name ?? t`Device`}
      status={
        device && (
          <>
            <StatusLabel status={device.status} /> <StatusLabel status={device.presence} />
          </>
        )
      }
      onClose={() => select(null)}
      actions={
        device &&
        decide(device).map((action) => (
          <Button
            key={action.title}
            size="sm"
            variant={'isPrimary' in action ? 'primary' : 'secondary'}
            isDanger={'isDanger' in action}
            onClick={action.onClick}
          >
            {action.title}
          </Button>
        ))
      }
      detail={
        <Stack hasGutter>
          <FailureAlert error={detail.error} onRetry={() => void detail.refetch()} />
          {device && <DeviceFacts device={device} now={now} />}
          {device && may('audit.search') && (
            <StackItem>
              <Title headingLevel="h3" size="md">
                <Trans>History</Trans>
              </Title>
              <TargetHistory target={device.id} />
            </StackItem>
          )}
        </Stack>
      }
    >
      <PageHeader
        title={t`Devices`}
        description={t`Each device authenticates with its own key and receives a certificate only after approval.`}
      />
      <PageSection hasBodyWrapper={false}>
        <Stack hasGutter>
          {(pending.data?.total ?? 0) > 0 && pending.data && (
            <PendingDevices
              devices={pending.data.rows}
              total={pending.data.total}
              onOpen={(row) => select(row.id)}
              may={mayDecide}
              onApprove={setApproving}
              onRefuse={setRevoking}
            />
          )}
          <DataTable
            label={t`Devices`}
            columns={columns}
            {...table(list)}
            rowKey={(row) => row.id}
            onOpen={(row) => select(row.id)}
            openKey={selectedId}
            actions={decide}
            initialSort={{ key: 'name', direction: 'asc' }}
            empty={{
              title: t`No devices yet`,
              icon: LaptopIcon,
              body: t`Devices appear here when users enrol them, under Messages in the browser or with “holdfast login”.`,
            }}
            toolbar={
              <TableToolbar
                label={t`Search devices`}
                placeholder={t`Name, platform, site, tag`}
                text={filters.text}
                onText={(text) => change({ text })}
                found={
                  list.data && plural({ count: list.data.total }, { one: '# device', other: '# devices' })
                }
              >
                <div className={css.picker}>
                  <PersonPicker
                    label={t`Person`}
                    placeholder={t`Anyone`}
                    isSingle
                    picked={filters.person}
                    onChange={(person) => change({ person })}
                  />
                </div>
                <ToggleGroup aria-label={t`Status`}>
                  {statuses.map(([status, title]) => (
                    <ToggleGroupItem
                      key={status}
                      text={title}
                      isSelected={filters.status === status}
                      onChange={(_event, isOn) => change({ status: isOn ? status : '' })}
                    />
                  ))}
                </ToggleGroup>
              </TableToolbar>
            }
          />
        </Stack>
      </PageSection>
      {approving !== null && <ApproveDialog device={approving} onClose={() => setApproving(null)} />}
      {revoking !== null && <RevokeDialog device={revoking} onClose={() => setRevoking(null)} />}
      {editing !== null && <EditDeviceDialog device={editing} onClose={() => setEditing(null)} />}
    </DetailDrawer>
  )
}
