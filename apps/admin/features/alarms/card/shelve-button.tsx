'use client'
import { t } from '@lingui/core/macro'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import type { Alarm } from '../store/alarm.ts'

const ShelveDialog = lazy(async () => ({ default: (await import('./shelve-dialog.tsx')).ShelveDialog }))

export function ShelveButton({ alarm, tabIndex }: { alarm: Alarm; tabIndex?: number | undefined }) {
  const { shelveKey, silencedUntil, closed } = alarm
  // Archiving a channel cancels its alarms, and nothing can be shelved there.
  if (shelveKey === undefined || silencedUntil !== undefined || closed?.reason === 'cancelled') return null
  const open = () =>
    showDialog((close) => <ShelveDialog alarm={alarm} shelveKey={shelveKey} onClose={close} />)
  return <button type="button" tabIndex={tabIndex} onClick={open}>{t`Shelve`}</button>
}
