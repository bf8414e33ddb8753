'use client'
import { readDate, readTimeOfDay } from '@holdfast/api/contract/date-text'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { t } from '@lingui/core/macro'
import { FormGroup, TextInput } from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useId, useState } from 'react'
import { IconButton } from '../../../../../components/chat/icon-button.tsx'
import { TextButton } from '../../../../../components/chat/text-button.tsx'
import subtle from '../../../duty/duty.module.css'
import { type Draft, withNewShift } from './draft.ts'
import css from './grid.module.css'
import type { PlanRow } from './layout.ts'

interface FieldsProps {
  draft: Draft
  onChange: (draft: Draft) => void
}

/** A field that holds an invalid value while it is being typed, and passes on only valid ones. */
export function CheckedInput({
  value,
  isValid,
  onChange,
  ...props
}: {
  id?: string
  type: 'date' | 'number' | 'time'
  'aria-label'?: string
  value: string
  isValid: (text: string) => boolean
  onChange: (text: string) => void
}) {
  const [invalid, setInvalid] = useState<string | null>(null)
  return (
    <TextInput
      {...props}
      value={invalid ?? value}
      validated={invalid === null ? 'default' : 'error'}
      onBlur={() => setInvalid(null)}
      onChange={(_event, text) => {
        setInvalid(isValid(text) ? null : text)
        if (isValid(text)) onChange(text)
      }}
    />
  )
}

export const isDate = (text: string): boolean => text.startsWith('2') && readDate(text) === text
const isTime = (text: string): boolean => readTimeOfDay(text) === text
const isLength = (text: string): boolean => /^[1-9]\d*$/.test(text) && Number(text) <= dutyLimits.cycleDays

export function CycleFields({ draft, onChange }: FieldsProps) {
  const id = useId()
  return (
    <div className={css.fields}>
      <FormGroup label={t`First day`} fieldId={`${id}-start`}>
        <CheckedInput
          id={`${id}-start`}
          type="date"
          value={draft.startsOn}
          isValid={isDate}
          onChange={(startsOn) => onChange({ ...draft, startsOn })}
        />
      </FormGroup>
      <FormGroup label={t`Cycle (days)`} fieldId={`${id}-days`}>
        <CheckedInput
          id={`${id}-days`}
          type="number"
          value={String(draft.days)}
          isValid={isLength}
          onChange={(text) => onChange({ ...draft, days: Number(text) })}
        />
      </FormGroup>
    </div>
  )
}

export function ShiftFields({ draft, timeZone, onChange }: FieldsProps & { timeZone: string }) {
  // The hours of an existing plan rarely change, and would push its cells out of sight.
  const [isOpen] = useState(() => draft.rows.every(({ cells }) => cells.length === 0))
  const replace = (index: number, ...row: PlanRow[]) =>
    onChange({ ...draft, rows: draft.rows.toSpliced(index, 1, ...row) })
  return (
    <details className={css.shifts} open={isOpen}>
      <summary>{t`Shifts and their hours`}</summary>
      {[...draft.rows.entries()].map(([index, row]) => {
        const number = index + 1
        return (
          <div key={index} className={css.shift}>
            <TextInput
              aria-label={t`Name of shift ${number}`}
              placeholder={t`Name (optional)`}
              maxLength={dutyLimits.nameLength}
              value={row.name}
              onChange={(_event, name) => replace(index, { ...row, name })}
            />
            <CheckedInput
              type="time"
              aria-label={t`Start of shift ${number}`}
              value={row.from}
              isValid={isTime}
              onChange={(from) => replace(index, { ...row, from })}
            />
            <CheckedInput
              type="time"
              aria-label={t`End of shift ${number}`}
              value={row.to}
              isValid={isTime}
              onChange={(to) => replace(index, { ...row, to })}
            />
            <IconButton
              icon={<TimesIcon />}
              label={t`Remove shift ${number}`}
              onClick={() => replace(index)}
            />
          </div>
        )
      })}
      <div className={css.tools}>
        {draft.rows.length < dutyLimits.shifts && (
          <TextButton onClick={() => onChange(withNewShift(draft))}>{t`Add shift`}</TextButton>
        )}
        <span className={subtle.subtle}>
          {t`Times are in ${timeZone}. A shift across midnight belongs to the day on which it starts.`}
        </span>
      </div>
    </details>
  )
}
