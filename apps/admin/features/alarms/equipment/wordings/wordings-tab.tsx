'use client'

import type { WordingView } from '@holdfast/api/contract/equipment'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import type { Column } from '../../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../../components/tables/searched-table.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { ruleSentence } from '../rules/rule-text.ts'
import { Section } from '../source/section.tsx'
import css from '../source/source.module.css'
import type { SourceProps } from '../source/source.ts'
import { refreshWordings } from './set-wordings.ts'
import { wordingColumn } from './wording-column.tsx'

export function WordingsTab({ view }: SourceProps) {
  const may = useAllowed()
  const source = view.source.id
  const list = useQuery(trpc.equipment.wordings.queryOptions({ source }))
  const withdraw = useMutation({
    mutationFn: (id: string) => api.equipment.setWordings.mutate({ source, withdraw: [id] }),
    onSuccess: refreshWordings,
  })
  const columns: Column<WordingView>[] = [
    wordingColumn,
    {
      key: 'rule',
      title: t`Rule`,
      width: 40,
      modifier: 'breakWord',
      cell: ({ position }) => {
        const rule = position === null ? undefined : view.rules[position - 1]
        if (position === null || rule === undefined)
          return (
            <span className="hf-subtle">{t`Not in use: its rule was removed, or has other words or another action.`}</span>
          )
        return (
          <div>
            {t`Rule ${position}`}
            <div className={css.detail}>{ruleSentence(rule)}</div>
          </div>
        )
      },
    },
  ]
  if (may('equipment.setWordings'))
    columns.push({
      key: 'withdraw',
      title: t`Actions`,
      isTitleHidden: true,
      modifier: 'fitContent',
      cell: ({ id }) => (
        <Button variant="link" isInline isDisabled={withdraw.isPending} onClick={() => withdraw.mutate(id)}>
          <span className="hf-nowrap">{t`Withdraw`}</span>
        </Button>
      ),
    })
  return (
    <Section title={t`Confirmed wordings`}>
      <p className="hf-subtle">{t`A rule that is based on words quiets a text only if it accounts for the whole text, or if someone has confirmed the wording for it. A wording covers the same words with any numbers, dates and times. After you withdraw one, its rule skips that text again.`}</p>
      <FailureAlert error={list.error} onRetry={() => void list.refetch()} />
      <FailureAlert error={withdraw.error} />
      {list.data && (
        <SearchedTable
          label={t`Confirmed wordings`}
          columns={columns}
          rows={list.data.wordings}
          rowKey={({ id }) => id}
          textOf={({ text }) => text}
          empty={{
            title: t`No confirmed wordings`,
            body: t`Confirm a wording where an input or an alarm is marked “New wording”.`,
          }}
        />
      )}
    </Section>
  )
}
