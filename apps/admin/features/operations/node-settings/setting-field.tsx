'use client'

import { unitOfSetting } from '@holdfast/api/contract/duration'
import { t } from '@lingui/core/macro'
import { FormSelect, FormSelectOption, TextArea, TextInput } from '@patternfly/react-core'
import { ChoicesField } from '../../../components/forms/choice-field.tsx'
import { CustomField, type FieldProps, type Input } from '../../../components/forms/custom-field.tsx'
import { DurationInput } from '../../../components/forms/duration-field.tsx'
import { type LabelledSetting, valueText } from './labelled-settings.ts'
import type { Draft } from './setting-draft.ts'
import css from './settings.module.css'
import { unitName } from './units.ts'

/** Values with a special meaning, such as 0 for "off", are radio buttons. */
export function SettingField({ setting, ...props }: FieldProps<Draft> & { setting: LabelledSetting }) {
  const { unset, zero } = setting.label
  if (unset === undefined && zero === undefined)
    return <CustomField {...props}>{(input) => <ValueInput setting={setting} {...input} />}</CustomField>
  const modes = [
    ['unset', unset],
    ['zero', zero],
    ['custom', t`Custom value`],
  ] as const
  return (
    <ChoicesField
      {...props}
      choices={(input) =>
        modes.flatMap(([mode, label]) =>
          label === undefined
            ? []
            : {
                key: mode,
                label,
                isChosen: input.value.mode === mode,
                onChoose: () => input.onChange({ ...input.value, mode }),
                ...(mode === 'custom' && { body: <ValueInput setting={setting} {...input} /> }),
              },
        )
      }
    />
  )
}

function ValueInput({
  setting: { key, label, choices, configured },
  control,
  value,
  onChange,
}: Input<Draft> & { setting: LabelledSetting }) {
  const input = {
    ...control,
    'aria-label': t`Value`,
    value: value.text,
    onChange: (_event: unknown, text: string) => onChange({ ...value, text }),
  }
  if (choices !== null)
    return (
      <FormSelect {...input}>
        {choices.map((choice) => (
          <FormSelectOption key={choice} value={choice} label={valueText(label, choice)} />
        ))}
      </FormSelect>
    )
  if (Array.isArray(configured))
    return <TextArea {...input} rows={4} resizeOrientation="vertical" spellCheck={false} autoFocus />
  if (label.number === undefined) return <TextInput {...input} spellCheck={false} autoFocus />
  if (unitOfSetting(key) !== undefined)
    return (
      <DurationInput
        control={control}
        label={t`Value`}
        value={value.text}
        onChange={(text: string) => onChange({ ...value, text })}
        autoFocus
      />
    )
  const { units } = label.number
  return (
    <div className={css.amount}>
      <TextInput {...input} type="number" step="any" autoFocus />
      {units.length === 1 ? (
        unitName(units[0])
      ) : (
        <FormSelect
          aria-label={t`Unit`}
          value={value.factor}
          onChange={(_event, factor) => onChange({ ...value, factor: Number(factor) })}
        >
          {units.map((unit) => (
            <FormSelectOption key={unit.factor} value={unit.factor} label={unitName(unit)} />
          ))}
        </FormSelect>
      )}
    </div>
  )
}
