'use client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { EntryText } from '../../../live/use-entry-text.ts'
import css from './alarms.module.css'
import { Attachments } from './attachments.tsx'

/** The whole text, and its files. Each line has its own direction. */
export const AlarmText = ({ alarm }: { alarm: AlarmView }) => (
  <>
    <p className={css.text} dir="auto">
      {alarm.text ? (
        <EntryText text={alarm.text} of={alarm} />
      ) : (
        <i>{t`This message is no longer available.`}</i>
      )}
    </p>
    <Attachments alarm={alarm} />
  </>
)
