'use client'

import { durationTranslator, formatDeadline, readCount, readDuration } from '@holdfast/api/contract/duration'
import { t } from '@lingui/core/macro'
import {
  FormSelect,
  FormSelectOption,
  InputGroup,
  InputGroupItem,
  InputGroupText,
  TextInput,
} from '@patternfly/react-core'
import { useState } from 'react'
import { i18n } from '../../lib/i18n.ts'
import { once } from '../../lib/once.ts'
import { type Control, CustomField, type FieldProps } from './custom-field.tsx'

const units = { s: t`seconds`, m: t`minutes`, h: t`hours`, d: t`days` }
type Unit = keyof typeof units

const translator = once(() => durationTranslator(i18n.locale))

interface Typed {
  /** A number, or a whole duration as the pages display it, such as `1,5 Std.`. */
  text: string
  unit: Unit
}

const hasOwnUnit = (text: string): boolean => /\p{L}/u.test(text)

/** In the syntax of `parseDuration`. */
const standardText = ({ text, unit }: Typed): string =>
  text.trim() === '' ? '' : translator()(hasOwnUnit(text) ? text : text + unit)

/** An empty value has no unit, and keeps `unit`. */
function typedOf(value: string | number, unit: Unit): Typed {
  if (typeof value === 'number') return { text: Number.isNaN(value) ? '' : String(value), unit }
  const [count, symbol] = [Number(value.slice(0, -1) || Number.NaN), value.slice(-1)]
  if (Number.isNaN(count) || !(symbol in units)) return { text: value, unit }
  const options = { useGrouping: false, maximumFractionDigits: 9 }
  return { text: count.toLocaleString(i18n.locale, options), unit: symbol as Unit }
}

/** With `unit`, the value is a whole number of that unit, or NaN. Without, it is empty or a text for `parseDuration`. */
type UnitOf<Value> = Value extends number ? { unit: Unit } : { unit?: undefined }

interface DurationInputProps<Value> {
  control: Partial<Control>
  value: Value
  onChange: (value: Value) => void
  /** Where no label belongs to it. */
  label?: string
  autoFocus?: boolean
  unit?: Unit | undefined
}

/** A number and its unit. A duration that is typed with a unit is converted when the focus leaves. */
export function DurationInput<Value extends string | number>({
  control,
  value,
  onChange,
  label,
  autoFocus,
  unit: fixedUnit,
}: DurationInputProps<Value>) {
  const valueFor = (typed: Typed) =>
    (fixedUnit ? readCount(standardText(typed), fixedUnit) : standardText(typed)) as Value
  const [last, setLast] = useState(() => typedOf(value, fixedUnit ?? 'm'))
  const typed = Object.is(valueFor(last), value) ? last : typedOf(value, last.unit)
  const change = (next: Typed) => {
    setLast(next)
    onChange(valueFor(next))
  }
  const convert = () => {
    const ms = readDuration(standardText(typed))
    if (hasOwnUnit(typed.text) && ms % 1000 === 0 && !Number.isNaN(value))
      change(typedOf(fixedUnit ? value : formatDeadline(ms), typed.unit))
    control.onBlur?.()
  }
  return (
    <InputGroup className="hf-number">
      <InputGroupItem>
        <TextInput
          {...control}
          aria-label={label}
          autoFocus={autoFocus}
          inputMode="decimal"
          autoComplete="off"
          value={typed.text}
          onChange={(_event, text) => change({ ...typed, text })}
          onBlur={convert}
        />
      </InputGroupItem>
      {fixedUnit ? (
        <InputGroupText isPlain>{units[fixedUnit]}</InputGroupText>
      ) : (
        <InputGroupItem>
          <FormSelect
            aria-label={t`Unit`}
            isDisabled={control.isDisabled}
            value={typed.unit}
            onChange={(_event, unit) => change({ ...typed, unit: unit as Unit })}
          >
            {Object.entries(units).map(([symbol, name]) => (
              <FormSelectOption key={symbol} value={symbol} label={name} />
            ))}
          </FormSelect>
        </InputGroupItem>
      )}
    </InputGroup>
  )
}

const wholeUnitsText = (unit: Unit): string => t`Enter a whole number of ${{ unit: units[unit] }}, such as 7.`

export function DurationField<Value extends string | number>(props: FieldProps<Value> & UnitOf<Value>) {
  const { unit } = props
  return (
    <CustomField {...props} {...(unit && { notANumber: wholeUnitsText(unit) })}>
      {(input) => <DurationInput {...input} unit={unit} />}
    </CustomField>
  )
}
