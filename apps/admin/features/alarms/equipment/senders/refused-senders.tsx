'use client'

import type { InputsView } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import type { Column } from '../../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../../components/tables/searched-table.tsx'
import { trpc } from '../../../../lib/api.ts'
import { formatNumber } from '../../../../lib/format.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { dropReasons, inputTitles } from '../../inputs/input-text.ts'
import { equipmentAt } from '../addresses.ts'
import { AllowDialog } from './allow-dialog.tsx'
import { type Refusal, refusalsOf } from './refusals.ts'

/** The input that these nodes refused or filtered since their start. */
export function RefusedSenders({ views }: { views: InputsView[] }) {
  const may = useAllowed()
  const programs = useQuery(trpc.tokens.list.queryOptions(undefined, { enabled: may('tokens.list') })).data
  const [allowing, setAllowing] = useState<Refusal | null>(null)
  const nameAt = (address: string) => equipmentAt(programs ?? [], address)?.displayName
  const action = (refusal: Refusal) => {
    const { reason, address } = refusal
    if (reason !== 'unknown-sender' || programs === undefined) return null
    if (nameAt(address) !== undefined) return t`Now allowed`
    return (
      may('tokens.create') && (
        <Button
          variant="secondary"
          size="sm"
          aria-label={t`Allow ${address}`}
          onClick={() => setAllowing(refusal)}
        >
          {t`Allow`}
        </Button>
      )
    )
  }
  const columns: Column<Refusal>[] = [
    {
      key: 'address',
      title: t`Sender`,
      cell: ({ address }) => (
        <div>
          <span className="hf-code">{address}</span>
          <div className="hf-subtle">{nameAt(address)}</div>
        </div>
      ),
    },
    {
      key: 'input',
      title: t`Input`,
      cell: ({ key, nodes }) => (
        <div>
          {inputTitles[key]}
          {views.length > 1 && <div className="hf-subtle">{nodes.join(', ')}</div>}
        </div>
      ),
    },
    { key: 'reason', title: t`Reason`, cell: ({ reason }) => dropReasons[reason] ?? reason },
    { key: 'count', title: t`Count`, cell: ({ count }) => formatNumber(count) },
    { key: 'lastAt', title: t`Last time`, cell: ({ lastAt }) => <RelativeTime at={lastAt} /> },
    { key: 'allow', title: t`Actions`, isTitleHidden: true, modifier: 'fitContent', cell: action },
  ]
  const rows = refusalsOf(views)
  const empty = { title: t`No refused senders`, body: t`No input was dropped since the node started.` }
  return (
    <>
      {rows.length === 0 ? (
        views.length > 0 && <p className="hf-subtle">{empty.body}</p>
      ) : (
        <SearchedTable
          label={t`Refused senders`}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          textOf={({ address, nodes }) => `${address} ${nodes.join(' ')}`}
          empty={empty}
        />
      )}
      {allowing && programs && (
        <AllowDialog refusal={allowing} programs={programs} onClose={() => setAllowing(null)} />
      )}
    </>
  )
}
