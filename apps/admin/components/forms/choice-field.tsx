'use client'

import {
  Checkbox,
  FormGroup,
  FormSelect,
  FormSelectOption,
  Grid,
  Radio,
  Switch,
} from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { CustomField, type FieldProps, type Input, useField } from './custom-field.tsx'
import { DurationInput } from './duration-field.tsx'
import type { FormField } from './use-schema-form.ts'

interface Choice {
  key: string
  label: ReactNode
  description?: string
  isChosen: boolean
  onChoose: () => void
  /** What is asked further when this is chosen. */
  body?: ReactNode
}

interface ChoicesFieldProps<Value> extends FieldProps<Value> {
  choices: (input: Input<Value>) => Choice[]
}

/** One of several, each with what it asks further. */
export function ChoicesField<Value>({ field, label, help, choices }: ChoicesFieldProps<Value>) {
  const { input, message } = useField(field, help)
  const { id, isDisabled } = input.control
  const all = choices(input)
  return (
    <FormGroup role="radiogroup" label={label} fieldId={id}>
      {all.map(({ key, isChosen, onChoose, body, ...look }) => (
        <Radio
          {...look}
          key={key}
          id={`${id}-${key}`}
          name={id}
          isChecked={isChosen}
          onChange={onChoose}
          isDisabled={isDisabled}
          body={
            isChosen &&
            body && (
              <>
                {body}
                {message}
              </>
            )
          }
        />
      ))}
      {!all.some(({ isChosen, body }) => isChosen && body) && message}
    </FormGroup>
  )
}

interface DaysInput {
  control: Input<number>['control']
  value: number | null | undefined
  onChange: (days: number) => void
}

/** The choice of a number of days; the others are no number. */
export function daysChoice(
  { control, value, onChange }: DaysInput,
  { suggested, name, ...look }: { label: string; description: string; suggested: number; name: string },
): Choice {
  return {
    ...look,
    key: 'days',
    isChosen: typeof value === 'number',
    onChoose: () => onChange(suggested),
    body: (
      <DurationInput
        control={control}
        value={value ?? Number.NaN}
        onChange={onChange}
        unit="d"
        label={name}
      />
    ),
  }
}

interface OptionsProps<Value> extends FieldProps<Value | undefined> {
  options: readonly { value: Value; label: string; description?: string }[]
}

export function RadioField<Value extends string>({ options, ...props }: OptionsProps<Value>) {
  return (
    <ChoicesField
      {...props}
      choices={({ value, onChange }) =>
        options.map(({ value: own, ...look }) => ({
          ...look,
          key: own,
          isChosen: value === own,
          onChoose: () => onChange(own),
        }))
      }
    />
  )
}

export function SelectField<Value extends string | number>({ options, ...props }: OptionsProps<Value>) {
  return (
    <CustomField {...props}>
      {({ control, value, onChange }) => (
        <FormSelect
          {...control}
          value={value}
          onChange={(_event, text) => {
            const chosen = options.find((option) => String(option.value) === text)
            if (chosen !== undefined) onChange(chosen.value)
          }}
        >
          {options.map((option) => (
            <FormSelectOption key={option.value} value={option.value} label={option.label} />
          ))}
        </FormSelect>
      )}
    </CustomField>
  )
}

interface CheckboxesFieldProps<Value> extends FieldProps<Value[]> {
  options: readonly { value: Value; label: string }[]
}

/** Any number of several, in as many columns as fit. */
export function CheckboxesField<Value extends string>({
  field,
  label,
  help,
  options,
}: CheckboxesFieldProps<Value>) {
  const { input, message } = useField(field, help)
  const { id, ref, isDisabled } = input.control
  const toggle = (value: Value, isOn: boolean) =>
    input.onChange(isOn ? [...input.value, value] : input.value.filter((other) => other !== value))
  return (
    <FormGroup role="group" label={label} fieldId={id}>
      <Grid sm={6} md={4}>
        {options.map(({ value, label: own }, index) => (
          <Checkbox
            key={value}
            id={`${id}-${value}`}
            ref={index === 0 ? ref : undefined}
            label={own}
            isChecked={input.value.includes(value)}
            onChange={(_event, isOn) => toggle(value, isOn)}
            isDisabled={isDisabled}
          />
        ))}
      </Grid>
      {message}
    </FormGroup>
  )
}

interface BooleanFieldProps {
  field: FormField<boolean>
  label: string
}

export function CheckboxField({ field, ...look }: BooleanFieldProps & { description?: string }) {
  const { input, message } = useField(field)
  const { id, ref, isDisabled } = input.control
  return (
    <Checkbox
      {...look}
      id={id}
      ref={ref}
      isChecked={input.value}
      onChange={(_event, isOn) => input.onChange(isOn)}
      isDisabled={isDisabled}
      body={message}
    />
  )
}

/** For what takes a part of the form with it. */
export function SwitchField({ field, label }: BooleanFieldProps) {
  const { input } = useField(field)
  return (
    <Switch
      label={label}
      isChecked={input.value}
      onChange={(_event, isOn) => input.onChange(isOn)}
      isDisabled={input.control.isDisabled}
    />
  )
}
