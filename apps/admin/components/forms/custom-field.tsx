'use client'

import { FormGroup, FormHelperText, HelperText, HelperTextItem } from '@patternfly/react-core'
import { type ReactNode, useId } from 'react'
import { type RefCallBack, useController } from 'react-hook-form'
import type { FormField } from './use-schema-form.ts'

export interface FieldProps<Value> {
  field: FormField<Value>
  label: string
  /** What it is for, or how to write it. */
  help?: string
  isRequired?: boolean
  /** Replaces the schema's error for a value that is NaN. */
  notANumber?: string
}

/** What PatternFly's controls take as it is. */
export interface Control {
  id: string
  ref: RefCallBack
  onBlur: () => void
  isDisabled: boolean
  validated: 'default' | 'error'
  'aria-describedby': string | undefined
}

export interface Input<Value> {
  control: Control
  value: Value
  onChange: (value: Value) => void
}

/** A field's control, and the line below it: what is wrong, or else the help. */
export function useField<Value>(binding: FormField<Value>, help?: string, notANumber?: string) {
  const id = useId()
  const { field, fieldState } = useController(binding)
  const error = fieldState.error && ((Number.isNaN(field.value) && notANumber) || fieldState.error.message)
  const hasMessage = error !== undefined || help !== undefined
  const input: Input<Value> = {
    control: {
      id,
      ref: field.ref,
      onBlur: field.onBlur,
      isDisabled: field.disabled ?? false,
      validated: error === undefined ? 'default' : 'error',
      'aria-describedby': hasMessage ? `${id}-help` : undefined,
    },
    value: field.value as Value,
    onChange: field.onChange,
  }
  const message = hasMessage && (
    <FormHelperText>
      <HelperText id={`${id}-help`} isLiveRegion={error !== undefined}>
        <HelperTextItem variant={error === undefined ? 'default' : 'error'}>{error ?? help}</HelperTextItem>
      </HelperText>
    </FormHelperText>
  )
  return { input, message }
}

interface CustomFieldProps<Value> extends FieldProps<Value> {
  /** For several controls under one label. */
  role?: 'group'
  children: (input: Input<Value>) => ReactNode
}

/** Any control with its label and its message, tied together for screen readers. */
export function CustomField<Value>({
  field,
  label,
  help,
  isRequired,
  notANumber,
  role,
  children,
}: CustomFieldProps<Value>) {
  const { input, message } = useField(field, help, notANumber)
  return (
    <FormGroup label={label} fieldId={input.control.id} role={role} isRequired={isRequired}>
      {children(input)}
      {message}
    </FormGroup>
  )
}
