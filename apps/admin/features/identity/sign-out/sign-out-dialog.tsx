'use client'
import { plural, t } from '@lingui/core/macro'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'

interface SignOutDialogProps {
  title: string
  unsent: number
  run: () => Promise<void>
  onClose: () => void
}

export function SignOutDialog({ title, unsent, run, onClose }: SignOutDialogProps) {
  return (
    <ConfirmDialog isDanger title={title} confirm={t`Sign out`} run={run} onClose={onClose}>
      <p>
        {plural(unsent, {
          one: '# message has not been sent. Signing out deletes it from this device.',
          other: '# messages have not been sent. Signing out deletes them from this device.',
        })}
      </p>
    </ConfirmDialog>
  )
}
