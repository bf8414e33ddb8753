'use client'
import type { Entry } from '@holdfast/api/contract/frames'
import type { ReceiptState } from '@holdfast/api/contract/messages'
import { t } from '@lingui/core/macro'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { CheckDoubleIcon } from '@patternfly/react-icons/dist/esm/icons/check-double-icon'
import { CheckIcon } from '@patternfly/react-icons/dist/esm/icons/check-icon'
import { useInfiniteQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import css from '../../../components/chat/messages.module.css'
import { Popup } from '../../../components/chat/popup.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatNumber } from '../../../lib/format.ts'
import {
  type ChannelReceipts,
  type Counts,
  countsOf,
  type MemberReceipt,
  receipts,
  receiptText,
} from '../../../live/channels/receipts.ts'
import { useReceiptCounts } from '../../../live/channels/use-receipt-counts.ts'
import { useLive } from '../../../live/use-messaging.tsx'

const pageRows = 100

interface NamesProps {
  title: string
  people: MemberReceipt[]
  total?: number | undefined
  onMore?: (() => void) | undefined
}

function Names({ title, people, total = people.length, onMore }: NamesProps) {
  if (people.length === 0) return null
  return (
    <div className={css.receiptPart}>
      <strong>
        {title} ({formatNumber(total)})
      </strong>
      <ul>
        {people.map((mark) => (
          <li key={mark.person}>
            <bdi>{mark.name}</bdi>
          </li>
        ))}
      </ul>
      {onMore && <button type="button" className={css.receipt} onClick={onMore}>{t`Show more`}</button>}
    </div>
  )
}

function PagedNames({
  title,
  entry: { channel, seq },
  state,
}: {
  title: string
  entry: Entry
  state: ReceiptState
}) {
  const { data, error, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: ['receipts', channel, seq, state],
    queryFn: ({ pageParam: offset }) =>
      api.messages.receipts.query({ channel, seq, state, offset, limit: pageRows }),
    meta: { refetchOn: trpc.messages.receipts.queryKey({ channel, seq, state, offset: 0, limit: pageRows }) },
    initialPageParam: 0,
    getNextPageParam: ({ total }, _pages, offset) => (offset + pageRows < total ? offset + pageRows : null),
    gcTime: 0,
  })
  if (data === undefined)
    return (
      <p>
        {title}: {error ? failureOf(error).title : t`Loading…`}
      </p>
    )
  // Receipts that arrive between 2 requests shift the pages.
  const people = new Map(data.pages.flatMap(({ rows }) => rows).map((row) => [row.person, row]))
  return (
    <Names
      title={title}
      people={[...people.values()]}
      total={data.pages.at(-1)?.total}
      onMore={hasNextPage ? () => void fetchNextPage() : undefined}
    />
  )
}

/** How far a message has come; the popover answers "who has not received this?". */
export function ReceiptMark({
  entry,
  receipts: receiptRows,
  tabIndex,
}: {
  entry: Entry
  receipts: ChannelReceipts
  tabIndex: number
}) {
  if (receiptRows === 'paged') return <PagedReceipts entry={entry} tabIndex={tabIndex} />
  const lists = receipts(receiptRows, entry)
  return (
    <ReceiptPopup
      counts={countsOf(lists)}
      tabIndex={tabIndex}
      names={(title, state) => <Names title={title} people={lists[state]} />}
    />
  )
}

/** Shown as "Sent" until the counts are known. */
const uncounted: Counts = { read: 0, delivered: 0, waiting: 1 }

function PagedReceipts({ entry, tabIndex }: { entry: Entry; tabIndex: number }) {
  const counts = useReceiptCounts(entry) ?? uncounted
  return (
    <ReceiptPopup
      counts={counts}
      tabIndex={tabIndex}
      names={(title, state) => <PagedNames title={title} entry={entry} state={state} />}
    />
  )
}

interface PopupProps {
  counts: Counts
  tabIndex: number
  names: (title: string, state: ReceiptState) => ReactNode
}

function ReceiptPopup({ counts, tabIndex, names }: PopupProps) {
  const isAtEdge = useLive((state) => state.coreLink !== null)
  const text = receiptText(counts, isAtEdge)
  const audience = counts.read + counts.delivered + counts.waiting
  const allRead = audience > 0 && counts.read === audience
  const Icon = counts.read > 0 ? CheckCircleIcon : counts.delivered > 0 ? CheckDoubleIcon : CheckIcon
  return (
    <Popup
      label={t`Delivery and read receipts`}
      align="start"
      trigger={(button) => (
        <button type="button" tabIndex={tabIndex} className={css.receipt} data-all-read={allRead} {...button}>
          <Icon />
          {text}
        </button>
      )}
    >
      {() => (
        <div className={css.details}>
          <h2>{t`Delivery and read receipts`}</h2>
          {audience === 0 ? (
            t`No one else was in this channel at the time.`
          ) : (
            // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it
            <div className={css.members} tabIndex={0}>
              {names(t`Not delivered yet`, 'waiting')}
              {names(t`Delivered, not read`, 'delivered')}
              {names(t`Read`, 'read')}
            </div>
          )}
        </div>
      )}
    </Popup>
  )
}
