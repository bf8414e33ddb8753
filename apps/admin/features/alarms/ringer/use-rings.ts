'use client'
import { t } from '@lingui/core/macro'
import { useContext, useEffect, useEffectEvent, useState } from 'react'
import { paths } from '../../../lib/paths.ts'
import { isRevised } from '../../../live/alarms/alarm.ts'
import { AlarmsContext } from '../../../live/alarms/use-alarms.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import {
  enableSound,
  onSoundEnabled,
  playAlarm,
  playAlarmChime,
} from '../../../live/notifications/alarm-sound.ts'
import { announceUrgent, closeNotifications } from '../../../live/notifications/system-notifications.ts'
import { MessagingContext } from '../../../live/use-messaging.tsx'
import { useOpen } from '../../messaging/urgent/use-open.ts'
import { UrgentContext } from '../../messaging/urgent/use-urgent.ts'
import { messageUrl, recipientsUrl } from '../card/addresses.ts'
import { helpText, revisionText } from '../card/alarm-state.tsx'
import type { RingItem } from './ring-list.ts'
import type { RingCause } from './ringer.ts'
import { RingerContext, useRinger } from './use-ringer.ts'

/** All items share one notification and one claim on the sound. */
const tag = 'alarms'
/** Below the ringer's shortest gap and the node's shortest repeat interval. */
const claimMs = 3_000
/** Other tabs stay silent for this long after the timer of one has rung. It must end before that tab's next repeat. */
const timerClaimMs = 13_000
/** An urgent message that is opened within this time, in any tab, gets no desktop notification. */
const settleMs = 1_000
const gestures = ['click', 'keydown', 'touchend'] as const

function titleOf(item: RingItem): string {
  if (item.kind === 'message') return t`Urgent message`
  const { alarm } = item
  if (item.kind === 'help') return helpText(alarm.helpRequests ?? 0)
  if (alarm.unstored) return t`Alarm, not yet stored`
  if (alarm.summary) return t`Events during maintenance`
  return isRevised(alarm) ? revisionText(alarm) : t`Acknowledgement requested`
}

function urlOf(item: RingItem): string {
  if (item.kind === 'help') return recipientsUrl(item.alarm)
  if (item.kind === 'alarm') return item.alarm.unstored ? paths.alarms() : messageUrl(item.alarm)
  const { channel, seq } = item.message
  return seq === null ? paths.messages(channel) : paths.message(channel, seq)
}

/** @returns the function that shows an item's message, or the names of those who need help */
export function useOpenItem(): (item: RingItem) => void {
  const open = useOpen()
  const inbox = useContext(UrgentContext)
  const alarms = useContext(AlarmsContext)
  return (item) =>
    open(urlOf(item), () => {
      if (item.kind === 'message') inbox?.request(item.message)
      if (item.kind === 'help') alarms?.dismissHelp(item.alarm.key)
    })
}

/** Plays the sound and shows the desktop notification for each ring. @returns whether the browser blocks the sound */
export function useRings(): boolean {
  const ringer = useContext(RingerContext)
  const messaging = useContext(MessagingContext)
  const hasItems = useRinger().items.length > 0
  const openItem = useOpenItem()
  const [isBlocked, setIsBlocked] = useState(false)
  const notify = useEffectEvent((item: RingItem) => {
    if (!ringer?.state.items.some(({ key }) => key === item.key)) return
    const channel = messaging?.state.channels.get(item.channel)
    const name = channel ? channelTitle(channel) : '…'
    const text = channel?.kind === 'direct' ? t`From ${{ name }}` : t`In ${{ name }}`
    void announceUrgent({ title: titleOf(item), text, url: urlOf(item), onOpen: () => openItem(item), tag })
  })
  const ring = useEffectEvent((item: RingItem, cause: RingCause) => {
    const play = item.priority === 'urgent' ? playAlarm : playAlarmChime
    const playing = cause === 'timer' ? play('timer', timerClaimMs) : play(tag, claimMs)
    void playing.then((hasPlayed) => setIsBlocked(!hasPlayed))
    if (item.kind === 'message' && cause === 'new') setTimeout(() => notify(item), settleMs)
    else if (cause === 'new' || item.repeatedBy.length > 0) notify(item)
  })
  // Safari allows sound only if the audio context was started during a gesture, which must precede the alarm.
  useEffect(() => {
    const listening = new AbortController()
    const options = { capture: true, passive: true, signal: listening.signal }
    for (const gesture of gestures) window.addEventListener(gesture, () => void enableSound(), options)
    return () => listening.abort()
  }, [])
  useEffect(() => ringer?.onRing((item, cause) => ring(item, cause)), [ringer])
  useEffect(() => {
    if (!isBlocked) return
    return onSoundEnabled(() => {
      setIsBlocked(false)
      ringer?.ringAgain()
    })
  }, [isBlocked, ringer])
  useEffect(() => (hasItems ? () => void closeNotifications(tag) : undefined), [hasItems])
  return isBlocked
}
