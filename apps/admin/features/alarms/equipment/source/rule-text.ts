/** A source's rules and their outcomes as sentences. */
import { defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import type { InputOutcome } from '@holdfast/api/contract/equipment'
import type { Priority } from '@holdfast/api/contract/names'
import type {
  MatchedRule,
  Preset,
  RuleAction,
  Severity,
  SourceRule,
} from '@holdfast/api/contract/source-rules'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { formatExactDuration, formatList } from '../../../../lib/format.ts'
import { i18n } from '../../../../lib/i18n.ts'
import { keyText } from '../../maintenance/key-text.ts'

export const actionTitles: Record<RuleAction, string> = {
  ring: t({ message: 'Ring', context: 'rule action' }),
  clear: t({ message: 'Clear', context: 'rule action' }),
  post: t({ message: 'Only post', context: 'rule action' }),
  ignore: t({ message: 'Ignore', context: 'rule action' }),
}

export const severityTitles: Record<Severity, string> = {
  low: t({ message: 'Low', context: 'severity' }),
  normal: t({ message: 'Normal', context: 'severity' }),
  high: t({ message: 'High', context: 'severity' }),
  urgent: t({ message: 'Urgent', context: 'severity' }),
}

const prioritySentences: Record<Priority, string> = {
  normal: t`The priority is normal.`,
  high: t`The priority is high.`,
  urgent: t`The priority is urgent.`,
}

const severityConditions: Record<Priority, string> = {
  normal: t`the severity is at least normal`,
  high: t`the severity is at least high`,
  urgent: t`the severity is urgent`,
}

const quoted = (text: string): string => t`“${text}”`

function conditionsOf({ contains = [], fields = [], minSeverity = 'low' }: SourceRule['when']): string[] {
  const anyOf = new Intl.ListFormat(i18n.locale, { type: 'disjunction' })
  return [
    ...(contains.length > 0 ? [t`the text contains ${{ phrases: formatList(contains.map(quoted)) }}`] : []),
    ...fields.map(({ name, values }) =>
      values.length === 0
        ? t`the field ${name} is present`
        : t`the field ${name} is ${{ values: anyOf.format(values.map(quoted)) }}`,
    ),
    ...(minSeverity === 'low' ? [] : [severityConditions[minSeverity]]),
  ]
}

export function ruleSentence(rule: SourceRule): string {
  const conditions = formatList(conditionsOf(rule.when))
  const isAlways = conditions === ''
  switch (rule.do) {
    case 'ring':
      return isAlways ? t`Ring for all input.` : t`Ring if ${conditions}.`
    case 'clear':
      return isAlways ? t`Treat all input as an all-clear.` : t`Clear the fault if ${conditions}.`
    case 'post':
      return isAlways ? t`Only post all input.` : t`Only post if ${conditions}.`
    case 'ignore':
      return isAlways ? t`Ignore all input.` : t`Ignore the input if ${conditions}.`
  }
}

function ackSentence({ withinMs, from }: DeviceRule['ack']): string {
  const deadline = formatExactDuration(withinMs)
  return from === 'all' ? t`Everyone must acknowledge within ${deadline}.` : t`The deadline is ${deadline}.`
}

/** The alarm key and the options; empty if the rule has none. */
export function ruleDetails({
  key,
  priority,
  ack,
  repeats,
  readings,
  ringAgainMs,
  latching,
}: SourceRule): string {
  const duration = formatExactDuration(ringAgainMs ?? defaultRingAgainMs)
  return [
    key && t`The alarm key is ${{ key: quoted(key) }}.`,
    priority && prioritySentences[priority],
    ack && ackSentence(ack),
    readings && t`Changed text is a reading.`,
    (repeats || readings) && t`A repeat rings again ${duration} after the acknowledgement.`,
    latching && t`It rings until it is acknowledged, even after its all-clear.`,
  ]
    .filter(Boolean)
    .join(' ')
}

/** The alarm rule, which decides about input that no other rule matches. */
export function defaultSentences(rule: DeviceRule | null): string {
  if (rule === null) return t`Other input is only posted, unless it asks for acknowledgement itself.`
  const scopes: Record<Priority, string> = {
    normal: t`All other input rings.`,
    high: t`Other input rings if its severity is high or urgent, and is otherwise only posted.`,
    urgent: t`Other input rings if its severity is urgent, and is otherwise only posted.`,
  }
  const priority = rule.keepsPriority ? t`It keeps the sender’s priority.` : prioritySentences.urgent
  return [scopes[rule.minPriority], priority, ackSentence(rule.ack)].join(' ')
}

export function matchedText(rule: MatchedRule, presets: readonly Preset[]): string {
  switch (rule.origin) {
    case 'source':
      return t`Rule ${{ position: rule.position }}`
    case 'preset': {
      const preset = presets.find(({ name }) => name === rule.preset)?.title ?? rule.preset
      return t`${preset}, rule ${{ position: rule.position }}`
    }
    case 'sender':
      return t`The sender’s request`
    case 'alarm-rule':
      return t`Alarm rule`
    case 'default':
      return t`No rule matched`
  }
}

export function outcomeText({ outcome, priority }: InputOutcome): string {
  if (outcome === 'clear') return t`All-clear`
  if (outcome === 'post') return t`Posted`
  if (outcome === 'ignore') return t`Ignored`
  return { normal: t`Alarm`, high: t`High-priority alarm`, urgent: t`Urgent alarm` }[priority]
}

export const faultText = (key: string): string => t`Fault: ${{ key: keyText(key) }}`
