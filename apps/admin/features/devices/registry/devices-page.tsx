'use client'

import type { DeviceView } from '@holdfast/api/contract/devices'
import { plural, t } from '@lingui/core/macro'
import { Button, PageSection, Stack, ToggleGroup, ToggleGroupItem } from '@patternfly/react-core'
import { LaptopIcon } from '@patternfly/react-icons/dist/esm/icons/laptop-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { TargetHistory } from '../../../components/audit/target-history.tsx'
import { DetailDrawer } from '../../../components/details/detail-drawer.tsx'
import { DetailPart } from '../../../components/details/detail-part.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { DataTable } from '../../../components/tables/data-table.tsx'
import { ExportButton } from '../../../components/tables/export-button.tsx'
import { TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { useTableFilters } from '../../../components/tables/use-table-filters.ts'
import { api, trpc } from '../../../lib/api.ts'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { PersonPicker, type Picked } from '../../identity/pickers/person-picker.tsx'
import { ConnectionTimeline } from './connection-timeline.tsx'
import { deviceColumns, deviceCsv } from './device-columns.tsx'
import {
  ApproveDialog,
  EditDeviceDialog,
  OfflineAlertDialog,
  RevokeDialog,
  refreshDevices,
} from './device-dialogs.tsx'
import { DeviceFacts } from './device-facts.tsx'
import css from './devices.module.css'
import { PendingDevices } from './pending-devices.tsx'
import { useDeviceActions } from './use-device-actions.tsx'
import { useMayDecide } from './use-may-decide.ts'

const pendingShown = 20
const views = [
  ['offline', t`Offline`],
  ['approved', t`Approved`],
  ['pending', t`Pending`],
  ['revoked', t`Revoked`],
] as const

interface Filters {
  text: string
  person: Picked[]
}

function setParameter(name: string, value: string | null): void {
  const address = new URL(window.location.href)
  if (value === null) address.searchParams.delete(name)
  else address.searchParams.set(name, value)
  changeQuery(address, { replace: true })
}

export function DevicesPage() {
  const may = useAllowed()
  const mayDecide = useMayDecide()
  const now = useNow()
  const [selectedId, select] = useSelectedId()
  const [approving, setApproving] = useState<DeviceView | null>(null)
  const [revoking, setRevoking] = useState<DeviceView | null>(null)
  const [editing, setEditing] = useState<DeviceView | null>(null)
  const [alerting, setAlerting] = useState<DeviceView | null>(null)
  const bulkActions = useDeviceActions()
  const { filters, change, query, table } = useTableFilters<Filters>({ text: '', person: [] })
  const address = usePageQuery()
  const view = views.find(([name]) => name === address.get('filter'))?.[0]
  const setView = (name: string | null) => {
    setParameter('filter', name)
    // Returns to the first page.
    change({})
  }
  const criteria = {
    text: query.text,
    person: filters.person[0]?.id,
    ...(view === 'offline' ? { offline: true } : { status: view }),
  }
  const loadPage = (page: { offset: number; limit: number }) =>
    api.devices.list.query({ ...criteria, ...page })
  const list = useQuery(
    trpc.devices.list.queryOptions({ ...query, ...criteria }, { placeholderData: keepPreviousData }),
  )
  const pending = useQuery(trpc.devices.list.queryOptions({ status: 'pending', limit: pendingShown }))
  const detail = useQuery(
    trpc.devices.get.queryOptions({ id: selectedId ?? '' }, { enabled: selectedId !== null }),
  )
  const device = detail.data
  // The QR code on an enrolling browser leads here.
  const linked =
    address.has('approve') && device?.status === 'pending' && mayDecide.approve(device) ? device : null
  const toApprove = approving ?? linked
  const closeApproval = () => {
    setApproving(null)
    if (address.has('approve')) setParameter('approve', null)
  }
  const { onClearFilters, ...listed } = table(list)
  const clearFilters = () => {
    onClearFilters?.()
    setView(null)
  }
  const decide = (row: DeviceView) => [
    ...(row.status === 'pending' && mayDecide.approve(row)
      ? [{ title: t`Approve…`, isPrimary: true, onClick: () => setApproving(row) }]
      : []),
    ...(row.status !== 'revoked' && mayDecide.update(row)
      ? [{ title: t`Edit…`, onClick: () => setEditing(row) }]
      : []),
    ...(row.status === 'approved' && mayDecide.setOfflineAlert(row)
      ? [{ title: t`Offline alert…`, onClick: () => setAlerting(row) }]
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
          {device && device.status !== 'pending' && (
            <DetailPart title={t`Connections`}>
              <ConnectionTimeline id={device.id} now={now} />
            </DetailPart>
          )}
          {device && may('audit.search') && <TargetHistory target={device.id} />}
        </Stack>
      }
    >
      <PageHeader
        title={t`User devices`}
        description={t`Enrolled devices, and when each was last connected.`}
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
            columns={deviceColumns}
            {...listed}
            onClearFilters={onClearFilters || view ? clearFilters : undefined}
            bulk={{
              actions: bulkActions,
              nameOf: (row) => row.name,
              filters: criteria,
              loadPage,
              onDone: refreshDevices,
            }}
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
                placeholder={t`Name, site, address, tag`}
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
                  {views.map(([name, title]) => (
                    <ToggleGroupItem
                      key={name}
                      text={title}
                      isSelected={view === name}
                      onChange={(_event, isOn) => setView(isOn ? name : null)}
                    />
                  ))}
                </ToggleGroup>
                <ExportButton
                  name="devices"
                  columns={deviceCsv}
                  loadPage={loadPage}
                  rowKey={(row) => row.id}
                />
              </TableToolbar>
            }
          />
        </Stack>
      </PageSection>
      {toApprove !== null && <ApproveDialog device={toApprove} onClose={closeApproval} />}
      {alerting !== null && <OfflineAlertDialog device={alerting} onClose={() => setAlerting(null)} />}
      {revoking !== null && <RevokeDialog device={revoking} onClose={() => setRevoking(null)} />}
      {editing !== null && <EditDeviceDialog device={editing} onClose={() => setEditing(null)} />}
    </DetailDrawer>
  )
}
