'use client'

import type { Passage, PortName, TopologyView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { ClipboardCopy, ClipboardCopyVariant, Content } from '@patternfly/react-core'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import css from './topology.module.css'

const destinations = (all: Passage['to']) => all.map(({ name, address }) => `${name} (${address})`).join(', ')

const purposes: Record<PortName, string> = { https: 'HTTPS', peer: t`Peer link`, raft: t`Raft replication` }

const columns: Column<Passage>[] = [
  { key: 'from', title: t`Source`, cell: ({ from }) => destinations(from), modifier: 'breakWord' },
  { key: 'to', title: t`Destination`, cell: ({ to }) => destinations(to), modifier: 'breakWord' },
  { key: 'ports', title: t`TCP ports`, cell: ({ ports }) => ports.join(', ') },
]

/** For those who look after the firewall: as a table, and ready to be copied. */
export function FirewallCard({ view: { passages, nftables, paths } }: { view: TopologyView }) {
  const purpose: Column<Passage> = {
    key: 'purpose',
    title: t`Purpose`,
    cell: ({ ports }) =>
      [
        ...new Set(paths.filter(({ number }) => ports.includes(number)).map(({ port }) => purposes[port])),
      ].join(', '),
  }
  return (
    <TitledCard title={t`Required firewall rules`} isCompact>
      <DataTable
        label={t`Required firewall rules`}
        columns={[...columns, purpose]}
        rows={passages}
        rowKey={({ from, to, ports }) => [destinations(from), destinations(to), ports].join()}
        empty={{ title: t`No rules needed`, body: t`The facility has only one node.` }}
      />
      {nftables.length > 0 && (
        <div className={css.faults}>
          <Content component="p">
            <Trans>The same rules for the nftables “forward” chain:</Trans>
          </Content>
          <ClipboardCopy
            key={nftables.join()}
            variant={ClipboardCopyVariant.expansion}
            isExpanded
            isCode
            isReadOnly
            hoverTip={t`Copy`}
            clickTip={t`Copied`}
            textAriaLabel={t`nftables rules`}
          >
            {nftables.join('\n')}
          </ClipboardCopy>
        </div>
      )}
      {paths.some(({ port }) => port === 'raft') && (
        <div className={css.faults}>
          <Content component="p">{t`A shared address also needs VRRP (IP protocol 112) between the core nodes, and HTTPS from them to that address.`}</Content>
        </div>
      )}
    </TitledCard>
  )
}
