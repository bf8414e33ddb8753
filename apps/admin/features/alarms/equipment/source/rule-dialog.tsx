'use client'

import { defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import type { InputView, SourceRulesView } from '@holdfast/api/contract/equipment'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { priorities } from '@holdfast/api/contract/names'
import {
  type RuleAction,
  ruleActions,
  type SourceRule,
  severities,
} from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { TextInput } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { CheckboxField, RadioField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../../components/forms/custom-field.tsx'
import { DurationField } from '../../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextAreaField } from '../../../../components/forms/text-field.tsx'
import { type FormField, useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { formatExactDuration, formatNumber } from '../../../../lib/format.ts'
import { recipients } from '../../../messaging/tokens/alarm-rule-dialog.tsx'
import { FieldConditions } from './field-conditions.tsx'
import { Preview } from './preview.tsx'
import { formOf, hasKey, phrasesOf, type RuleForm, ruleSchema, withRule } from './rule-form.ts'
import { RuleSentence } from './rule-list.tsx'
import { actionTitles, severityTitles } from './rule-text.ts'
import css from './source.module.css'
import { saveRules } from './source.ts'

/** An existing rule by its index, or a new one that may start from an input. */
export type RuleTarget = { index: number } | { example: InputView | null }

const actionOptions = ruleActions.map((value) => ({ value, label: actionTitles[value] }))
const actionHelp: Record<RuleAction, string> = {
  ring: t`The input raises an alarm.`,
  clear: t`The input is the all-clear of a fault.`,
  post: t`The input becomes an ordinary message.`,
  ignore: t`The input is listed only on this page.`,
}
const severityOptions = severities.map((value) => ({
  value,
  label: value === 'low' ? t`Any severity` : severityTitles[value],
}))
const priorityOptions = [
  { value: '', label: t`The sender’s priority` } as const,
  ...priorities.map((value) => ({ value, label: severityTitles[value] })),
]

/** A rule from an input comes first, so that no earlier rule can keep it from that input. */
function initialValues({ rules }: SourceRulesView, target: RuleTarget): RuleForm {
  const blank: SourceRule = { when: {}, do: 'ring' }
  if ('index' in target) return formOf(rules[target.index] ?? blank, target.index + 1)
  if (target.example === null) return formOf(blank, rules.length + 1)
  return formOf({ ...blank, when: { contains: phrasesOf(target.example) } }, 1)
}

interface RuleDialogProps {
  /** It may be reloaded while the dialog is open. */
  view: SourceRulesView
  target: RuleTarget
  onClose: () => void
}

export function RuleDialog({ view, target, onClose }: RuleDialogProps) {
  const [values] = useState(() => initialValues(view, target))
  const [original] = useState(() => ('index' in target ? JSON.stringify(view.rules[target.index]) : null))
  const example = 'example' in target ? target.example : null
  // Someone else may have moved the rule meanwhile; -1: they have changed or removed it.
  const stored = view.rules.map((rule) => JSON.stringify(rule))
  const index =
    'index' in target
      ? stored[target.index] === original
        ? target.index
        : stored.indexOf(original ?? '')
      : null
  const form = useSchemaForm({
    schema: ruleSchema,
    values,
    send: async (checked) => {
      if (index === -1)
        throw new HoldfastError(
          'conflict',
          t`Someone else has changed or removed this rule. Cancel, and open it again.`,
        )
      await saveRules(view, { rules: withRule(view.rules, index, checked) })
      onClose()
      return undefined
    },
  })
  const current = form.watch()
  const draft = ruleSchema.safeParse(current).data
  const positions = Array.from({ length: view.rules.length + (index === null ? 1 : 0) }, (_, each) => ({
    value: each + 1,
    label: formatNumber(each + 1),
  }))
  return (
    <FormDialog
      form={form}
      title={index === null ? t`New rule` : t`Edit rule ${{ position: values.position }}`}
      confirm={t`Save rule`}
      variant="large"
      onClose={onClose}
    >
      <div className={css.editor}>
        <div className={css.stack}>
          {example && (
            <blockquote className={`${css.example} ${css.clamped}`} dir="auto">
              {example.text}
            </blockquote>
          )}
          <div className={css.actions}>
            <RadioField
              field={form.field('action')}
              label={t`Action`}
              help={actionHelp[current.action]}
              options={actionOptions}
            />
          </div>
          <TextAreaField
            field={form.field('phrases')}
            label={t`Words in the text`}
            help={t`Enter one phrase per line. All must occur as whole words, in any case.`}
            rows={2}
          />
          <FieldConditions field={form.field('fields')} example={example?.fields ?? {}} />
          <div className={css.pair}>
            <SelectField
              field={form.field('minSeverity')}
              label={t`Minimum severity`}
              {...(example && { help: t`This input: ${{ severity: severityTitles[example.severity] }}` })}
              options={severityOptions}
            />
            {positions.length > 1 && (
              <SelectField
                field={form.field('position')}
                label={t`Position`}
                help={t`The first match decides.`}
                options={positions}
              />
            )}
          </div>
          {hasKey(current.action) && (
            <KeyField field={form.field('key')} action={current.action} view={view} example={example} />
          )}
          {current.action === 'ring' && <RingOptions field={form.field} current={current} />}
        </div>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls on a narrow screen */}
        <div className={`${css.stack} ${css.result}`} tabIndex={0}>
          {draft && <RuleSentence rule={draft.rule} />}
          <Preview
            view={view}
            change={draft ? { rules: withRule(view.rules, index, draft) } : null}
            position={draft?.position}
          />
        </div>
      </div>
    </FormDialog>
  )
}

interface KeyFieldProps {
  field: FormField<string>
  action: RuleAction
  view: SourceRulesView
  example: InputView | null
}

/** The sender's key is only the placeholder: as a fixed key, it would merge the faults that the sender tells apart. */
function KeyField({ field, action, view, example }: KeyFieldProps) {
  const listId = useId()
  const keys = new Set([
    ...view.rules.flatMap(({ key }) => key ?? []),
    ...Object.keys(example?.fields ?? {}).map((name) => `{${name}}`),
  ])
  const help =
    action === 'clear'
      ? t`An all-clear ends only the fault with the same key. Enter the key of the rule that rings, unless the sender has its own keys.`
      : t`An alarm key names one fault, such as pump-3. Reports with the same key belong to that fault, which stays active until it is cleared. ${{ example: '{host}' }} inserts a field. Leave it empty to use the sender’s key, or else the whole text.`
  return (
    <CustomField field={field} label={t`Alarm key`} help={help}>
      {({ control, value, onChange }) => (
        <>
          <TextInput
            {...control}
            value={value}
            list={listId}
            placeholder={example?.key ?? ''}
            autoComplete="off"
            onChange={(_event, text) => onChange(text)}
          />
          <datalist id={listId}>
            {[...keys].map((key) => (
              <option key={key} value={key} />
            ))}
          </datalist>
        </>
      )}
    </CustomField>
  )
}

interface RingOptionsProps {
  field: <Name extends keyof RuleForm>(name: Name) => FormField<RuleForm[Name]>
  current: RuleForm
}

function RingOptions({ field, current }: RingOptionsProps) {
  return (
    <>
      <div className={css.pair}>
        <SelectField field={field('priority')} label={t`Priority`} options={priorityOptions} />
        <DurationField
          field={field('deadline')}
          label={t`Acknowledgement deadline`}
          help={t`Leave it empty for the source’s default.`}
        />
      </div>
      {current.deadline.trim() !== '' && (
        <SelectField
          field={field('ackFrom')}
          label={t`Acknowledgement from`}
          options={[...recipients, { value: 'rollCall', label: t`Roll call` }]}
        />
      )}
      <CheckboxField
        field={field('repeats')}
        label={t`Repeats while active`}
        description={t`The sender repeats its report, so a repeat of an acknowledged fault is only counted.`}
      />
      <CheckboxField
        field={field('readings')}
        label={t`Changed text is a reading`}
        description={t`A new text of the same fault updates the alarm without ringing. This needs a key from the rule or the sender.`}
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
