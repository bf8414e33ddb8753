/** Converts between a rule and the fields of its form. */

import { formatDeadline } from '@holdfast/api/contract/duration'
import type { InputView, SourceRulesView } from '@holdfast/api/contract/equipment'
import type { Priority } from '@holdfast/api/contract/names'
import { proposePair } from '@holdfast/api/contract/rule-pair'
import { fieldsFor, withExamples } from '@holdfast/api/contract/source-examples'
import {
  sourceRuleLimits as limits,
  type RuleAction,
  type Severity,
  type SourceRule,
  severities,
  sourceRule,
} from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { deadlineOf } from '../../../../components/forms/duration-schema.ts'
import type { RulesChange } from '../source/source.ts'
import { ackFields, ackOf, ackValues } from './ack-form.ts'

/** The input or example from which a rule is made. */
export type RuleExample = Pick<InputView, 'text' | 'body' | 'fileNames' | 'severity' | 'fields' | 'key'>

export interface FieldCondition {
  name: string
  /** 1 value per line. */
  values: string
}

const fields = ackFields.extend({
  action: z.custom<RuleAction>(),
  /** 1 phrase per line. */
  phrases: z.string(),
  fields: z.custom<FieldCondition[]>(),
  minSeverity: z.custom<Severity>(),
  maxSeverity: z.custom<Severity>(),
  key: z.string(),
  /** The position of the rule whose fault a new all-clear ends; 0: none is chosen. */
  ends: z.number(),
  /** Empty: the rule chooses none. */
  channel: z.string(),
  /** Empty: the sender's. */
  priority: z.custom<Priority | ''>(),
  delay: z.string(),
  repeats: z.boolean(),
  readings: z.boolean(),
  ringAgain: z.string(),
  latching: z.boolean(),
  /** The first rule has position 1. */
  position: z.number(),
})
export type RuleForm = z.input<typeof fields>

export const conditionValues = (when: SourceRule['when']) =>
  ({
    phrases: when.contains?.join('\n') ?? '',
    fields: when.fields?.map(({ name, values }) => ({ name, values: values.join('\n') })) ?? [],
    minSeverity: when.minSeverity ?? 'low',
    maxSeverity: when.maxSeverity ?? 'urgent',
  }) satisfies Partial<RuleForm>

export const formOf = ({ when, ack, ...rule }: SourceRule, position: number): RuleForm => ({
  action: rule.do,
  ...conditionValues(when),
  ...ackValues(ack),
  channel: rule.channel ?? '',
  key: rule.key ?? '',
  ends: 0,
  priority: rule.priority ?? '',
  delay: rule.delayMs === undefined ? '' : formatDeadline(rule.delayMs),
  repeats: rule.repeats === true,
  readings: rule.readings === true,
  ringAgain: rule.ringAgainMs === undefined ? '' : formatDeadline(rule.ringAgainMs),
  latching: rule.latching === true,
  position,
})

const linesOf = (text: string): string[] => text.split('\n').flatMap((line) => line.trim() || [])

function durationOf(
  form: RuleForm,
  name: 'delay' | 'ringAgain',
  context: z.RefinementCtx,
): number | undefined {
  return form[name] === '' ? undefined : deadlineOf(form[name], context, [name])
}

function ringOptionsOf(form: RuleForm, context: z.RefinementCtx): Partial<SourceRule> {
  const { priority, ackFrom, repeats, readings, latching } = form
  const ack = ackOf(form, context)
  if (form.deadline === '' && ackFrom !== 'any')
    context.addIssue({
      code: 'custom',
      path: ['deadline'],
      message: t`Enter a deadline, or let any recipient acknowledge.`,
    })
  const delayMs = durationOf(form, 'delay', context)
  const ringAgainMs = repeats || readings ? durationOf(form, 'ringAgain', context) : undefined
  return {
    ...(priority && { priority }),
    ...(ack && { ack }),
    ...(delayMs !== undefined && { delayMs }),
    ...(repeats && { repeats }),
    ...(readings && { readings }),
    ...(ringAgainMs !== undefined && { ringAgainMs }),
    ...(latching && { latching }),
  }
}

/** The form's field and message for a part of the rule that the contract refuses. */
function issueOf({ path, message }: z.core.$ZodIssue): { path: string[]; message: string } {
  const { phrases, values, textLength: length } = limits
  if (path[0] === 'key')
    return {
      path: ['key'],
      message: t`Enter at most ${length} characters. Braces must enclose the name of a field, as in ${{ example: '{host}' }}.`,
    }
  if (path[1] === 'contains')
    return { path: ['phrases'], message: t`Enter at most ${phrases} lines of up to ${length} characters.` }
  if (path[1] === 'fields')
    return {
      path: ['fields'],
      message: t`Each field needs a name, and can have up to ${values} values. Names and values have at most ${length} characters.`,
    }
  return { path: [path[0] === 'ack' ? 'deadline' : 'action'], message }
}

interface Draft {
  rule: SourceRule
  position: number
  ends?: number
}

export const ruleSchema = fields.transform((form, context): Draft => {
  const { action, minSeverity, maxSeverity, channel, position } = form
  if (severities.indexOf(minSeverity) > severities.indexOf(maxSeverity))
    context.addIssue({
      code: 'custom',
      path: ['maxSeverity'],
      message: t`The highest severity must not be below the lowest.`,
    })
  const contains = linesOf(form.phrases)
  const conditions = form.fields.map(({ name, values }) => ({ name: name.trim(), values: linesOf(values) }))
  const key = hasKey(action) ? form.key.trim() : ''
  const result = sourceRule.safeParse({
    when: {
      ...(contains.length > 0 && { contains }),
      ...(conditions.length > 0 && { fields: conditions }),
      ...(minSeverity !== 'low' && { minSeverity }),
      ...(maxSeverity !== 'urgent' && { maxSeverity }),
    },
    do: action,
    ...(key && { key }),
    ...(channel && action !== 'ignore' && { channel }),
    ...(action === 'ring' && ringOptionsOf(form, context)),
  })
  for (const issue of result.error?.issues ?? []) context.addIssue({ code: 'custom', ...issueOf(issue) })
  return result.success
    ? { rule: result.data, position, ...(action === 'clear' && form.ends > 0 && { ends: form.ends }) }
    : z.NEVER
})

/** Only a rule that rings or clears names a fault. */
export const hasKey = (action: RuleAction): boolean => action === 'ring' || action === 'clear'

/** The rule that rings, once a new rule clears its fault. It takes the proposed phrases only together with the proposed key. */
export function pairedRule(rule: SourceRule, { key }: SourceRule, example: RuleExample | null): SourceRule {
  if (rule.key !== undefined || key === undefined) return rule
  const pair = example && proposePair(rule, example)
  return { ...rule, key, ...(pair?.key === key && { when: { ...rule.when, contains: pair.ring } }) }
}

/** Without a key of the rule or the sender, an all-clear ends nothing, or in MQTT every event of its topic. */
export const lacksKey = (action: RuleAction, key: string | undefined, example: RuleExample | null): boolean =>
  action === 'clear' && !key && example !== null && !example.key && example.fields.key === undefined

/** Moves, replaces or adds a rule. @param index of the rule to take out; null: none */
export const withRule = (
  rules: readonly SourceRule[],
  index: number | null,
  { rule, position }: { rule: SourceRule; position: number },
): SourceRule[] => rules.filter((_, each) => each !== index).toSpliced(position - 1, 0, rule)

/** The change that saves a rule. A rule from an example also keeps the example, and confirms its wording if the rule quiets by words. */
export function changeOf(
  { rules, examples = [] }: Pick<SourceRulesView, 'rules' | 'examples'>,
  index: number | null,
  draft: Draft,
  example: RuleExample | null,
): RulesChange {
  const { rule, position, ends } = draft
  const paired = rules.map((each, at) => (at + 1 === ends ? pairedRule(each, rule, example) : each))
  const change = { rules: withRule(paired, index, draft) }
  const text = [example?.body.trim(), ...(example?.fileNames ?? [])]
    .join('\n')
    .slice(0, limits.inputTextLength)
  if (!example || !text) return change
  const fields = rule.when.fields && { fields: fieldsFor(rule) }
  const kept = withExamples(examples, [{ text, severity: example.severity, ...fields }])
  const isKept = kept.length > examples.length && kept.length <= limits.examples
  return {
    ...change,
    ...(rule.do !== 'ring' && rule.when.contains && { confirm: [{ position, text }] }),
    ...(isKept && { examples: kept }),
  }
}
