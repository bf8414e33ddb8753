'use client'

import type { SourceRulesView, UnconfirmedWording } from '@holdfast/api/contract/equipment'
import { sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { plural, t } from '@lingui/core/macro'
import { Alert, PageSection } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import type { BulkAction } from '../../../../components/bulk/bulk.ts'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { Link } from '../../../../components/link.tsx'
import { PageHeader } from '../../../../components/page/page-header.tsx'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import type { Column } from '../../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../../components/tables/searched-table.tsx'
import { trpc } from '../../../../lib/api.ts'
import { polling } from '../../../../lib/connection/polling.ts'
import { formatList, formatNumber } from '../../../../lib/format.ts'
import { sourceRulesHelp } from '../../../../lib/help.ts'
import { paths } from '../../../../lib/paths.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { confirmedEffect } from '../../card/wording-effect.ts'
import { confirmWordings, refreshWordings } from './set-wordings.ts'
import { wordingColumn } from './wording-column.tsx'

/** The node reads weeks of messages for a review, so it must not repeat that for each new message. */
const refreshMs = 10 * 60_000
const batchSize = 500

type Row = UnconfirmedWording & { source: SourceRulesView['source'] }

function useReview() {
  const query = useQuery({
    ...trpc.equipment.review.queryOptions({}),
    ...polling(refreshMs),
    refetchOnWindowFocus: false,
    enabled: useAllowed()('equipment.review'),
  })
  const rows = query.data?.sources.flatMap(({ source, wordings }) =>
    wordings.map((each): Row => ({ ...each, source })),
  )
  return { query, rows }
}

export function ReviewNotice() {
  const count = useReview().rows?.length ?? 0
  if (count === 0) return null
  return (
    <Alert
      variant="info"
      isInline
      component="p"
      title={plural(count, {
        one: '# recent wording is not confirmed, so its rule does not keep it quiet.',
        other: '# recent wordings are not confirmed, so their rules do not keep them quiet.',
      })}
    >
      <Link href={paths.wordingReview()}>{t`Review wordings`}</Link>
    </Alert>
  )
}

const columns: Column<Row>[] = [
  wordingColumn,
  {
    key: 'source',
    title: t({ message: 'Source', context: 'of alarms' }),
    modifier: 'breakWord',
    cell: ({ source }) => <Link href={paths.equipment(source.id)}>{source.displayName}</Link>,
  },
  { key: 'effect', title: t`Effect`, width: 30, cell: (row) => confirmedEffect(row) },
  { key: 'count', title: t`Count`, cell: ({ count }) => formatNumber(count) },
  { key: 'lastAt', title: t`Last time`, cell: ({ lastAt }) => <RelativeTime at={lastAt} /> },
]

async function confirmRows(rows: readonly Row[]): Promise<void> {
  for (const id of new Set(rows.map(({ source }) => source.id)))
    await confirmWordings(
      id,
      rows.filter(({ source }) => source.id === id),
    )
}

const confirmAction: BulkAction<Row> = {
  key: 'confirm',
  title: t`Confirm`,
  question: (count) => plural(count, { one: 'Confirm # wording?', other: 'Confirm # wordings?' }),
  body: (
    <p>{t`Their rules then keep these texts quiet, with any numbers, dates and times. You can withdraw a wording on its source’s page.`}</p>
  ),
  run: (row) => confirmRows([row]),
  batch: { size: batchSize, run: confirmRows },
}

/** The unconfirmed wordings of all sources in 1 list. */
export function ReviewPage() {
  const may = useAllowed()
  const { query, rows } = useReview()
  const withheld = query.data?.withheld.map(({ displayName }) => displayName) ?? []
  return (
    <>
      <PageHeader
        title={t`Review wordings`}
        description={t`These texts of the last ${{ days: sourceRuleLimits.reviewDays }} days match a rule that quiets, but contain words that the rule does not account for. Confirm those that need no alarm. Leave the real alarms unconfirmed, so that they keep ringing.`}
        help={sourceRulesHelp}
        actions={<Link href={paths.equipment()}>{t`All sources`}</Link>}
      />
      <PageSection hasBodyWrapper={false}>
        <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
        {!may('equipment.review') && <p>{t`Only owners and security officers can review wordings.`}</p>}
        {query.isLoading && <p className="hf-subtle" role="status">{t`Reading the sources’ messages…`}</p>}
        {withheld.length > 0 && (
          <Alert
            variant="warning"
            isInline
            component="p"
            title={t`The list is incomplete for ${{ sources: formatList(withheld) }}, because you may not read all of their channels.`}
          />
        )}
        {rows && (
          <SearchedTable
            label={t`Unconfirmed wordings`}
            columns={columns}
            rows={rows}
            rowKey={({ source, id }) => `${source.id} ${id}`}
            textOf={({ text, source }) => `${text} ${source.displayName}`}
            bulk={{
              actions: may('equipment.setWordings') ? [confirmAction] : [],
              nameOf: ({ text }) => t`“${text}”`,
              onDone: refreshWordings,
            }}
            empty={{ title: t`Nothing to review`, body: t`No rule has skipped a text for its wording.` }}
          />
        )}
      </PageSection>
    </>
  )
}
