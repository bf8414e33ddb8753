'use client'

import { type DnsFormat, dnsFormats, dnsWriters } from '@holdfast/api/contract/dns'
import { t } from '@lingui/core/macro'
import { ClipboardCopy, ClipboardCopyVariant, ToggleGroup, ToggleGroupItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { trpc } from '../../../lib/api.ts'
import { translateText } from '../../../lib/text/translate-text.ts'

/** What the site's DNS has to know, to be copied into it. */
export function DnsCard() {
  const view = useQuery(trpc.discovery.dns.queryOptions())
  const [format, setFormat] = useState<DnsFormat>('zone')
  const { domain = null, records = [] } = view.data ?? {}
  if (domain === null) return null
  return (
    <TitledCard
      title={t`DNS records`}
      description={t`Each node has a name in ${domain}, and the domain itself resolves to all nodes. Add these records to your site’s DNS server, and update them when a node is added or moved.`}
    >
      <ToggleGroup aria-label={t`DNS server`} className="hf-gap-below">
        {dnsFormats.map((each) => (
          <ToggleGroupItem
            key={each}
            text={translateText(dnsWriters[each].title)}
            isSelected={each === format}
            onChange={() => setFormat(each)}
          />
        ))}
      </ToggleGroup>
      <ClipboardCopy
        variant={ClipboardCopyVariant.expansion}
        isExpanded
        isCode
        isReadOnly
        key={format}
        hoverTip={t`Copy`}
        clickTip={t`Copied`}
        textAriaLabel={t`DNS records`}
      >
        {dnsWriters[format].lines(domain, records).join('\n')}
      </ClipboardCopy>
    </TitledCard>
  )
}
