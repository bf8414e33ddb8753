'use client'

import type { NodeSettingsView } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'

type Interface = NodeSettingsView['interfaces'][number]

const columns: Column<Interface>[] = [
  {
    key: 'name',
    title: t`Interface`,
    cell: (row) => <span className="hf-code">{row.name}</span>,
    sort: (row) => row.name,
    width: 15,
  },
  {
    key: 'addresses',
    title: t`Addresses`,
    cell: (row) =>
      row.addresses.map((address) => (
        <div key={address} className="hf-code hf-code-wrap">
          {address}
        </div>
      )),
    width: 30,
  },
  {
    key: 'announced',
    title: t`Announced`,
    cell: (row) =>
      row.announced ? (
        <StatusLabel status="ok">{t`Yes`}</StatusLabel>
      ) : (
        <StatusLabel status="offline">{t`No`}</StatusLabel>
      ),
    sort: (row) => (row.announced ? 0 : 1),
    width: 15,
  },
  { key: 'reason', title: t`Reason`, cell: (row) => row.reason },
]

/** Each interface and why the node is or is not announced on it. */
export function InterfacesTable({ rows }: { rows: Interface[] }) {
  return (
    <DataTable
      label={t`Network interfaces`}
      columns={columns}
      rows={rows}
      rowKey={(row) => row.name}
      initialSort={{ key: 'announced', direction: 'asc' }}
      empty={{
        title: t`No network interface is up`,
        body: t`Connect this machine to the network. The list updates automatically.`,
      }}
    />
  )
}
