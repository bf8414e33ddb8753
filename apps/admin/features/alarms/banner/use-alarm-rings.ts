'use client'
import { t } from '@lingui/core/macro'
import { useContext, useEffect, useEffectEvent, useState } from 'react'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { onSoundEnabled, playAlarm, playAlarmChime } from '../../messaging/notifications/alarm-sound.ts'
import { announceUrgent, closeNotifications } from '../../messaging/notifications/system-notifications.ts'
import { useOpen } from '../../messaging/urgent/use-open.ts'
import { messageUrl } from '../card/addresses.ts'
import { revisionText } from '../card/alarm-state.tsx'
import { type Alarm, isRevised } from '../store/alarm.ts'
import { AlarmsContext, useAlarms } from '../store/use-alarms.ts'

/** All alarms share one notification and one claim on the sound. */
const tag = 'alarms'
/** Below the ringer's shortest gap and the node's shortest repeat interval. */
const claimMs = 3_000
/** Without a connection, the node's repeats do not arrive. */
const offlineRepeatMs = 60_000

export const originText = ({ channelName, senderName }: Alarm): string =>
  channelName === null ? t`From ${{ name: senderName }}` : t`In ${{ name: channelName }}`

function titleOf(alarm: Alarm): string {
  if (alarm.summary) return t`Events during maintenance`
  return isRevised(alarm) ? revisionText(alarm) : t`Acknowledgement requested`
}

/** Plays the sound and shows the desktop notification for each ring. @returns whether the browser blocks the sound */
export function useAlarmRings(): boolean {
  const store = useContext(AlarmsContext)
  const hasWaiting = useAlarms(({ waiting }) => waiting.length > 0)
  const isOffline = useLiveOr(false, ({ link }) => link.state !== 'live')
  const open = useOpen()
  const [isBlocked, setIsBlocked] = useState(false)
  const ring = useEffectEvent((alarm: Alarm) => {
    const url = messageUrl(alarm)
    const play = alarm.priority === 'urgent' ? playAlarm : playAlarmChime
    void play(tag, claimMs).then((hasPlayed) => setIsBlocked(!hasPlayed))
    void announceUrgent({ title: titleOf(alarm), text: originText(alarm), url, onOpen: () => open(url), tag })
  })
  useEffect(() => store?.onRing((alarm) => ring(alarm)), [store])
  useEffect(() => (isBlocked ? onSoundEnabled(() => setIsBlocked(false)) : undefined), [isBlocked])
  useEffect(() => (hasWaiting ? () => void closeNotifications(tag) : undefined), [hasWaiting])
  useEffect(() => {
    if (!isOffline || !hasWaiting) return
    const timer = setInterval(() => store?.repeatStrictest(), offlineRepeatMs)
    return () => clearInterval(timer)
  }, [store, isOffline, hasWaiting])
  return isBlocked
}
