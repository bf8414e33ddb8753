'use client'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { useRouter } from 'next/navigation'
import { useContext, useEffect, useEffectEvent, useState } from 'react'
import { closeOverlays } from '../../../components/overlays.ts'
import { confirmLeave } from '../../../components/unsaved-changes.ts'
import { paths } from '../../../lib/paths.ts'
import { announceMessage, announceUrgent, closeNotifications } from '../notifications/system-notifications.ts'
import { onSoundEnabled, playAlarm } from '../urgent/alarm-sound.ts'
import css from '../urgent/urgent.module.css'
import { acknowledgeLabel } from './alarm-card.tsx'
import { Countdown, groupedText, shortTime } from './alarm-state.tsx'
import type { Alarm } from './alarm-store.ts'
import { useAlarmActions } from './use-alarm-actions.ts'
import { AlarmsContext, useAlarms } from './use-alarms.ts'

/** All alarms share one notification and one claim on the sound, so a storm rings once. */
const tag = 'alarms'
/** Below the node's shortest repeat interval of 5 s. */
const claimMs = 3_000
/** When another alarm takes the banner, Acknowledge pauses, so that a click cannot answer an alarm that was not seen. */
const guardMs = 800

const urlOf = ({ channel, seq }: Alarm) => (seq === 0 ? paths.messages(channel) : paths.message(channel, seq))

function useOpen() {
  const router = useRouter()
  return (url: string) =>
    confirmLeave(() => {
      closeOverlays()
      router.push(url)
    })
}

/** Plays the sound and shows the desktop notification for each ring. @returns whether the browser blocks the sound */
export function useAlarmRings(): boolean {
  const store = useContext(AlarmsContext)
  const hasWaiting = useAlarms(({ waiting }) => waiting.length > 0)
  const open = useOpen()
  const [isBlocked, setIsBlocked] = useState(false)
  const ring = useEffectEvent((alarm: Alarm) => {
    const url = urlOf(alarm)
    const notification = {
      title: t`Acknowledgement requested`,
      text:
        alarm.channelName === null
          ? t`From ${{ name: alarm.senderName }}`
          : t`In ${{ name: alarm.channelName }}`,
      url,
      onOpen: () => open(url),
    }
    if (alarm.priority !== 'urgent') return void announceMessage({ ...notification, tag: alarm.channel })
    void playAlarm(tag, claimMs).then((hasPlayed) => setIsBlocked(!hasPlayed))
    void announceUrgent({ ...notification, tag })
  })
  useEffect(() => store?.onRing((alarm) => ring(alarm)), [store])
  useEffect(() => (isBlocked ? onSoundEnabled(() => setIsBlocked(false)) : undefined), [isBlocked])
  useEffect(() => (hasWaiting ? () => void closeNotifications(tag) : undefined), [hasWaiting])
  return isBlocked
}

/** Stays until the user has acknowledged the alarm or it has closed; opening its message changes nothing. */
export function AlarmBanner({ alarm, isSoundBlocked }: { alarm: Alarm; isSoundBlocked: boolean }) {
  const count = useAlarms(({ waiting }) => waiting.length)
  const { acknowledge } = useAlarmActions()
  const open = useOpen()
  const [seen, setSeen] = useState(alarm.key)
  useEffect(() => {
    const timer = setTimeout(setSeen, guardMs, alarm.key)
    return () => clearTimeout(timer)
  }, [alarm.key])
  const isPaused = seen !== alarm.key || alarm.isAnswering
  const { senderName: sender, channelName: channel } = alarm
  const time = shortTime(alarm.at)
  return (
    <div role="alert" className={css.banner} data-urgent={alarm.priority === 'urgent'}>
      <BellIcon className={css.icon} />
      <div className={css.text}>
        <p className={css.heading}>
          <strong>
            {plural(count, { one: '# alarm to acknowledge', other: '# alarms to acknowledge' })}
          </strong>
          {' · '}
          {channel === null ? (
            <Trans>
              From <bdi>{sender}</bdi>, {time}
            </Trans>
          ) : (
            <Trans>
              From <bdi>{sender}</bdi> in <bdi>{channel}</bdi>, {time}
            </Trans>
          )}
        </p>
        <p className={css.body}>{alarm.text}</p>
        <p className={css.detail}>
          <Countdown alarm={alarm} />
          {alarm.grouped > 0 && <span aria-live="off"> · {groupedText(alarm.grouped)}</span>}
        </p>
        {isSoundBlocked && (
          <p className={css.detail}>
            <Trans>The browser is blocking sound. Click or tap the page to allow it.</Trans>
          </p>
        )}
      </div>
      <div className={css.actions}>
        <button
          type="button"
          className={css.primary}
          aria-disabled={isPaused}
          onClick={() => isPaused || void acknowledge(alarm)}
        >
          {acknowledgeLabel(alarm)}
        </button>
        <button type="button" onClick={() => open(count > 1 ? paths.alarms() : urlOf(alarm))}>
          {count > 1 ? t`View all` : t`Open message`}
        </button>
      </div>
    </div>
  )
}
