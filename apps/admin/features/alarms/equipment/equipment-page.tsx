'use client'

import { t } from '@lingui/core/macro'
import { Alert, Button, PageSection, Stack } from '@patternfly/react-core'
import { useState } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { Link } from '../../../components/link.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { inputTitles } from '../inputs/input-text.ts'
import { ConnectFlow } from './connect/connect-flow.tsx'
import { RefusedSenders } from './senders/refused-senders.tsx'
import { SourcePage } from './source/source-page.tsx'
import { SourceList } from './source-list.tsx'
import { useInputs } from './use-inputs.ts'
import { ReviewNotice, ReviewPage } from './wordings/review-page.tsx'

export function EquipmentPage() {
  const [id] = useSelectedId()
  if (usePageQuery().get('view') === 'wordings') return <ReviewPage />
  return id === null ? <AllEquipment /> : <SourcePage key={id} id={id} />
}

function AllEquipment() {
  const may = useAllowed()
  const [isConnecting, setIsConnecting] = useState(false)
  return (
    <>
      <PageHeader
        title={t`Equipment`}
        description={t`The sources that send alarms, and the programs that read channels.`}
        actions={
          may('tokens.create') && (
            <Button onClick={() => setIsConnecting(true)}>{t`Connect equipment`}</Button>
          )
        }
      />
      <PageSection hasBodyWrapper={false}>
        <Stack hasGutter>
          <ReviewNotice />
          <SourceList />
          {may('nodeConfig.inputs') && <InputSections />}
        </Stack>
      </PageSection>
      {isConnecting && <ConnectFlow onClose={() => setIsConnecting(false)} />}
    </>
  )
}

function InputSections() {
  const { views, missing, error } = useInputs()
  const facts = views.map(({ node, inputs }) => {
    const ports = (inputs ?? [])
      .filter(({ state }) => state !== 'off')
      .map(({ key, state, port }) => `${inputTitles[key]}: ${state === 'failed' ? t`Not listening` : port}`)
    return {
      term: node,
      value: (
        <Link href={paths.nodes(node, 'inputs')}>
          {ports.join(' · ') || t`Syslog, SNMP, mail and MQTT are off. Webhooks need no input.`}
        </Link>
      ),
    }
  })
  return (
    <>
      <TitledCard title={t`Refused senders`}>
        <FailureAlert error={error} />
        {missing.length > 0 && (
          <Alert
            variant="warning"
            isInline
            isPlain
            component="p"
            title={t`No response from ${{ nodes: missing.join(', ') }}. This list may be incomplete.`}
          />
        )}
        <RefusedSenders views={views} />
      </TitledCard>
      <TitledCard title={t`Inputs`}>
        <Facts label={t`Inputs`} facts={facts} />
      </TitledCard>
    </>
  )
}
