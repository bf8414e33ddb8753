'use client'
import { addDays } from '@holdfast/api/contract/date-text'
import { t } from '@lingui/core/macro'
import { AngleLeftIcon } from '@patternfly/react-icons/dist/esm/icons/angle-left-icon'
import { AngleRightIcon } from '@patternfly/react-icons/dist/esm/icons/angle-right-icon'
import { useState } from 'react'
import { IconButton } from '../../../../components/chat/icon-button.tsx'
import { TextButton } from '../../../../components/chat/text-button.tsx'
import { datesTitle, monthTitle } from '../../../../live/duty/zoned-time.ts'
import duty from '../../duty/duty.module.css'
import { useToday } from '../../duty/use-today.ts'
import css from './calendar.module.css'
import { rangeOf, step, type View } from './layout.ts'

const mirrored = 'pf-v6-m-mirror-inline-rtl'

/** The shown week or month. Until the user navigates, it follows today. */
export function useRange(timeZone?: string) {
  const today = useToday(timeZone)
  const [{ view, chosen }, set] = useState<{ view: View; chosen: string | null }>({
    view: 'week',
    chosen: null,
  })
  const date = chosen ?? today
  const show = (next: View, day: string) => set({ view: next, chosen: day === today ? null : day })
  return { view, date, today, timeZone, show, ...rangeOf(view, date) }
}
export type Range = ReturnType<typeof useRange>

export function Navigation({ title, zone, range }: { title: string; zone: string; range: Range }) {
  const { view, date, today, from, days, show } = range
  const isWeek = view === 'week'
  return (
    <div className={css.navigation}>
      <h3>
        {title} <small className={duty.subtle}>{t`Time zone: ${{ zone }}`}</small>
      </h3>
      <div className={css.views}>
        <button type="button" aria-pressed={isWeek} onClick={() => show('week', date)}>{t`Week`}</button>
        <button type="button" aria-pressed={!isWeek} onClick={() => show('month', date)}>{t`Month`}</button>
      </div>
      <div className={css.steps}>
        <strong aria-live="polite">
          {isWeek ? datesTitle(from, addDays(from, days - 1)) : monthTitle(date)}
        </strong>
        <IconButton
          icon={<AngleLeftIcon className={mirrored} />}
          label={isWeek ? t`Previous week` : t`Previous month`}
          onClick={() => show(view, step(view, date, -1))}
        />
        <TextButton onClick={() => show(view, today)}>{t`Today`}</TextButton>
        <IconButton
          icon={<AngleRightIcon className={mirrored} />}
          label={isWeek ? t`Next week` : t`Next month`}
          onClick={() => show(view, step(view, date, 1))}
        />
      </div>
    </div>
  )
}
