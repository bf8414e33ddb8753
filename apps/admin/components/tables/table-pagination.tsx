'use client'

import { t } from '@lingui/core/macro'
import { AngleDoubleLeftIcon } from '@patternfly/react-icons/dist/esm/icons/angle-double-left-icon'
import { AngleDoubleRightIcon } from '@patternfly/react-icons/dist/esm/icons/angle-double-right-icon'
import { AngleLeftIcon } from '@patternfly/react-icons/dist/esm/icons/angle-left-icon'
import { AngleRightIcon } from '@patternfly/react-icons/dist/esm/icons/angle-right-icon'
import { useState } from 'react'
import { formatNumber, midSentence } from '../../lib/format.ts'
import css from './table.module.css'

/** A page of a longer list, as the API takes it. */
export interface Paging {
  offset: number
  limit: number
  /** Rows over all pages. */
  total: number
  onChange: (offset: number, limit: number) => void
}

const pageSizes = [20, 50, 100, 200]
const defaultPageSize = 50

/** Page buttons below a list. */
export function TablePagination({ label, paging }: { label: string; paging: Paging }) {
  const { offset, limit, onChange } = paging
  const lastOffset = Math.max(0, Math.ceil(paging.total / limit) - 1) * limit
  const first = formatNumber(offset + 1)
  const last = formatNumber(Math.min(offset + limit, paging.total))
  const total = formatNumber(paging.total)
  const steps = [
    { title: t`First page`, icon: AngleDoubleLeftIcon, to: 0 },
    { title: t`Previous page`, icon: AngleLeftIcon, to: Math.max(0, offset - limit) },
    { title: t`Next page`, icon: AngleRightIcon, to: Math.min(lastOffset, offset + limit) },
    { title: t`Last page`, icon: AngleDoubleRightIcon, to: lastOffset },
  ]
  if (offset === 0 && paging.total <= Math.min(limit, ...pageSizes)) return null
  return (
    <nav className={css.pages} aria-label={t`Pages of ${{ items: midSentence(label) }}`}>
      <label>
        {t`Rows per page`}
        <select value={limit} onChange={(event) => onChange(0, Number(event.target.value))}>
          {[...new Set([...pageSizes, limit])]
            .sort((a, b) => a - b)
            .map((size) => (
              <option key={size}>{size}</option>
            ))}
        </select>
      </label>
      <span>{t`${first}–${last} of ${total}`}</span>
      <div>
        {steps.map((step) => (
          <button
            key={step.title}
            type="button"
            className={css.iconButton}
            aria-label={step.title}
            aria-disabled={step.to === offset}
            onClick={() => onChange(step.to, limit)}
          >
            <step.icon className="pf-v6-m-mirror-inline-rtl" />
          </button>
        ))}
      </div>
    </nav>
  )
}

/** State of a list's page; `reset` goes back to the first, for a change of filters. */
export function usePaging(limit = defaultPageSize) {
  const [page, setPage] = useState({ offset: 0, limit })
  return {
    ...page,
    onChange: (offset: number, size: number) => setPage({ offset, limit: size }),
    reset: () => setPage((current) => ({ ...current, offset: 0 })),
  }
}
