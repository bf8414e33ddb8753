'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Button, Card, CardBody, Flex } from '@patternfly/react-core'
import { useState } from 'react'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { Link } from '../../../components/link.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { Owner, ownedBy } from '../../identity/ownership/owner.tsx'
import { OutgoingDialog } from './programs/outgoing-dialog.tsx'
import { TokenDialog } from './programs/token-dialog.tsx'
import { HeartbeatStatus } from './settings/heartbeat.tsx'
import { Addresses, channelsText, Expiry, LastUse, Purpose } from './source-facts.tsx'
import { useSources } from './use-sources.ts'

const columns: Column<ProgramView>[] = [
  {
    key: 'name',
    title: t`Name`,
    cell: ({ id, name, displayName }) => (
      <>
        <Link href={paths.equipment(id)}>{displayName}</Link>
        {displayName !== name && <div className="hf-subtle">{name}</div>}
      </>
    ),
    modifier: 'breakWord',
  },
  { key: 'can', title: t`Permissions`, cell: (program) => <Purpose program={program} /> },
  { key: 'channels', title: t`Channels`, cell: channelsText, modifier: 'breakWord' },
  { key: 'networks', title: t`Allowed addresses`, cell: (program) => <Addresses program={program} /> },
  {
    key: 'heartbeat',
    title: t`Heartbeat`,
    cell: ({ heartbeat }) => (heartbeat ? <HeartbeatStatus heartbeat={heartbeat} /> : '–'),
  },
  { key: 'used', title: t`Last used`, cell: (program) => <LastUse program={program} /> },
  { key: 'until', title: t`Expires`, cell: (program) => <Expiry program={program} /> },
  { key: 'owner', title: ownedBy, cell: (program) => <Owner of={program} /> },
]

/** Each row links to the source's page, which has all of its actions. */
export function SourceList() {
  const may = useAllowed()
  const sources = useSources()
  const [adding, setAdding] = useState<'program' | 'webhook' | null>(null)
  return (
    <Card>
      <CardBody>
        <FailureAlert error={sources.error} onRetry={() => void sources.refetch()} />
        {sources.data && (
          <SearchedTable
            label={t`Sources`}
            columns={columns}
            rows={sources.data}
            rowKey={({ id }) => id}
            textOf={({ name, displayName, networks, channels }) =>
              [name, displayName, ...networks, ...channels.map((each) => each.name)].join(' ')
            }
            empty={{
              title: t`No sources yet`,
              body: t`A UPS, a sensor or a monitoring system can ring the people on duty. Owners and security officers connect it here.`,
            }}
          />
        )}
        <Flex
          columnGap={{ default: 'columnGapLg' }}
          rowGap={{ default: 'rowGapSm' }}
          className="hf-gap-above"
        >
          {may('tokens.create') && (
            <>
              <Button variant="link" isInline onClick={() => setAdding('program')}>{t`Add a program`}</Button>
              <Button
                variant="link"
                isInline
                onClick={() => setAdding('webhook')}
              >{t`Add an outgoing webhook`}</Button>
            </>
          )}
          {may('equipment.review') && <Link href={paths.wordingReview()}>{t`Review wordings`}</Link>}
          <a href={paths.sdk()} target="_blank" rel="noreferrer">{t`SDK documentation`}</a>
        </Flex>
      </CardBody>
      {adding === 'program' && <TokenDialog onClose={() => setAdding(null)} />}
      {adding === 'webhook' && <OutgoingDialog onClose={() => setAdding(null)} />}
    </Card>
  )
}
