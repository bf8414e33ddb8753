'use client'
import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useEffect, useEffectEvent } from 'react'
import { onAlarmSession } from '../../../lib/auth/alarm-session.ts'
import { alarmsStoppedTitle, useAlarmsStoppedSound } from '../../../live/notifications/alarms-stopped.ts'

/** For a browser that alarms reached until its session ended. It follows another tab that signs in again. */
export function AlarmsStoppedAlert({ onSignedIn }: { onSignedIn: () => void }) {
  const text = t`Sign in to receive alarms again.`
  useAlarmsStoppedSound(text)
  const follow = useEffectEvent(onSignedIn)
  useEffect(() => onAlarmSession((sessionId) => sessionId !== null && follow()), [])
  return (
    <Alert
      variant="danger"
      isInline
      role="alert"
      component="p"
      title={alarmsStoppedTitle}
      className="hf-gap-below"
    >
      {text}
    </Alert>
  )
}
