'use client'
import { targetFields } from '@holdfast/api/client/queued'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { useToasts } from '../../../components/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'
import { Confirm } from '../ui/confirm.tsx'
import { showDialog } from '../ui/dialogs.tsx'
import { useMessaging } from '../use-messaging.tsx'
import { AlarmText } from './alarm-card.tsx'
import css from './lists.module.css'
import type { Alarm } from './store/alarm.ts'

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
    onSuccess: () => toasts.info(t`Reminder sent`, t`It rings the recipients who have not acknowledged.`),
    onError: onFailure,
  })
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
        aria-disabled={remind.isPending}
        onClick={() => remind.isPending || remind.mutate()}
      >
        {t`Remind`}
      </button>
      <button type="button" onClick={cancel}>
        {t`Cancel alarm`}
      </button>
    </>
  )
}
