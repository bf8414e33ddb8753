'use client'
import type { AlarmRecipient, AlarmRef } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useContext, useEffect, useMemo, useState } from 'react'
import { type CsvColumns, csvTime, ExportButton } from '../../../components/export-button.tsx'
import { FailureAlert } from '../../../components/failure-alert.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { formatNumber } from '../../../lib/format.ts'
import { usePageQuery } from '../../../lib/page-query.ts'
import { Loading } from '../frame/nothing-open.tsx'
import { SidePanel } from '../ui/side-panel.tsx'
import { Tag } from '../ui/tag.tsx'
import { AlarmCard } from './alarm-card.tsx'
import { shortTime } from './alarm-state.tsx'
import { AlarmSummary } from './alarms-page.tsx'
import css from './lists.module.css'
import { ManageButtons } from './manage-buttons.tsx'
import { bySite, filters, type RecipientFilter, type SiteRecipients } from './recipients.ts'
import { AlarmsContext, useAlarms } from './use-alarms.ts'

const pageRows = 50
/** Receipts and reachability cause no frames, so the list is polled: every 2 s, and every 10 s with 2,000 recipients. */
const pollMs = (recipients: number) => Math.max(2_000, recipients * 5)

const filterLabels: Record<RecipientFilter, string> = {
  all: t`All`,
  waiting: t`Not acknowledged`,
  acknowledged: t`Acknowledged`,
  unreachable: t`Cannot be rung`,
}

const columns: CsvColumns<AlarmRecipient> = {
  person: (row) => row.person,
  displayName: (row) => row.displayName,
  site: (row) => row.site,
  received: (row) => row.received,
  read: (row) => row.read,
  acknowledged: (row) => row.acknowledged,
  acknowledgedAt: (row) => csvTime(row.acknowledgedAt),
  reachable: (row) => row.reachable,
}

/** For the sender and managers: the recipients of the alarm in the address, by site. */
export function RecipientsPanel() {
  const query = usePageQuery()
  const [channel = '', from = '', id = ''] = ['channel', 'from', 'alarm'].map((name) => query.get(name) ?? '')
  return <Recipients key={`${from} ${id}`} target={{ channel, from, id }} />
}

function Recipients({ target }: { target: AlarmRef }) {
  const store = useContext(AlarmsContext)
  const alarm = useAlarms(() => store?.of(target))
  const { data, error, refetch } = useQuery({
    ...trpc.alarms.recipients.queryOptions(target),
    refetchInterval: ({ state }) => pollMs(state.data?.recipients.length ?? 0),
    gcTime: 0,
  })
  useEffect(() => data && store?.lookUp(data.alarm), [store, data])
  const [filter, setFilter] = useState<RecipientFilter>('all')
  const [search, setSearch] = useState('')
  const recipients = data?.recipients
  const sites = useMemo(() => bySite(recipients ?? [], { filter, search }), [recipients, filter, search])
  const loadAll = async () => {
    const { recipients: rows } = await api.alarms.recipients.query(target)
    return { rows, total: rows.length }
  }
  return (
    <SidePanel
      title={t`Recipients`}
      actions={
        data && (
          <ExportButton
            name="acknowledgements"
            columns={columns}
            loadPage={loadAll}
            rowKey={(row) => row.personId}
          />
        )
      }
    >
      {error !== null && <FailureAlert error={error} onRetry={() => void refetch()} />}
      {alarm && (
        <div className={css.overview}>
          <AlarmSummary alarm={alarm} />
          <AlarmCard alarm={alarm}>
            <ManageButtons alarm={alarm} />
          </AlarmCard>
        </div>
      )}
      {recipients === undefined ? (
        error === null && <Loading label={t`Loading…`} />
      ) : (
        <>
          <div className={css.filters}>
            <input
              type="search"
              value={search}
              maxLength={100}
              aria-label={t`Find a recipient`}
              placeholder={t`Find a recipient`}
              onChange={(event) => setSearch(event.target.value)}
            />
            <select
              aria-label={t`Status`}
              value={filter}
              onChange={(event) => setFilter(event.target.value as RecipientFilter)}
            >
              {(Object.keys(filters) as RecipientFilter[]).map((each) => (
                <option key={each} value={each}>
                  {filterLabels[each]} ({formatNumber(recipients.filter(filters[each]).length)})
                </option>
              ))}
            </select>
          </div>
          {sites.map((site) => (
            <Site key={site.site} {...site} />
          ))}
          {sites.length === 0 && (
            <p className={css.hint}>
              {recipients.length === 0 ? t`This alarm has no recipients.` : t`No recipient matches.`}
            </p>
          )}
        </>
      )}
    </SidePanel>
  )
}

function Site({ site, shown, ...counts }: SiteRecipients) {
  const [rows, setRows] = useState(pageRows)
  const [count, total] = [formatNumber(counts.acknowledged), formatNumber(counts.total)]
  return (
    <details open className={css.site}>
      <summary>
        <bdi>{site ?? t`Unknown site`}</bdi> <small>{t`${count} of ${total} acknowledged`}</small>
      </summary>
      <ul>
        {shown.slice(0, rows).map((recipient) => (
          <Recipient key={recipient.personId} {...recipient} />
        ))}
      </ul>
      {shown.length > rows && (
        <button type="button" className={css.more} onClick={() => setRows(rows * 4)}>
          {t`Show more`}
        </button>
      )}
    </details>
  )
}

function Recipient({ displayName, received, read, acknowledged, acknowledgedAt, reachable }: AlarmRecipient) {
  const receipt = read ? t`Read` : received ? t`Received` : t`Not received`
  const answer =
    acknowledgedAt === null ? t`Acknowledged` : t`Acknowledged at ${{ time: shortTime(acknowledgedAt) }}`
  return (
    <li>
      <div>
        <bdi>{displayName}</bdi>
        <small data-acknowledged={acknowledged}>{acknowledged ? answer : receipt}</small>
      </div>
      {reachable === null ? (
        <Tag {...(!acknowledged && { tone: 'warning' })}>{t`Cannot be rung`}</Tag>
      ) : (
        <Tag>{reachable === 'pager' ? t`Phone connected` : t`Chat open`}</Tag>
      )}
    </li>
  )
}
