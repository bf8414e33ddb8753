'use client'
import { alarmReportCsv } from '@holdfast/api/client/alarm-report-csv'
import type { AlarmReportQuery } from '@holdfast/api/contract/alarm-report'
import type { AlarmReport } from '@holdfast/api/contract/alarm-report-view'
import { t } from '@lingui/core/macro'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import layout from '../../../components/chat/messages.module.css'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { downloadText } from '../../../lib/download.ts'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { TimeZoneWarning } from '../../../live/time-zone-warning.tsx'
import frame from '../../messaging/panes/frame.module.css'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import { LongStanding } from './alarm-load.tsx'
import css from './report.module.css'
import { addressOf, filtersOf } from './report-address.ts'
import { ReportFigures } from './report-figures.tsx'
import { ReportFilters } from './report-filters.tsx'

const partialRefreshMs = 30_000

const exportCsv = (report: AlarmReport): void =>
  downloadText(
    `holdfast-alarms-${report.from}-${report.to}.csv`,
    alarmReportCsv(report),
    'text/csv;charset=utf-8',
  )

export function ReportPage() {
  const search = usePageQuery().toString()
  const filters = useMemo(() => filtersOf(new URLSearchParams(search)), [search])
  const setFilters = (next: AlarmReportQuery): void => changeQuery(addressOf(next), { replace: true })
  const asked = useSettled(filters)
  const query = useQuery({
    ...trpc.alarms.report.queryOptions(asked),
    placeholderData: keepPreviousData,
    ...polling<{ partial: boolean }>((data) => data?.partial === true && partialRefreshMs),
    gcTime: 0,
  })
  const report = query.isError ? undefined : query.data
  const isOutdated = asked !== filters || query.isPlaceholderData
  return (
    <>
      <header className={`${layout.top} ${css.header}`}>
        <IconButton
          icon={<ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />}
          label={t`Back to alarms`}
          onClick={() => changeQuery(paths.alarms())}
        />
        <div className={layout.topText}>
          <h2>{t`Alarm report`}</h2>
        </div>
        <TextButton disabled={report === undefined || isOutdated} onClick={() => report && exportCsv(report)}>
          {t`Export CSV`}
        </TextButton>
      </header>
      <div className={css.page} aria-busy={isOutdated}>
        <ReportFilters filters={filters} shown={report} onChange={setFilters} />
        <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
        {query.isPending && <Loading label={t`Loading…`} />}
        <TimeZoneWarning timeZone={filters.timeZone} />
        {report?.partial && (
          <p className="hf-callout" role="status">
            {t`Partial report: this site cannot reach the core. Older alarms and those from other sites may be missing.`}
          </p>
        )}
        {report?.total.alarms === 0 ? (
          <div className={frame.empty}>
            <BellIcon />
            <h2>{t`No alarms in this period`}</h2>
            <p>{t`The report counts only alarms that you may read.`}</p>
          </div>
        ) : (
          report && <ReportFigures report={report} />
        )}
        {report?.total.alarms === 0 && report.longStanding.count > 0 && <LongStanding report={report} />}
      </div>
    </>
  )
}
