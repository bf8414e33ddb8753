'use client'
import type { OwnDuty } from '@holdfast/api/contract/duty-shifts'
import { t } from '@lingui/core/macro'
import { formatList } from '../../../lib/format.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { momentText } from '../../../live/duty/duty-text.ts'
import css from './duty-status.module.css'
import { useToday } from './use-today.ts'

/** With several roles, the duty lasts until the last of them ends. */
export function DutyStatus({ current, next }: Omit<OwnDuty, 'isOnDuty'>) {
  // A time has no date on its own day.
  useToday()
  const last = current.at(-1)
  const roles = last ? current.map(({ role }) => role.name) : [next?.role.name ?? '']
  const onDuty = (until: number | null) =>
    until === null ? t`You are on duty` : t`You are on duty until ${{ time: momentText(until) }}`
  return (
    <button
      type="button"
      className={css.status}
      data-on={last !== undefined}
      onClick={() => changeQuery(paths.duty())}
    >
      <b>{last ? onDuty(last.until) : t`Next shift: ${{ time: momentText(next?.from ?? 0) }}`}</b>{' '}
      <bdi>{formatList(roles)}</bdi>
    </button>
  )
}
