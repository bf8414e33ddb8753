'use client'

import { type DnsFormat, dnsFormats, dnsWriters } from '@holdfast/api/contract/dns'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Card,
  CardBody,
  CardTitle,
  ClipboardCopy,
  ClipboardCopyVariant,
  ToggleGroup,
  ToggleGroupItem,
} from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { trpc } from '../../../lib/api.ts'
import { translateText } from '../../../lib/text/translate-text.ts'

/** What the site's DNS has to know, to be copied into it. */
export function DnsCard() {
  const view = useQuery(trpc.discovery.dns.queryOptions())
  const [format, setFormat] = useState<DnsFormat>('zone')
  const { domain = null, records = [] } = view.data ?? {}
  if (domain === null) return null
  return (
    <Card>
      <CardTitle component="h2">
        <Trans>DNS records</Trans>
        <p className="hf-subtle hf-lead">
          <Trans>
            Each node has a name in {domain}, and the domain itself resolves to all nodes. Add these records
            to your site’s DNS server, and update them when a node is added or moved.
          </Trans>
        </p>
      </CardTitle>
      <CardBody>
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
      </CardBody>
    </Card>
  )
}
