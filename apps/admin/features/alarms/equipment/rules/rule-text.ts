/** A source's rules and their outcomes as sentences. */
import { defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import type { InputOutcome, Outcomes } from '@holdfast/api/contract/equipment'
import type { Priority } from '@holdfast/api/contract/names'
import type { Preset, RuleAction, Severity, SourceRule } from '@holdfast/api/contract/source-rules'
import type { DeviceRule, ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { formatExactDuration, formatList } from '../../../../lib/format.ts'
import { i18n } from '../../../../lib/i18n.ts'
import { keyText } from '../../maintenance/key-text.ts'

export type Channels = ProgramView['channels']

export const logRuleTitle = t`Ignore syslog below warning`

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

const maxSeverityConditions: Record<Exclude<Severity, 'urgent'>, string> = {
  low: t`the severity is low`,
  normal: t`the severity is at most normal`,
  high: t`the severity is at most high`,
}

export const quoted = (text: string): string => t`“${text}”`

function conditionsOf({
  contains = [],
  fields = [],
  minSeverity = 'low',
  maxSeverity = 'urgent',
}: SourceRule['when']): string[] {
  const anyOf = new Intl.ListFormat(i18n.locale, { type: 'disjunction' })
  return [
    ...(contains.length > 0 ? [t`the text contains ${{ phrases: formatList(contains.map(quoted)) }}`] : []),
    ...fields.map(({ name, values }) =>
      values.length === 0
        ? t`the field ${name} is present`
        : t`the field ${name} is ${{ values: anyOf.format(values.map(quoted)) }}`,
    ),
    ...(minSeverity === 'low' ? [] : [severityConditions[minSeverity]]),
    ...(maxSeverity === 'urgent' ? [] : [maxSeverityConditions[maxSeverity]]),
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

function ackSentence({ withinMs, from, rollCall, eachRole, onShift }: DeviceRule['ack']): string {
  const deadline = formatExactDuration(withinMs)
  if (from === 'any') return t`The deadline is ${deadline}.`
  const request = rollCall
    ? t`It is a roll call with a deadline of ${deadline}.`
    : eachRole
      ? t`One person from each duty role must acknowledge within ${deadline}.`
      : t`Everyone must acknowledge within ${deadline}.`
  return onShift ? `${request} ${t`Only those on shift are asked.`}` : request
}

function channelSentence(id: string, channels: Channels): string {
  const channel = channels.find((each) => each.id === id)?.name
  return channel === undefined
    ? t`Its channel is no longer one of the source’s channels.`
    : t`The channel is ${channel}.`
}

/** The alarm key and the options; empty if the rule has none. */
export function ruleDetails(rule: SourceRule, channels: Channels): string {
  const { key, channel, delayMs, priority, ack, repeats, readings, ringAgainMs, latching } = rule
  const duration = formatExactDuration(ringAgainMs ?? defaultRingAgainMs)
  return [
    key && t`The alarm key is ${{ key: quoted(key) }}.`,
    channel && channelSentence(channel, channels),
    delayMs &&
      t`It rings only if the fault is still active after ${{ delay: formatExactDuration(delayMs) }}.`,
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

export function matchedText({ rule, outcome }: InputOutcome, presets: readonly Preset[]): string {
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
      return outcome === 'ignore' ? logRuleTitle : t`No rule matched`
  }
}

export function outcomeText({ outcome, priority }: InputOutcome): string {
  if (outcome === 'clear') return t`All-clear`
  if (outcome === 'post') return t`Posted`
  if (outcome === 'ignore') return t`Ignored`
  return { normal: t`Alarm`, high: t`High-priority alarm`, urgent: t`Urgent alarm` }[priority]
}

/** With the channel that its rule chooses, if any. */
export function routedOutcomeText(result: InputOutcome, channels: Channels): string {
  const outcome = outcomeText(result)
  const channel = channels.find(({ id }) => id === result.channel)?.name
  return channel === undefined ? outcome : t`${outcome} in ${channel}`
}

export const faultText = (key: string): string => t`Fault: ${{ key: keyText(key) }}`

/** The outcome and the fault after a change, each with the previous one if that differs. */
export function changeTexts({ current, changed }: Outcomes, channels: Channels) {
  const compared = (after: string, before: string) =>
    before === after ? after : t`${after} (previously: ${before})`
  const faultOf = ({ key }: InputOutcome) => (key === null ? t`No alarm key` : faultText(key))
  return {
    outcome: compared(routedOutcomeText(changed, channels), routedOutcomeText(current, channels)),
    fault: (current.key ?? changed.key) !== null && compared(faultOf(changed), faultOf(current)),
  }
}
