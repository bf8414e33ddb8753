'use client'
import { t } from '@lingui/core/macro'
import { useContext, useEffect, useEffectEvent, useState } from 'react'
import { paths } from '../../../lib/paths.ts'
import { setUnthrottledTimer } from '../../../lib/unthrottled-timer.ts'
import { onSoundEnabled, playAlarm } from '../../../live/notifications/alarm-sound.ts'
import { announceUrgent, closeNotifications } from '../../../live/notifications/system-notifications.ts'
import { MessagingContext, useLiveOr } from '../../../live/use-messaging.tsx'
import { SoundBlocked } from '../../messaging/urgent/banners.tsx'
import { Notice } from './alarm-notices.tsx'

const warnAfterMs = 60_000
/** Silence before the connection was given up counts, up to the heartbeat's timeout. More than that means the device was asleep. */
const detectionMs = 12_000
const tag = 'no connection'
/** Of the tabs that lose their connection together, one plays the sound. */
const claimMs = 15_000

/** Whether no node has been reached for `warnAfterMs`. A connection that has stopped for good has its own banner. */
export function useIsCutOff(): boolean {
  const messaging = useContext(MessagingContext)
  const isDown = useLiveOr(false, ({ link }) => link.state === 'connecting' || link.state === 'waiting')
  const [isCutOff, setIsCutOff] = useState(false)
  const silentMs = useEffectEvent(() => Math.min(messaging?.silentMs ?? 0, detectionMs))
  useEffect(() => {
    if (!isDown) return
    const cancel = setUnthrottledTimer(() => setIsCutOff(true), warnAfterMs - silentMs())
    return () => {
      cancel()
      setIsCutOff(false)
    }
  }, [isDown])
  return isCutOff
}

/** Warns once with a sound and a system notification, and stays until a node is back. */
export function NoConnectionNotice() {
  const [isBlocked, setIsBlocked] = useState(false)
  const title = t`Alarms cannot reach you`
  const text = t`Check the network, or arrange another way to be reached.`
  useEffect(() => {
    void playAlarm(tag, claimMs).then((hasPlayed) => setIsBlocked(!hasPlayed))
    void announceUrgent({ title, text, tag, url: paths.messages(), onOpen: () => {} })
    return () => void closeNotifications(tag)
  }, [title, text])
  useEffect(() => (isBlocked ? onSoundEnabled(() => setIsBlocked(false)) : undefined), [isBlocked])
  return (
    <Notice title={title}>
      {text}
      {isBlocked && <SoundBlocked />}
    </Notice>
  )
}
