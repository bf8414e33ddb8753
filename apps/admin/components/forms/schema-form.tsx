'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Flex, Form } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { BusyButton } from '../busy-button.tsx'
import { useUnsavedChanges } from '../dialogs/unsaved-changes.ts'
import { FailureAlert } from '../failures/failure-alert.tsx'
import type { FormState } from './use-schema-form.ts'

interface SchemaFormProps {
  form: FormState
  /** The verb on the button. */
  submit: string
  variant?: 'primary' | 'secondary'
  isReady?: boolean
  /** As wide as the form, on the pages of somebody who is not signed in. */
  isBlock?: boolean
  /** Keeps the buttons in view while a long form scrolls. */
  isSticky?: boolean
  /** Instead of the usual words for a refusal. */
  failure?: ReactNode
  /** Beside the button, or below it where that is wide. */
  actions?: ReactNode
  children: ReactNode
}

/** The button may be at the lower edge of the page, and what comes above it moves it out of sight. */
const showWhole = (element: HTMLElement | null) => element?.scrollIntoView({ block: 'nearest' })

/** A form within a page: its fields, why it was refused, and the button. */
export function SchemaForm(props: SchemaFormProps) {
  const { form, variant = 'primary', isReady = true, isBlock = false } = props
  const buttons = (
    <>
      <BusyButton
        type="submit"
        variant={variant}
        isBlock={isBlock}
        isDisabled={!isReady}
        isBusy={form.isPending}
      >
        {props.submit}
      </BusyButton>
      {props.actions}
    </>
  )
  return (
    <Form onSubmit={form.submit} noValidate>
      {props.children}
      {form.error !== null && (
        <div ref={showWhole} className="hf-failure">
          {props.failure ?? (
            <FailureAlert error={form.error} onRetry={form.merge} retry={t`Load their changes`} />
          )}
        </div>
      )}
      {!form.isReadOnly &&
        (isBlock ? (
          buttons
        ) : (
          <Flex gap={{ default: 'gapSm' }} className={props.isSticky ? 'hf-form-bar' : ''}>
            {buttons}
          </Flex>
        ))}
    </Form>
  )
}

interface EditFormProps extends Pick<SchemaFormProps, 'form' | 'actions' | 'children'> {
  submit?: string
}

/** A form over what is stored: it is saved or discarded once something in it is changed. */
export function EditForm({ form, submit = t`Save`, actions, children }: EditFormProps) {
  useUnsavedChanges(form.isChanged)
  return (
    <SchemaForm
      form={form}
      submit={submit}
      isReady={form.isChanged}
      isSticky={form.isChanged}
      actions={
        <>
          {actions}
          {form.isChanged && (
            <Button variant="link" isDisabled={form.isPending} onClick={form.discard}>
              <Trans>Discard changes</Trans>
            </Button>
          )}
        </>
      }
    >
      {children}
    </SchemaForm>
  )
}
