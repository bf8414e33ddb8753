'use client'

import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { type ReactNode, useEffect } from 'react'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import type { FormState } from '../../../components/forms/use-schema-form.ts'
import type { Draft } from './draft.ts'

/** What every step of the wizard gets. */
export interface StepProps {
  draft: Draft
  /** Keeps what was typed, so that a reload loses nothing, or goes on to another step. */
  onDraft: (change: Partial<Draft>) => void
}

interface StepFormProps {
  form: FormState
  submit: string
  /** What to keep of the fields; never a password. */
  typed: Partial<Draft>
  onDraft: StepProps['onDraft']
  /** Absent in the first step. */
  onBack?: () => void
  children: ReactNode
}

/** One step of the wizard. */
export function StepForm({ form, submit, typed, onDraft, onBack, children }: StepFormProps) {
  const kept = JSON.stringify(typed)
  // biome-ignore lint/correctness/useExhaustiveDependencies: only what was typed counts
  useEffect(() => onDraft(typed), [kept])
  return (
    <SchemaForm
      form={form}
      submit={submit}
      actions={
        onBack && (
          <Button variant="link" isDisabled={form.isPending} onClick={onBack}>
            <Trans>Back</Trans>
          </Button>
        )
      }
    >
      {children}
    </SchemaForm>
  )
}
