'use client'
import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import type { ComponentProps } from 'react'
import { openPanel } from '../../../components/chat/panel-address.ts'

export const showTimeline = ({ channel, from, id }: AlarmRef): void =>
  openPanel('timeline', { channel, from, alarm: id })

/** Opens the alarm's timeline, which everyone who sees the alarm may read. */
export function TimelineButton({ alarm, ...button }: { alarm: AlarmRef } & ComponentProps<'button'>) {
  return (
    <button type="button" {...button} onClick={() => showTimeline(alarm)}>
      {t({ message: 'Timeline', context: 'alarm' })}
    </button>
  )
}
