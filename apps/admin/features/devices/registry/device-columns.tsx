import { type DeviceView, deviceSite } from '@holdfast/api/contract/devices'
import { t } from '@lingui/core/macro'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { type CsvColumns, csvTime } from '../../../components/tables/export-button.tsx'
import { platformOf } from '../../../lib/text/platform-of.ts'

const text = (
  key: string,
  title: string,
  width: 10 | 15 | 20,
  of: (row: DeviceView) => string,
): Column<DeviceView> => ({
  key,
  title,
  width,
  cell: (row) => <Ellipsis text={of(row)} />,
  sort: of,
  modifier: 'truncate',
})

/** An approved device shows its presence. Offline is trouble only for a device that is expected to stay connected. */
function DeviceStatus({ device: { status, presence, offlineAlertMinutes } }: { device: DeviceView }) {
  if (status !== 'approved') return <StatusLabel status={status} />
  if (presence === 'offline' && offlineAlertMinutes)
    return <StatusLabel status="warning">{t`Offline`}</StatusLabel>
  return <StatusLabel status={presence} />
}

export const deviceColumns: Column<DeviceView>[] = [
  text('name', t`Device`, 20, (row) => row.name),
  text('person', t`Person`, 15, (row) => row.personDisplayName),
  {
    key: 'status',
    title: t`Status`,
    cell: (row) => <DeviceStatus device={row} />,
    sort: (row) => `${row.status} ${row.presence}`,
    modifier: 'nowrap',
  },
  {
    key: 'seen',
    title: t`Last seen`,
    cell: (row) => (row.presence === 'offline' ? <RelativeTime at={row.lastSeenAt} /> : t`now`),
    sort: (row) => row.lastSeenAt,
    modifier: 'nowrap',
  },
  text('site', t`Site`, 15, deviceSite),
  text('address', t`Address`, 15, (row) => row.lastConnection?.address ?? ''),
  text('platform', t`Platform`, 10, platformOf),
]

export const deviceCsv: CsvColumns<DeviceView> = {
  id: (row) => row.id,
  name: (row) => row.name,
  person: (row) => row.personName,
  displayName: (row) => row.personDisplayName,
  status: (row) => row.status,
  presence: (row) => row.presence,
  lastSeen: (row) => csvTime(row.lastSeenAt),
  site: deviceSite,
  address: (row) => row.lastConnection?.address ?? null,
  node: (row) => row.lastConnection?.node ?? null,
  client: (row) => row.lastConnection?.client ?? null,
  platform: (row) => row.platform,
  tags: (row) => row.tags.join(', '),
  offlineAlertMinutes: (row) => row.offlineAlertMinutes ?? null,
  enrolled: (row) => csvTime(row.enrolledAt),
  certificateExpires: (row) => csvTime(row.expiresAt),
  thumbprint: (row) => row.thumbprint,
}
