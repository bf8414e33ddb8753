'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { failureOf } from '../../lib/errors.ts'
import { formatNumber } from '../../lib/format.ts'
import { BusyButton } from '../busy-button.tsx'
import { useToasts } from '../notice/toasts.tsx'
import { allRows } from '../tables/all-rows.ts'
import type { Bulk } from './bulk.ts'
import { BulkDialog } from './bulk-dialog.tsx'
import type { Selection } from './use-selection.ts'

interface BulkBarProps<Row> {
  bulk: Bulk<Row>
  selection: Selection<Row>
  page: Row[]
  /** Rows that match the filters, over all pages. */
  total: number
  rowKey: (row: Row) => string
}

/** The actions for the selected rows. It sticks to the bottom of the window, so selecting a row moves nothing. */
export function BulkBar<Row>({ bulk, selection, page, total, rowKey }: BulkBarProps<Row>) {
  const toasts = useToasts()
  const [open, setOpen] = useState<{ key: string; rows: Row[] } | null>(null)
  const { loadPage } = bulk
  const selectAll = useMutation({
    // `selection` is bound to the filters at the time of the click: a late result for other filters is discarded.
    mutationFn: async () => selection.replace(loadPage ? await allRows(loadPage, rowKey) : page),
    onError: (error) => toasts.failure(failureOf(error)),
  })
  const count = selection.rows.length
  const action = bulk.actions.find(({ key }) => key === open?.key)
  return (
    <>
      {count > 0 && (
        <section className="hf-bulk-bar" aria-label={t`Selection`}>
          <strong aria-live="polite">{t`${{ count: formatNumber(count) }} selected`}</strong>
          {count < total && (loadPage !== undefined || total === page.length) && (
            <BusyButton
              variant="link"
              size="sm"
              isBusy={selectAll.isPending}
              onClick={() => selectAll.mutate()}
            >
              {t`Select all ${{ total: formatNumber(total) }}`}
            </BusyButton>
          )}
          <Button variant="link" size="sm" onClick={() => selection.replace([])}>
            <Trans>Clear selection</Trans>
          </Button>
          {bulk.actions.map(({ key, title, isDanger = false, skip }) => (
            <Button
              key={key}
              variant="secondary"
              size="sm"
              isDanger={isDanger}
              isDisabled={
                selectAll.isPending || selection.rows.every((row) => (skip?.(row) ?? null) !== null)
              }
              onClick={() => setOpen({ key, rows: selection.rows })}
            >
              {title}
            </Button>
          ))}
        </section>
      )}
      {open !== null && action !== undefined && (
        <BulkDialog
          action={action}
          rows={open.rows}
          nameOf={bulk.nameOf}
          rowKey={rowKey}
          onFinished={(remaining) => {
            selection.replace(remaining)
            void bulk.onDone()
          }}
          onClose={() => setOpen(null)}
        />
      )}
    </>
  )
}
