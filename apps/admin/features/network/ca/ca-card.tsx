'use client'

import type { CaLaggard, CaView } from '@holdfast/api/contract/ca'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { EndCaDialog } from './end-ca-dialog.tsx'
import { ReplaceCaDialog } from './replace-ca-dialog.tsx'

const columns: Column<CaLaggard>[] = [
  { key: 'person', title: t`Person`, cell: (row) => row.person, modifier: 'breakWord' },
  { key: 'with', title: t`Browser or program`, cell: (row) => row.userAgent, modifier: 'breakWord' },
  { key: 'since', title: t`Signed in`, cell: (row) => <RelativeTime at={row.signedInAt} /> },
]

/** For which names the CA signs; and while another one takes its place, who still needs the one before. */
export function CaCard() {
  const may = useAllowed()
  const state = useQuery(trpc.ca.status.queryOptions())
  const [dialog, setDialog] = useState<'replace' | 'end' | null>(null)
  const close = () => setDialog(null)
  return (
    <TitledCard title={t`Permitted names`} className="hf-form-card">
      <FailureAlert error={state.error} onRetry={() => void state.refetch()} />
      {state.data && (
        <>
          <Facts
            label={t`Names that the CA may sign`}
            facts={[
              { term: t`Domain`, value: state.data.domain ?? t`None` },
              { term: t`Additional host names`, value: publicText(state.data) },
            ]}
          />
          {state.data.former === null ? (
            may('ca.replace') && (
              <Button variant="secondary" className="hf-gap-above" onClick={() => setDialog('replace')}>
                <Trans>Replace the CA…</Trans>
              </Button>
            )
          ) : (
            <Laggards {...state.data.former} {...(may('ca.end') && { onEnd: () => setDialog('end') })} />
          )}
        </>
      )}
      {dialog === 'replace' && state.data && <ReplaceCaDialog present={state.data} onClose={close} />}
      {dialog === 'end' && <EndCaDialog onClose={close} />}
    </TitledCard>
  )
}

const publicText = ({ publicNames }: CaView) =>
  publicNames === null
    ? t`Unrestricted (the CA was created before version 0.2)`
    : publicNames.join(', ') || t`None`

function Laggards({
  endsAt,
  laggards,
  others,
  onEnd,
}: NonNullable<CaView['former']> & { onEnd?: () => void }) {
  return (
    <>
      <Content component="p" className="hf-gap-above">
        <Trans>
          The CA was replaced. Browsers and programs that trust only the previous CA can connect until{' '}
          {ph({ time: formatDateTime(endsAt) })}. The clients listed here have not yet confirmed that they
          trust the new CA. A browser confirms this at the end of the steps below. Programs need the new
          ca.pem.
        </Trans>
      </Content>
      <DataTable
        label={t`Clients that still need the previous CA`}
        columns={columns}
        rows={laggards}
        rowKey={(row) => row.sessionId}
        empty={{
          title: t`No clients need the previous CA`,
          body: t`All signed-in clients trust the new CA.`,
        }}
      />
      {others > 0 && (
        <p className="hf-subtle">{plural(others, { one: 'and # other', other: 'and # others' })}</p>
      )}
      {onEnd && (
        <Button variant="secondary" className="hf-gap-above" onClick={onEnd}>
          <Trans>Change overlap period…</Trans>
        </Button>
      )}
    </>
  )
}
