'use client'
import { targetFields } from '@holdfast/api/client/queued'
import type { AlarmAction, AlarmView } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { lazy, useEffect, useState } from 'react'
import { Confirm } from '../../../components/chat/confirm.tsx'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { useOperation, usePerform } from '../../../live/use-operation.ts'
import { AlarmText } from './alarm-text.tsx'
import css from './lists.module.css'

const ShelveDialog = lazy(async () => ({ default: (await import('./shelve-dialog.tsx')).ShelveDialog }))

/** The node rings at most 1 reminder in this time. */
const reminderGapMs = 5_000

export interface Command {
  action: AlarmAction
  label: string
  description: string
  run: () => void
}

/**
 * The actions that the node offers on an alarm, except the answers and those of a roll call's board.
 * @param confirmsInLabel Remind is a button, which a toast would cover
 */
export function useAlarmCommands(
  alarm: AlarmView,
  { confirmsInLabel }: { confirmsInLabel: boolean },
): Command[] {
  const { channel, from, id, seq, revision, step, shelveKey = '' } = alarm
  const target = { channel, ...targetFields(seq || { from, id }) }
  const toasts = useToasts()
  const perform = usePerform()
  const send = useOperation()
  const [isReminded, setReminded] = useState(false)
  const remind = useOperation(() => (confirmsInLabel ? setReminded(true) : toasts.success(t`Reminder sent`)))
  useEffect(() => {
    if (!isReminded) return
    const timer = setTimeout(setReminded, reminderGapMs, false)
    return () => clearTimeout(timer)
  }, [isReminded])
  const confirmCancel = (close: () => void) => (
    <Confirm
      isDanger
      title={t`Cancel this alarm?`}
      confirm={t`Cancel alarm`}
      dismiss={t`Keep open`}
      run={() => perform({ t: 'cancelAlarm', ...target })}
      onClose={close}
    >
      <p>{t`It stops ringing and escalating for everyone. The message and its acknowledgements are kept.`}</p>
      <blockquote className={css.quote}>
        <AlarmText alarm={alarm} />
      </blockquote>
    </Confirm>
  )
  const commands: Command[] = [
    {
      action: 'clear',
      label: t`Mark as cleared`,
      description: t`The fault is over.`,
      run: () => send({ t: 'clearAlarm', ...target }),
    },
    {
      action: 'handBack',
      label: t`Hand back`,
      description: t`Rings the others again, with a new deadline.`,
      run: () => send({ t: 'handBackAlarm', ...target, shown: revision }),
    },
    {
      action: 'escalate',
      label: t`Escalate now`,
      description: t`Rings further people without waiting.`,
      run: () => send({ t: 'escalateAlarm', ...target, step }),
    },
    {
      action: 'shelve',
      label: t`Shelve`,
      description: t`Keeps this fault from ringing for a while.`,
      run: () => showDialog((close) => <ShelveDialog alarm={alarm} shelveKey={shelveKey} onClose={close} />),
    },
    {
      action: 'remind',
      label: isReminded ? t`Reminder sent` : t`Remind`,
      description: t`Rings those who have not answered.`,
      run: () => isReminded || remind({ t: 'remind', ...target }),
    },
    {
      action: 'cancel',
      label: t`Cancel alarm`,
      description: t`Ends the alarm for everyone.`,
      run: () => showDialog(confirmCancel),
    },
  ]
  const offered = alarm.actions
  return commands.filter(({ action }) => offered.includes(action))
}
