'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
  Skeleton,
} from '@patternfly/react-core'
import { AngleRightIcon } from '@patternfly/react-icons/dist/esm/icons/angle-right-icon'
import { ArrowUpIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-up-icon'
import type { IAction } from '@patternfly/react-table'
import { type ComponentType, Fragment, type MouseEvent, type ReactNode, useId, useState } from 'react'
import { i18n } from '../../lib/i18n.ts'
import type { Bulk } from '../bulk/bulk.ts'
import { BulkBar } from '../bulk/bulk-bar.tsx'
import { SelectBox } from '../bulk/select-box.tsx'
import { useSelection } from '../bulk/use-selection.ts'
import { FailureAlert } from '../failures/failure-alert.tsx'
import { RowMenu } from './row-menu.tsx'
import css from './table.module.css'
import { type Paging, TablePagination } from './table-pagination.tsx'

export interface Column<Row> {
  key: string
  title: string
  cell: (row: Row) => ReactNode
  /** What the column is sorted by; without it the column does not sort. Null sorts last. */
  sort?: (row: Row) => string | number | null
  /** Long text is cut with an ellipsis, or kept on one line. */
  modifier?: 'truncate' | 'nowrap' | 'breakWord' | 'fitContent'
  /** Share of the width in percent. */
  width?: 10 | 15 | 20 | 25 | 30 | 35 | 40 | 45 | 50 | 60 | 70 | 80
  /** Leaves the heading to screen readers. */
  isTitleHidden?: boolean
}

export interface DataTableProps<Row> {
  /** Names the table for screen readers: "Devices". */
  label: string
  columns: Column<Row>[]
  /** Undefined while the first page is being loaded. */
  rows: Row[] | undefined
  rowKey: (row: Row) => string
  error?: unknown
  onRetry?: () => void
  /** Filters and buttons above the table; stays while the table loads or is empty. */
  toolbar?: ReactNode
  /** Absent when all rows are on one page. */
  paging?: Paging | undefined
  /** What to say and do when there is nothing at all. */
  empty: { title: string; body: ReactNode; icon?: ComponentType; action?: ReactNode }
  /** Given while a filter is set: an empty result then offers to clear it. */
  onClearFilters?: (() => void) | undefined
  /** Opens a row's detail; the first column becomes its button. */
  onOpen?: (row: Row) => void
  openKey?: string | null
  actions?: (row: Row) => IAction[]
  /** Adds checkboxes, and actions on the selected rows. */
  bulk?: Bulk<Row> | undefined
  /** Content of the fold-out row. */
  expanded?: (row: Row) => ReactNode
  /** Column and direction at first. */
  initialSort?: { key: string; direction: 'asc' | 'desc' }
}

const hidden = (text: string) => <span className="pf-v6-screen-reader">{text}</span>
const skeletonRows = 5
const compare = new Intl.Collator(i18n.locale, { numeric: true, sensitivity: 'base' })

function order(
  left: string | number | null,
  right: string | number | null,
  direction: 'asc' | 'desc',
): number {
  if (left === null || right === null) return left === right ? 0 : left === null ? 1 : -1
  const sign = direction === 'asc' ? 1 : -1
  if (typeof left === 'number' && typeof right === 'number') return sign * (left - right)
  return sign * compare.compare(String(left), String(right))
}

/**
 * The one table of the UI: sorting, pages, fold-out rows, row and bulk actions, and loading, empty and failed states.
 * Sorting is offered only while all rows are on the page, because ordering one page of many would mislead.
 */
export function DataTable<Row>(props: DataTableProps<Row>) {
  const { columns, rows, rowKey, paging, expanded, actions, onOpen } = props
  const [sort, setSort] = useState(props.initialSort ?? null)
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set())
  const hasAll = paging === undefined || (rows !== undefined && paging.total <= rows.length)
  const sortBy = columns.find((column) => column.key === sort?.key)?.sort
  const shown =
    rows !== undefined && hasAll && sort !== null && sortBy !== undefined
      ? rows.toSorted((left, right) => order(sortBy(left), sortBy(right), sort.direction))
      : rows
  const toggle = (key: string) =>
    setOpen((keys) => {
      const next = new Set(keys)
      if (!next.delete(key)) next.add(key)
      return next
    })

  const id = useId()
  const bulk = props.bulk?.actions.length ? props.bulk : undefined
  const page = rows ?? []
  const selection = useSelection(page, rowKey, bulk?.filters)
  const selectedOnPage = page.filter(selection.has).length
  const columnCount = columns.length + [bulk, expanded, actions].filter(Boolean).length

  const heading = ({ key, title, width, isTitleHidden, sort: sortValue }: Column<Row>) => {
    const direction = hasAll && sort?.key === key ? sort.direction : undefined
    return (
      <th
        key={key}
        scope="col"
        style={width && { inlineSize: `${width}%` }}
        aria-sort={direction && `${direction}ending`}
      >
        {isTitleHidden ? (
          hidden(title)
        ) : sortValue && hasAll ? (
          <button
            type="button"
            onClick={() => setSort({ key, direction: direction === 'asc' ? 'desc' : 'asc' })}
          >
            {title}
            <ArrowUpIcon />
          </button>
        ) : (
          title
        )}
      </th>
    )
  }

  const renderRow = (row: Row, rowIndex: number) => {
    const key = rowKey(row)
    const onClick = ({ target, currentTarget }: MouseEvent) => {
      // React also delivers the clicks in a row's menu, which is outside the row.
      if (!(target instanceof Element) || !currentTarget.contains(target)) return
      if (target.closest('td[data-label]')) onOpen?.(row)
    }
    return (
      <Fragment key={key}>
        <tr className={onOpen && css.opens} data-open={props.openKey === key} onClick={onClick}>
          {bulk && (
            <td className={css.select}>
              <SelectBox
                label={t`Select row`}
                describedBy={`${id}-${rowIndex}`}
                checked={selection.has(row)}
                onChange={(isChecked) => selection.set([row], isChecked)}
              />
            </td>
          )}
          {expanded && (
            <td className={css.expand}>
              <button
                type="button"
                className={css.iconButton}
                aria-label={t`Details`}
                aria-expanded={open.has(key)}
                onClick={() => toggle(key)}
              >
                <AngleRightIcon />
              </button>
            </td>
          )}
          {columns.map((column, index) => (
            <td
              key={column.key}
              data-label={column.isTitleHidden ? '' : column.title}
              data-fit={column.modifier}
              {...(index === 0 && { id: `${id}-${rowIndex}`, className: css.name })}
            >
              {index === 0 && onOpen ? (
                <button type="button" aria-expanded={props.openKey === key}>
                  {column.cell(row)}
                </button>
              ) : (
                // On a narrow screen each part of a cell would get a line of its own.
                <span>{column.cell(row)}</span>
              )}
            </td>
          ))}
          {actions && (
            <td className={css.actions}>
              <RowMenu items={actions(row)} />
            </td>
          )}
        </tr>
        {expanded && open.has(key) && (
          <tr>
            <td colSpan={columnCount}>{expanded(row)}</td>
          </tr>
        )}
      </Fragment>
    )
  }

  const isEmpty = rows !== undefined && rows.length === 0
  return (
    <div className={css.list}>
      {props.toolbar}
      {props.error !== null && props.error !== undefined && (
        <FailureAlert error={props.error} {...(props.onRetry ? { onRetry: props.onRetry } : {})} />
      )}
      {isEmpty ? (
        <EmptyTable {...props} />
      ) : (
        (rows !== undefined || !props.error) && (
          // biome-ignore lint/a11y/noNoninteractiveElementToInteractiveRole: rows can be selected and opened
          <table role="grid" className={css.table} aria-label={props.label} aria-busy={rows === undefined}>
            <thead>
              <tr>
                {bulk && (
                  <th scope="col" className={css.select} aria-label={t`Selection`}>
                    <SelectBox
                      label={t`Select this page`}
                      checked={selectedOnPage > 0 && (selectedOnPage === page.length || 'mixed')}
                      onChange={(isChecked) => selection.set(page, isChecked)}
                    />
                  </th>
                )}
                {expanded && <th scope="col">{hidden(t`Expand row`)}</th>}
                {columns.map(heading)}
                {actions && <th scope="col">{hidden(t`Actions`)}</th>}
              </tr>
            </thead>
            {shown === undefined ? (
              <SkeletonBody columns={columnCount} />
            ) : (
              <tbody>{shown.map(renderRow)}</tbody>
            )}
          </table>
        )
      )}
      {paging !== undefined && !isEmpty && <TablePagination label={props.label} paging={paging} />}
      {bulk && (
        <BulkBar
          bulk={bulk}
          selection={selection}
          page={page}
          total={paging?.total ?? page.length}
          rowKey={rowKey}
        />
      )}
    </div>
  )
}

function SkeletonBody({ columns }: { columns: number }) {
  return (
    <tbody>
      {Array.from({ length: skeletonRows }, (_, row) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: placeholders have no identity
        <tr key={row}>
          {Array.from({ length: columns }, (_, column) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: placeholders have no identity
            <td key={column}>
              <Skeleton screenreaderText={row === 0 && column === 0 ? t`Loading` : ''} />
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  )
}

function EmptyTable<Row>({ empty, onClearFilters }: DataTableProps<Row>) {
  if (onClearFilters)
    return (
      <EmptyState headingLevel="h2" variant="sm" titleText={t`No results`}>
        <EmptyStateBody>
          <Trans>No rows match the current filters.</Trans>
        </EmptyStateBody>
        <EmptyStateFooter>
          <EmptyStateActions>
            <Button variant="link" onClick={onClearFilters}>
              <Trans>Clear filters</Trans>
            </Button>
          </EmptyStateActions>
        </EmptyStateFooter>
      </EmptyState>
    )
  return (
    <EmptyState
      headingLevel="h2"
      variant="sm"
      titleText={empty.title}
      {...(empty.icon ? { icon: empty.icon } : {})}
    >
      <EmptyStateBody>{empty.body}</EmptyStateBody>
      {empty.action !== undefined && (
        <EmptyStateFooter>
          <EmptyStateActions>{empty.action}</EmptyStateActions>
        </EmptyStateFooter>
      )}
    </EmptyState>
  )
}
