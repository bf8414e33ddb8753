'use client'
import { t } from '@lingui/core/macro'
import type { Alarm } from '../../../live/alarms/alarm.ts'
import { EntryText } from '../../../live/use-entry-text.ts'
import css from './alarms.module.css'

export const SummaryTitle = ({ alarm }: { alarm: Alarm }) =>
  alarm.summary && <p className={css.summary}>{t`Events during maintenance`}</p>

/** An acknowledgement also covers these texts, so they must precede its button. */
export function EarlierTexts({ alarm }: { alarm: Alarm }) {
  const { earlierTexts = [] } = alarm
  if (earlierTexts.length === 0) return null
  return (
    <div className={css.earlier}>
      <small>{t`Earlier, not acknowledged:`}</small>
      <ul>
        {earlierTexts.map((text, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the texts have no identity
          <li key={index} dir="auto">
            <EntryText text={text} of={alarm} />
          </li>
        ))}
      </ul>
    </div>
  )
}
