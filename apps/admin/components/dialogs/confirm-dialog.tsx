'use client'

import { t } from '@lingui/core/macro'
import { FormGroup, TextInput } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { type FormEvent, type ReactNode, useId, useState } from 'react'
import { ActionDialog } from './action-dialog.tsx'

interface ConfirmDialogProps {
  title: string
  /** What will happen, to what, and whether it can be undone. */
  children?: ReactNode
  /** The verb of the action, as on the button that led here. */
  confirm: string
  dismiss?: string
  isDanger?: boolean
  isAlarm?: boolean
  /** Text that has to be typed first; for what can never be undone. */
  typed?: string
  /** Whether what stands in `children` allows to go on. */
  isReady?: boolean
  /** Does it; then the dialog closes. */
  run: () => Promise<unknown>
  onClose: () => void
}

/** Asks before something that is not easily undone. */
export function ConfirmDialog({ typed, isReady = true, run, children, ...props }: ConfirmDialogProps) {
  const [text, setText] = useState('')
  const action = useMutation({ mutationFn: run, onSuccess: props.onClose })
  const mayConfirm = isReady && (typed === undefined || text.trim() === typed)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (mayConfirm) action.mutate()
  }
  return (
    <ActionDialog
      {...props}
      isQuestion
      isReady={mayConfirm}
      isPending={action.isPending}
      error={action.error}
      onSubmit={submit}
    >
      {children}
      {typed !== undefined && <TypedText wanted={typed} text={text} onChange={setText} />}
    </ActionDialog>
  )
}

interface TypedTextProps {
  wanted: string
  text: string
  onChange: (text: string) => void
}

/** Asks for a text to be typed, so that nobody does by habit what cannot be undone. */
export function TypedText({ wanted, text, onChange }: TypedTextProps) {
  const id = useId()
  return (
    <FormGroup label={t`Type “${wanted}” to confirm`} fieldId={id}>
      <TextInput
        id={id}
        value={text}
        onChange={(_event, value) => onChange(value)}
        autoComplete="off"
        spellCheck={false}
      />
    </FormGroup>
  )
}
