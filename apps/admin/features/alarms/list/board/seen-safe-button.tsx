'use client'
import { targetFields } from '@holdfast/api/client/queued'
import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { createContext, useContext } from 'react'
import { Confirm } from '../../../../components/chat/confirm.tsx'
import { showDialog } from '../../../../components/chat/dialogs.tsx'
import { useToasts } from '../../../../components/notice/toasts.tsx'
import { failureOf } from '../../../../lib/errors.ts'
import { isolated } from '../../../../lib/text/shown-name.ts'
import { usePerform } from '../../../../live/use-operation.ts'
import { GuardedButton } from '../../card/guarded-button.tsx'

/** The roll call in which the user may mark people as safe; null: there is none. */
export const RollCallContext = createContext<Pick<
  AlarmView,
  'channel' | 'from' | 'id' | 'seq' | 'revision'
> | null>(null)

/** @param position the row's index, which changes when someone above it answers */
export function SeenSafeButton({ person, position }: { person: AlarmRecipient; position: number }) {
  const rollCall = useContext(RollCallContext)
  const perform = usePerform()
  const toasts = useToasts()
  const { personId, acknowledged, needsHelp, seenSafeBy, viaEscalation } = person
  if (rollCall === null || viaEscalation || (acknowledged && !needsHelp && seenSafeBy === undefined))
    return null
  const { channel, from, id, seq, revision } = rollCall
  const name = isolated(person.displayName)
  const mark = (fields: { remove?: true; endsHelp?: true }) =>
    perform({
      t: 'markSafe',
      channel,
      ...targetFields(seq || { from, id }),
      shown: revision,
      person: personId,
      ...fields,
    })
  const confirm = (close: () => void) => (
    <Confirm
      title={t`Is ${name} safe?`}
      confirm={t`Mark as safe`}
      run={() => mark({ endsHelp: true })}
      onClose={close}
    >
      <p>{t`This person has asked for help. Marking them as safe ends that request and its escalation.`}</p>
    </Confirm>
  )
  const isMarked = seenSafeBy !== undefined
  const run = () =>
    needsHelp
      ? showDialog(confirm)
      : mark(isMarked ? { remove: true } : {}).catch((error) => toasts.failure(failureOf(error)))
  return (
    <GuardedButton
      position={position}
      aria-label={isMarked ? t`Undo “Seen safe” for ${name}` : t`Mark as safe: ${name}`}
      onClick={run}
    >
      {isMarked ? t`Undo` : t`Mark as safe`}
    </GuardedButton>
  )
}
