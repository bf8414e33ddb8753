'use client'

import { t } from '@lingui/core/macro'
import { FormSelect, FormSelectOption, InputGroup, InputGroupItem, TextInput } from '@patternfly/react-core'
import { useState } from 'react'
import { CustomField, type FieldProps, type Input } from './custom-field.tsx'

const units = { s: t`seconds`, m: t`minutes`, h: t`hours`, d: t`days` }

function DurationInput({ control, value, onChange }: Input<string>) {
  const [, count = '', given] = /^(.*?)([smhd])$/.exec(value) ?? []
  // An empty value has no unit.
  const [chosen, choose] = useState(given ?? 'm')
  const unit = given ?? chosen
  const change = (newCount: string, newUnit: string) => {
    choose(newUnit)
    onChange(newCount.trim() === '' ? '' : newCount + newUnit)
  }
  return (
    <InputGroup className="hf-number">
      <InputGroupItem>
        <TextInput
          {...control}
          inputMode="numeric"
          autoComplete="off"
          value={count}
          onChange={(_event, text) => change(text, unit)}
        />
      </InputGroupItem>
      <InputGroupItem>
        <FormSelect
          aria-label={t`Unit`}
          isDisabled={control.isDisabled}
          value={unit}
          onChange={(_event, symbol) => change(count, symbol)}
        >
          {Object.entries(units).map(([symbol, label]) => (
            <FormSelectOption key={symbol} value={symbol} label={label} />
          ))}
        </FormSelect>
      </InputGroupItem>
    </InputGroup>
  )
}

/** A number and a choice of units. The field's value is empty, or a text such as `10m`, which `parseDuration` validates. */
export function DurationField(props: FieldProps<string>) {
  return <CustomField {...props}>{(input) => <DurationInput {...input} />}</CustomField>
}
