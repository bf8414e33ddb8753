'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { pairKeyOf } from '@holdfast/api/contract/rule-pair'
import { proposeRule } from '@holdfast/api/contract/rule-proposal'
import {
  type RuleAction,
  ruleActions,
  type SourceRule,
  severities,
} from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useEffect, useRef, useState } from 'react'
import { RadioField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { formatNumber } from '../../../../lib/format.ts'
import css from '../source/source.module.css'
import { type SourceProps, saveRules } from '../source/source.ts'
import { FieldConditions } from './field-conditions.tsx'
import { Preview } from './preview.tsx'
import { KeyField, PhrasesField, RingOptions } from './rule-fields.tsx'
import {
  changeOf,
  conditionValues,
  formOf,
  hasKey,
  lacksKey,
  pairedRule,
  type RuleExample,
  type RuleForm,
  ruleSchema,
} from './rule-form.ts'
import { RuleSentence } from './rule-list.tsx'
import { actionTitles, severityTitles } from './rule-text.ts'
import { usePairing } from './use-pairing.ts'
import { wideningOf } from './widening.ts'

/** An existing rule by its index, or a new one that may start from an input or an example. */
export type RuleTarget = { index: number } | { example: RuleExample | null }

const actionOptions = ruleActions.map((value) => ({ value, label: actionTitles[value] }))
const actionHelp: Record<RuleAction, string> = {
  ring: t`The input raises an alarm.`,
  clear: t`The input is the all-clear of a fault.`,
  post: t`The input becomes an ordinary message.`,
  ignore: t`The input is listed only on this page.`,
}
const severityOptions = severities.map((value) => ({ value, label: severityTitles[value] }))

/** A rule from an input comes first, so that no earlier rule can keep it from that input. */
function initialValues({ rules }: SourceRulesView, target: RuleTarget): RuleForm {
  const blank: SourceRule = { when: {}, do: 'ring' }
  if ('index' in target) return formOf(rules[target.index] ?? blank, target.index + 1)
  if (target.example === null) return formOf(blank, rules.length + 1)
  return formOf({ ...blank, when: proposeRule(target.example, blank.do).when }, 1)
}

/** The view may be reloaded while the dialog is open. */
interface RuleDialogProps extends SourceProps {
  target: RuleTarget
  onClose: () => void
}

export function RuleDialog({ program: { channels }, view, target, onClose }: RuleDialogProps) {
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
      if (lacksKey(checked.rule.do, checked.rule.key, example))
        throw new HoldfastError(
          'bad-request',
          t`Choose the fault that this all-clear ends, or enter its alarm key. If no rule rings for that fault yet, create that rule first, or choose “Only post”.`,
        )
      await saveRules(view, changeOf(view, index, checked, example))
      onClose()
    },
  })
  const current = form.watch()
  const proposal = example && proposeRule(example, current.action).when
  // The proposed highest severity depends on the action. It follows the action until the user chooses another.
  const proposedSeverity = proposal && conditionValues(proposal).maxSeverity
  const previousSeverity = useRef(proposedSeverity)
  const { getValues, setValue } = form
  useEffect(() => {
    if (proposedSeverity && getValues('maxSeverity') === previousSeverity.current)
      setValue('maxSeverity', proposedSeverity)
    previousSeverity.current = proposedSeverity
  }, [proposedSeverity, getValues, setValue])

  const ended = current.action === 'clear' ? view.rules[current.ends - 1] : undefined
  usePairing(form, ended, example)
  const faultOptions = view.rules.flatMap((rule, at) =>
    rule.do === 'ring' ? { value: at + 1, label: `${formatNumber(at + 1)}. ${pairKeyOf(rule)}` } : [],
  )

  const draft = ruleSchema.safeParse(current).data
  const change = draft ? changeOf(view, index, draft, example) : null
  const widening = draft && example && proposal ? wideningOf(example.body, proposal, draft.rule) : []
  const positions = Array.from({ length: view.rules.length + (index === null ? 1 : 0) }, (_, each) => ({
    value: each + 1,
    label: formatNumber(each + 1),
  }))
  const channelOptions = [
    { value: '', label: t`The source’s channels` },
    ...channels
      .filter(({ isUnassigned }) => !isUnassigned)
      .map(({ id, name }) => ({ value: id, label: name })),
  ]
  if (channelOptions.every(({ value }) => value !== values.channel))
    channelOptions.push({ value: values.channel, label: t`A former channel` })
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
          {lacksKey(current.action, undefined, example) && faultOptions.length > 0 && (
            <SelectField
              field={form.field('ends')}
              label={t`Fault that it ends`}
              help={t`Both rules get the same alarm key, and leave out the measurements in their texts.`}
              options={[{ value: 0, label: t`Choose a rule that rings` }, ...faultOptions]}
            />
          )}
          <PhrasesField field={form.field('phrases')} />
          <FieldConditions field={form.field('fields')} example={example?.fields ?? {}} />
          <div className={css.pair}>
            <SelectField
              field={form.field('minSeverity')}
              label={t`Lowest severity`}
              {...(example && { help: t`This input: ${{ severity: severityTitles[example.severity] }}` })}
              options={severityOptions}
            />
            <SelectField
              field={form.field('maxSeverity')}
              label={t`Highest severity`}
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
            {current.action !== 'ignore' && (channelOptions.length > 2 || values.channel !== '') && (
              <SelectField field={form.field('channel')} label={t`Channel`} options={channelOptions} />
            )}
          </div>
          {hasKey(current.action) && (
            <KeyField field={form.field('key')} action={current.action} view={view} example={example} />
          )}
          {current.action === 'ring' && (
            <RingOptions field={form.field} current={current} defaultMs={view.alarmRule?.ack.withinMs} />
          )}
        </div>
        <div className={`${css.stack} ${css.result}`} data-widened={widening.length > 0}>
          {draft && <RuleSentence rule={draft.rule} channels={channels} />}
          {draft && ended && ended.key === undefined && (
            <div>
              <p className={css.detail}>{t`Rule ${{ position: formatNumber(current.ends) }} becomes:`}</p>
              <RuleSentence rule={pairedRule(ended, draft.rule, example)} channels={channels} />
            </div>
          )}
          <div className={css.widening} aria-live="polite">
            {widening.length > 0 && (
              <Alert variant="warning" isInline component="p" title={t`This rule is wider than its example`}>
                {widening.map((sentence) => (
                  <p key={sentence}>{sentence}</p>
                ))}
              </Alert>
            )}
          </div>
          <Preview view={view} change={change} position={draft?.position} />
          {(change?.confirm || change?.examples) && (
            <p className={css.detail}>
              {change.confirm && t`Saving confirms the wording of this text for the rule.`}{' '}
              {change.examples && t`The text is kept as an example, which all staff can read.`}
            </p>
          )}
        </div>
      </div>
    </FormDialog>
  )
}
