'use client'
/** The notices that say why alarms cannot, or will soon not, reach this screen. None can be dismissed. */
import { t } from '@lingui/core/macro'
import { lazy, useState } from 'react'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { Notice, NoticeButton } from '../../../components/notice/notice.tsx'
import { alarmSession } from '../../../lib/auth/alarm-session.ts'
import { signedOutCodes } from '../../../lib/errors.ts'
import { formatDate, formatTime } from '../../../lib/format.ts'
import { enableSound } from '../../../live/notifications/alarm-sound.ts'
import { alarmsStoppedTitle, useAlarmsStoppedSound } from '../../../live/notifications/alarms-stopped.ts'
import { useIsSoundBlocked } from '../../../live/notifications/use-sound-blocked.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { useAllowed, useSession } from '../../../session/use-session.ts'

const RenewDialog = lazy(async () => ({
  default: (await import('../../identity/sign-in/renew-dialog.tsx')).RenewDialog,
}))

/** Most users click the page within this time, which allows sound. */
const soundDelayMs = 5_000

export function ReachNotices() {
  const { sessionId, factorDue } = useSession()
  const canBeRung = useAllowed()('frame.sync')
  // An ended session leads to the sign-in page, which warns by itself.
  const isRefused = useLiveOr(
    factorDue?.isOver === true,
    ({ link }) => link.state === 'stopped' && !signedOutCodes.has(link.reason?.code ?? ''),
  )
  return (
    <>
      {canBeRung && (isRefused ? <Refused /> : <SoundBlocked />)}
      <SessionEnding key={sessionId} canBeRung={canBeRung} />
    </>
  )
}

function SoundBlocked() {
  if (!useIsSoundBlocked(soundDelayMs)) return null
  return (
    <Notice
      kind="silent"
      title={t`Alarms cannot sound in this tab`}
      actions={<NoticeButton onClick={() => void enableSound()}>{t`Allow sound`}</NoticeButton>}
    >
      {t`The browser blocks sound until you click or tap the page.`}
    </Notice>
  )
}

/** A browser that alarms have never reached, such as one that waits for its approval, has lost nothing. */
function Refused() {
  const { sessionId } = useSession()
  const [wasReached] = useState(() => alarmSession() === sessionId)
  return wasReached && <AlarmsStopped />
}

function AlarmsStopped() {
  const text = t`The node no longer accepts this browser’s connection.`
  useAlarmsStoppedSound(text)
  return (
    <Notice kind="disconnected" title={alarmsStoppedTitle}>
      {text}
    </Notice>
  )
}

function SessionEnding({ canBeRung }: { canBeRung: boolean }) {
  const endsAt = useSession().endsSoonAt
  const [isRenewing, setIsRenewing] = useState(false)
  if (!endsAt) return null
  const close = () => setIsRenewing(false)
  return (
    <>
      <Notice
        kind="expiring"
        title={t`Your session ends on ${{ date: formatDate(endsAt) }} at ${{ time: formatTime(endsAt) }}`}
        summary={t`Your session ends soon`}
        actions={<NoticeButton onClick={() => setIsRenewing(true)}>{t`Renew session`}</NoticeButton>}
      >
        {canBeRung && t`After that, alarms cannot reach this screen.`}
      </Notice>
      {isRenewing && (
        <OnDemand onFailure={close}>
          <RenewDialog onClose={close} />
        </OnDemand>
      )}
    </>
  )
}
