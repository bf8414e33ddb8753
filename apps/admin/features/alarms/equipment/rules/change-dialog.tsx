'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { useMutation } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { ActionDialog } from '../../../../components/dialogs/action-dialog.tsx'
import { type RulesChange, saveRules } from '../source/source.ts'
import { Preview } from './preview.tsx'

interface ChangeDialogProps {
  title: string
  confirm: string
  view: SourceRulesView
  /** Null: nothing is chosen yet. */
  change: RulesChange | null
  onClose: () => void
  children: ReactNode
}

/** Confirms a change of a source's rules, with its effect on the examples and the recent inputs. */
export function ChangeDialog({ view, change, children, ...props }: ChangeDialogProps) {
  const save = useMutation({
    mutationFn: (chosen: RulesChange) => saveRules(view, chosen),
    onSuccess: props.onClose,
  })
  return (
    <ActionDialog
      {...props}
      variant="medium"
      isReady={change !== null}
      isPending={save.isPending}
      error={save.error}
      onSubmit={(event) => {
        event.preventDefault()
        if (change) save.mutate(change)
      }}
    >
      {children}
      {change && <Preview view={view} change={change} />}
    </ActionDialog>
  )
}
