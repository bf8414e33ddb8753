'use client'
import { targetFields } from '@holdfast/api/client/queued'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { useContext } from 'react'
import { useToasts } from '../../../components/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'
import { openPanel } from '../ui/panel-address.ts'
import { useMessaging } from '../use-messaging.tsx'
import type { AlarmMessage } from './alarm-store.ts'
import { AlarmsContext } from './use-alarms.ts'

export const showRecipients = ({ channel, from, id }: AlarmMessage): void =>
  openPanel('alarm', { channel, from, alarm: id })

export function useAlarmActions() {
  const messaging = useMessaging()
  const store = useContext(AlarmsContext)
  const toasts = useToasts()
  const onFailure = (error: unknown) => toasts.failure(failureOf(error))
  /** Resolves when the node has stored or queued the operation. */
  const perform = (t: 'acknowledge' | 'remind' | 'cancelAlarm', { channel, from, id, seq }: AlarmMessage) =>
    messaging.perform(
      { t, channel, ...targetFields(seq || { from, id }) },
      { onWait: () => {}, onRefused: onFailure },
    )
  /** Shows a failure as a toast. @returns whether it succeeded */
  const acknowledge = async (alarm: AlarmMessage): Promise<boolean> => {
    try {
      await store?.answer(alarmId(alarm), () => perform('acknowledge', alarm))
      return true
    } catch (error) {
      onFailure(error)
      return false
    }
  }
  return { perform, acknowledge, onFailure }
}
