'use client'
import { targetFields } from '@holdfast/api/client/queued'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { useEffect } from 'react'
import { Confirm } from '../../../components/chat/confirm.tsx'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { AlarmText } from '../card/alarm-text.tsx'
import css from '../card/lists.module.css'
import type { Alarm } from '../store/alarm.ts'

/** The button confirms a reminder itself, because a toast would cover it. The node rings at most 1 reminder in this time. */
const confirmationMs = 5_000

/** Remind and Cancel alarm, for the sender and managers of an open alarm. */
export function ManageButtons({ alarm }: { alarm: Alarm }) {
  const toasts = useToasts()
  const messaging = useMessaging()
  const onFailure = (error: unknown) => toasts.failure(failureOf(error))
  const perform = (kind: 'remind' | 'cancelAlarm', { channel, from, id, seq }: Alarm) =>
    messaging.perform(
      { t: kind, channel, ...targetFields(seq || { from, id }) },
      { onWait: () => {}, onRefused: onFailure },
    )
  const remind = useMutation({
    mutationFn: () => perform('remind', alarm),
    onError: onFailure,
  })
  const { isSuccess: isSent, reset } = remind
  useEffect(() => {
    if (!isSent) return
    const timer = setTimeout(reset, confirmationMs)
    return () => clearTimeout(timer)
  }, [isSent, reset])
  const isBusy = remind.isPending || isSent
  if (!alarm.canManage || alarm.closed !== null) return null
  const cancel = () =>
    showDialog((close) => (
      <Confirm
        isDanger
        title={t`Cancel this alarm?`}
        confirm={t`Cancel alarm`}
        dismiss={t`Keep open`}
        run={() => perform('cancelAlarm', alarm)}
        onClose={close}
      >
        <p>{t`It stops ringing and escalating for everyone. The message and its acknowledgements are kept.`}</p>
        <blockquote className={css.quote}>
          <AlarmText alarm={alarm} />
        </blockquote>
      </Confirm>
    ))
  return (
    <>
      <button
        type="button"
        aria-live="polite"
        aria-disabled={isBusy}
        onClick={() => isBusy || remind.mutate()}
      >
        {isSent ? t`Reminder sent` : t`Remind`}
      </button>
      <button type="button" onClick={cancel}>
        {t`Cancel alarm`}
      </button>
    </>
  )
}
