'use client'
import type { AlarmReportQuery } from '@holdfast/api/contract/alarm-report'
import type { AlarmReport } from '@holdfast/api/contract/alarm-report-view'
import { localTimeZone, timeZoneChoices } from '@holdfast/api/contract/time-zone'
import { plural, t } from '@lingui/core/macro'
import { once } from '../../../lib/once.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useLive } from '../../../live/use-messaging.tsx'
import css from './report.module.css'
import { presetDays } from './report-address.ts'

interface ReportFiltersProps {
  filters: AlarmReportQuery
  /** Its period is the starting point for custom dates. */
  shown: AlarmReport | undefined
  onChange(filters: AlarmReportQuery): void
}

const timeZones = once(() => timeZoneChoices(localTimeZone()))

export function ReportFilters({ filters, shown, onChange }: ReportFiltersProps) {
  const channels = [...useLive((state) => state.channels).values()]
    .filter(({ kind }) => kind !== 'direct')
    .map((channel) => ({ id: channel.id, title: channelTitle(channel) }))
    .sort((a, b) => a.title.localeCompare(b.title))
  const change = (changes: Partial<AlarmReportQuery>): void => onChange({ ...filters, ...changes })
  const choosePeriod = (days: number): void => {
    const today = new Date().toISOString().slice(0, 10)
    const { from = today, to = today } = shown ?? {}
    change(days > 0 ? { days, from: undefined, to: undefined } : { days: undefined, from, to })
  }
  const dateField = (name: 'from' | 'to', label: string) => (
    <label>
      {label}
      <input
        type="date"
        required
        min="1970-01-01"
        max="2999-12-31"
        defaultValue={filters[name]}
        onChange={({ target }) => target.validity.valid && change({ [name]: target.value })}
        onBlur={({ target }) => {
          target.value = filters[name] ?? ''
        }}
      />
    </label>
  )
  return (
    <div className={css.filters}>
      <label>
        {t`Channel`}
        <select
          value={filters.channel ?? ''}
          onChange={({ target }) => change({ channel: target.value || undefined })}
        >
          <option value="">{t`All your conversations`}</option>
          {channels.map(({ id, title }) => (
            <option key={id} value={id}>
              {title}
            </option>
          ))}
        </select>
      </label>
      <label>
        {t`Time zone`}
        <select value={filters.timeZone} onChange={({ target }) => change({ timeZone: target.value })}>
          {timeZones().map((zone) => (
            <option key={zone}>{zone}</option>
          ))}
        </select>
      </label>
      <label>
        {t`Period`}
        <select value={filters.days ?? 0} onChange={({ target }) => choosePeriod(Number(target.value))}>
          {presetDays.map((days) => (
            <option key={days} value={days}>
              {plural(days, { one: 'Last # day', other: 'Last # days' })}
            </option>
          ))}
          <option value={0}>{t`Custom dates`}</option>
        </select>
      </label>
      {filters.days === undefined && dateField('from', t`First day`)}
      {filters.days === undefined && dateField('to', t`Last day`)}
    </div>
  )
}
