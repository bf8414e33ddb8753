'use client'

import { defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { priorities } from '@holdfast/api/contract/names'
import type { RuleAction } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { TextArea } from '@patternfly/react-core'
import { CheckboxField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../../components/forms/custom-field.tsx'
import { DurationField } from '../../../../components/forms/duration-field.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import type { FormField } from '../../../../components/forms/use-schema-form.ts'
import { formatExactDuration } from '../../../../lib/format.ts'
import css from '../source/source.module.css'
import { AckFromFields } from './ack-fields.tsx'
import type { RuleExample, RuleForm } from './rule-form.ts'
import { severityTitles } from './rule-text.ts'

const priorityOptions = [
  { value: '', label: t`The sender’s priority` } as const,
  ...priorities.map((value) => ({ value, label: severityTitles[value] })),
]

/** A hidden copy of the text gives the field its height, so that no phrase is ever scrolled out of sight. */
export function PhrasesField({ field }: { field: FormField<string> }) {
  return (
    <CustomField
      field={field}
      label={t`Words in the text`}
      help={t`Enter one phrase per line. All must occur as whole words, in any case.`}
    >
      {({ control, value, onChange }) => (
        <div className={css.phrases}>
          <div aria-hidden>{`${value} `}</div>
          <TextArea
            {...control}
            value={value}
            dir="auto"
            rows={2}
            resizeOrientation="none"
            spellCheck={false}
            autoComplete="off"
            onChange={(_event, text) => onChange(text)}
          />
        </div>
      )}
    </CustomField>
  )
}

interface KeyFieldProps {
  field: FormField<string>
  action: RuleAction
  view: SourceRulesView
  example: RuleExample | null
}

/** The sender's key is only the placeholder: as a fixed key, it would merge the faults that the sender tells apart. */
export function KeyField({ field, action, view, example }: KeyFieldProps) {
  const keys = new Set([
    ...view.rules.flatMap(({ key }) => key ?? []),
    ...Object.keys(example?.fields ?? {}).map((name) => `{${name}}`),
  ])
  const help =
    action === 'clear'
      ? t`An all-clear ends only the fault with the same key. Enter the key of the rule that rings, unless the sender has its own keys.`
      : t`An alarm key names one fault, such as pump-3. Reports with the same key belong to that fault, which stays active until it is cleared. ${{ example: '{host}' }} inserts a field. Leave it empty to use the sender’s key, or else the whole text.`
  return (
    <TextField
      field={field}
      label={t`Alarm key`}
      help={help}
      placeholder={example?.key ?? ''}
      suggestions={[...keys]}
    />
  )
}

interface RingOptionsProps {
  field: <Name extends keyof RuleForm>(name: Name) => FormField<RuleForm[Name]>
  current: RuleForm
  /** The deadline of the source's alarm rule, if it has one. */
  defaultMs: number | undefined
}

export function RingOptions({ field, current, defaultMs }: RingOptionsProps) {
  return (
    <>
      <div className={css.pair}>
        <SelectField field={field('priority')} label={t`Priority`} options={priorityOptions} />
        <DurationField
          field={field('deadline')}
          label={t`Acknowledgement deadline`}
          {...(current.ackFrom === 'any' && { help: t`Leave it empty for the source’s default.` })}
        />
      </div>
      <AckFromFields
        ackFrom={field('ackFrom')}
        onShift={field('onShift')}
        chosen={current.ackFrom}
        defaultMs={defaultMs}
      />
      <DurationField
        field={field('delay')}
        label={t`Ring only if still active after`}
        help={t`A fault whose all-clear arrives within this time rings nobody. Leave it empty to ring at once.`}
      />
      <CheckboxField
        field={field('repeats')}
        label={t`Repeats while active`}
        description={t`The sender repeats its report, so a repeat of an acknowledged fault is only counted.`}
      />
      <CheckboxField
        field={field('readings')}
        label={t`Changed text is a reading`}
        description={t`A text of the same fault with other numbers updates the alarm without ringing. This needs a key from the rule or the sender.`}
      />
      {(current.repeats || current.readings) && (
        <DurationField
          field={field('ringAgain')}
          label={t`Ring again after`}
          help={t`A repeat rings again when this time has passed since the acknowledgement. The default is ${{ duration: formatExactDuration(defaultRingAgainMs) }}.`}
        />
      )}
      <CheckboxField
        field={field('latching')}
        label={t`Latching`}
        description={t`It rings until it is acknowledged, even after its all-clear.`}
      />
    </>
  )
}
