'use client'
import { plural, t } from '@lingui/core/macro'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { type Question, titleOf } from './question.ts'

export function SignOutDialog({ onClose, ...question }: Question & { onClose: () => void }) {
  const { unsent, hasDrafts, isOnDuty, run } = question
  return (
    <ConfirmDialog isDanger title={titleOf(question)} confirm={t`Sign out`} run={run} onClose={onClose}>
      {isOnDuty && (
        <>
          <p>{t`You stay on duty, but alarms cannot ring this browser after you sign out.`}</p>
          <p>{t`To hand over first, open Duty and release your role, or ask a colleague to take it.`}</p>
        </>
      )}
      {unsent > 0 && (
        <p>
          {plural(unsent, {
            one: '# message has not been sent. Signing out deletes it from this device.',
            other: '# messages have not been sent. Signing out deletes them from this device.',
          })}
        </p>
      )}
      {hasDrafts && <p>{t`Signing out deletes your drafts from this device.`}</p>}
    </ConfirmDialog>
  )
}
