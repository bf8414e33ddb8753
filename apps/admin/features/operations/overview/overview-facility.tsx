'use client'

import type { StatusView } from '@holdfast/api/contract/overview'
import { t } from '@lingui/core/macro'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { formatBytes, formatNumber } from '../../../lib/format.ts'

/** The size of the facility, and how clients reach and verify it. */
export function OverviewFacility({ status, peopleOnline }: { status: StatusView; peopleOnline: number }) {
  const { files, searchLag } = status
  const messages = formatNumber(status.messages)
  const facts = [
    {
      term: t`People`,
      value: t`${{ count: formatNumber(status.people) }}, ${{ online: formatNumber(peopleOnline) }} online`,
    },
    { term: t`Channels`, value: formatNumber(status.channels) },
    {
      term: t`Messages`,
      value:
        searchLag > 0
          ? t`${messages} (${{ count: formatNumber(searchLag) }} not yet indexed for search)`
          : messages,
    },
    { term: t`Files`, value: files && `${formatNumber(files.count)} · ${formatBytes(files.bytes)}` },
    {
      term: t`Addresses`,
      value: status.addresses.map((address) => (
        <div key={address} className="hf-code hf-code-wrap">
          {address}
        </div>
      )),
    },
    {
      term: t`CA fingerprint`,
      value: <CopyableText text={status.caFingerprint} label={t`CA fingerprint`} shown={23} />,
    },
  ]
  return (
    <TitledCard title={t`Facility`} isCompact>
      <Facts label={t`Facility`} facts={facts} />
    </TitledCard>
  )
}
