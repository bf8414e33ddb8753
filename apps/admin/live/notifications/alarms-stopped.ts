'use client'
import { t } from '@lingui/core/macro'
import { useEffect } from 'react'
import { onAlarmSession, setAlarmSession } from '../../lib/auth/alarm-session.ts'
import { setUnthrottledTimer } from '../../lib/unthrottled-timer.ts'
import { playAlarm } from './alarm-sound.ts'
import { announceUrgent, closeNotifications } from './system-notifications.ts'

const tag = 'signed out'
const repeatMs = 30_000
/** Other tabs stay silent for this long after one has sounded. */
const claimMs = 28_000

export const alarmsStoppedTitle = t`Alarms cannot reach this screen`

/** Announces that alarms have stopped for good. The sound repeats until someone clicks or types in any tab of this browser. */
export function useAlarmsStoppedSound(text: string): void {
  useEffect(() => {
    const listening = new AbortController()
    let cancelRepeat = () => {}
    const ring = () => {
      void playAlarm(tag, claimMs)
      cancelRepeat = setUnthrottledTimer(ring, repeatMs)
    }
    const stop = () => {
      cancelRepeat()
      listening.abort()
      stopFollowing()
      void closeNotifications(tag)
    }
    const onInput = () => {
      stop()
      setAlarmSession(null)
    }
    const stopFollowing = onAlarmSession(stop)
    for (const input of ['pointerdown', 'keydown'])
      window.addEventListener(input, onInput, { capture: true, signal: listening.signal })
    ring()
    void announceUrgent({ title: alarmsStoppedTitle, text, tag, url: window.location.href, onOpen: () => {} })
    return stop
  }, [text])
}
