/** Converts between a rule and the fields of its form. */

import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { formatDeadline } from '@holdfast/api/contract/duration'
import type { InputView } from '@holdfast/api/contract/equipment'
import type { Priority } from '@holdfast/api/contract/names'
import {
  sourceRuleLimits as limits,
  type RuleAction,
  type Severity,
  type SourceRule,
  sourceRule,
} from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { deadlineOf } from '../../../../components/forms/duration-schema.ts'

export interface FieldCondition {
  name: string
  /** 1 value per line. */
  values: string
}

const fields = z.object({
  action: z.custom<RuleAction>(),
  /** 1 phrase per line. */
  phrases: z.string(),
  fields: z.custom<FieldCondition[]>(),
  minSeverity: z.custom<Severity>(),
  key: z.string(),
  /** Empty: the sender's. */
  priority: z.custom<Priority | ''>(),
  deadline: z.string(),
  ackFrom: z.custom<AckRequest['from'] | 'rollCall'>(),
  repeats: z.boolean(),
  readings: z.boolean(),
  ringAgain: z.string(),
  latching: z.boolean(),
  /** The first rule has position 1. */
  position: z.number(),
})
export type RuleForm = z.input<typeof fields>

export const formOf = ({ when, ack, ...rule }: SourceRule, position: number): RuleForm => ({
  action: rule.do,
  phrases: when.contains?.join('\n') ?? '',
  fields: when.fields?.map(({ name, values }) => ({ name, values: values.join('\n') })) ?? [],
  minSeverity: when.minSeverity ?? 'low',
  key: rule.key ?? '',
  priority: rule.priority ?? '',
  deadline: ack ? formatDeadline(ack.withinMs) : '',
  ackFrom: ack?.rollCall ? 'rollCall' : (ack?.from ?? 'any'),
  repeats: rule.repeats === true,
  readings: rule.readings === true,
  ringAgain: rule.ringAgainMs === undefined ? '' : formatDeadline(rule.ringAgainMs),
  latching: rule.latching === true,
  position,
})

/** Readings, times and process IDs differ in the next report, and a redacted or cut word was never sent in this form. */
const variableWord = /\d[.,:]?\d|redacted|…/i

/** The words of an input's first line that its next report probably has too. */
export function phrasesOf({ text }: Pick<InputView, 'text'>): string[] {
  const [line = ''] = text.trim().split('\n', 1)
  const words = line.trim().split(/\s+/)
  const runs = words
    .map((word) => (variableWord.test(word) ? '\n' : word))
    .join(' ')
    .split('\n')
  const phrases = runs.map((run) => run.trim()).filter((run) => /\p{L}{2}/u.test(run))
  return (phrases.length > 0 ? phrases : [words.join(' ')])
    .slice(0, limits.phrases)
    .map((phrase) =>
      phrase.length > limits.textLength ? phrase.slice(0, limits.textLength).replace(/ \S*$/, '') : phrase,
    )
}

const linesOf = (text: string): string[] => text.split('\n').flatMap((line) => line.trim() || [])

function durationOf(
  form: RuleForm,
  name: 'deadline' | 'ringAgain',
  context: z.RefinementCtx,
): number | undefined {
  return form[name] === '' ? undefined : deadlineOf(form[name], context, [name])
}

function ringOptionsOf(form: RuleForm, context: z.RefinementCtx): Partial<SourceRule> {
  const { priority, ackFrom, repeats, readings, latching } = form
  const withinMs = durationOf(form, 'deadline', context)
  const ringAgainMs = repeats || readings ? durationOf(form, 'ringAgain', context) : undefined
  const recipients = ackFrom === 'rollCall' ? ({ from: 'all', rollCall: true } as const) : { from: ackFrom }
  return {
    ...(priority && { priority }),
    ...(withinMs !== undefined && { ack: { withinMs, ...recipients } }),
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

export const ruleSchema = fields.transform((form, context): { rule: SourceRule; position: number } => {
  const { action, minSeverity, position } = form
  const contains = linesOf(form.phrases)
  const conditions = form.fields.map(({ name, values }) => ({ name: name.trim(), values: linesOf(values) }))
  const key = hasKey(action) ? form.key.trim() : ''
  const result = sourceRule.safeParse({
    when: {
      ...(contains.length > 0 && { contains }),
      ...(conditions.length > 0 && { fields: conditions }),
      ...(minSeverity !== 'low' && { minSeverity }),
    },
    do: action,
    ...(key && { key }),
    ...(action === 'ring' && ringOptionsOf(form, context)),
  })
  for (const issue of result.error?.issues ?? []) context.addIssue({ code: 'custom', ...issueOf(issue) })
  return result.success ? { rule: result.data, position } : z.NEVER
})

/** Only a rule that rings or clears names a fault. */
export const hasKey = (action: RuleAction): boolean => action === 'ring' || action === 'clear'

/** Moves, replaces or adds a rule. @param index of the rule to take out; null: none */
export const withRule = (
  rules: readonly SourceRule[],
  index: number | null,
  { rule, position }: { rule: SourceRule; position: number },
): SourceRule[] => rules.filter((_, each) => each !== index).toSpliced(position - 1, 0, rule)
