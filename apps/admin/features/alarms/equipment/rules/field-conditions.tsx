'use client'

import { sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { Button, FormSelect, FormSelectOption, TextArea, TextInput } from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { CustomField } from '../../../../components/forms/custom-field.tsx'
import type { FormField } from '../../../../components/forms/use-schema-form.ts'
import { shorten } from '../../../../lib/text/shorten.ts'
import css from '../source/source.module.css'
import type { FieldCondition } from './rule-form.ts'

const optionCharacters = 60

interface FieldConditionsProps {
  field: FormField<FieldCondition[]>
  /** The fields of the input from which the rule is made. */
  example: Record<string, string>
}

export function FieldConditions({ field, example }: FieldConditionsProps) {
  const offered = [
    ...Object.entries(example).map(([name, values]) => ({
      label: shorten(`${name}: ${values}`, optionCharacters, 1),
      condition: { name, values },
    })),
    { label: t`Another field`, condition: { name: '', values: '' } },
  ]
  return (
    <CustomField field={field} label={t`Fields`} role="group">
      {({ control, value: conditions, onChange }) => (
        <div className={css.conditions}>
          {conditions.map(({ name, values }, index) => {
            const number = index + 1
            return (
              <div key={number} className={css.condition}>
                <TextInput
                  aria-label={t`Name of field ${number}`}
                  placeholder={t`Name`}
                  value={name}
                  onChange={(_event, text) => onChange(conditions.with(index, { name: text, values }))}
                />
                <TextArea
                  aria-label={t`Values of field ${number}, 1 per line`}
                  placeholder={t`Any value`}
                  rows={values.split('\n').length}
                  resizeOrientation="none"
                  value={values}
                  onChange={(_event, text) => onChange(conditions.with(index, { name, values: text }))}
                />
                <Button
                  variant="plain"
                  aria-label={t`Remove field ${number}`}
                  icon={<TimesIcon />}
                  onClick={() => onChange(conditions.toSpliced(index, 1))}
                />
              </div>
            )
          })}
          <FormSelect
            {...control}
            aria-label={t`Add a field`}
            isDisabled={conditions.length >= sourceRuleLimits.fields}
            value=""
            onChange={(_event, index) => {
              const chosen = index === '' ? undefined : offered[Number(index)]
              if (chosen) onChange([...conditions, chosen.condition])
            }}
          >
            <FormSelectOption value="" label={t`Add a field`} />
            {offered.map(({ label, condition }, index) => (
              <FormSelectOption key={condition.name} value={index} label={label} />
            ))}
          </FormSelect>
        </div>
      )}
    </CustomField>
  )
}
