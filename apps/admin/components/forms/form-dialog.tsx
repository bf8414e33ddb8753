'use client'

import { ActionDialog, type ActionDialogProps } from '../dialogs/action-dialog.tsx'
import { useUnsavedChanges } from '../dialogs/unsaved-changes.ts'
import type { FormState } from './use-schema-form.ts'

type FormDialogProps = Omit<ActionDialogProps, 'isPending' | 'error' | 'onSubmit'> & { form: FormState }

/** A form in a dialog. */
export function FormDialog({ form, ...props }: FormDialogProps) {
  useUnsavedChanges(form.isChanged)
  return <ActionDialog {...props} isPending={form.isPending} error={form.error} onSubmit={form.submit} />
}
