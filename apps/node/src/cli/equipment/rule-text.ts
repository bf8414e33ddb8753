/** Describes rules and their outcomes. */

import { formatDeadline } from '@holdfast/api/contract/duration'
import type { InputOutcome } from '@holdfast/api/contract/equipment'
import type { MatchedRule, SourceRule } from '@holdfast/api/contract/source-rules'

export interface NamedChannel {
  id: string
  name: string
}

export function conditionText({
  contains = [],
  fields = [],
  minSeverity = 'low',
  maxSeverity = 'urgent',
}: SourceRule['when']): string {
  const parts = [
    ...contains.map((phrase) => `contains "${phrase}"`),
    ...fields.map(({ name, values }) =>
      values.length === 0 ? `has the field ${name}` : `${name} = ${values.join(' | ')}`,
    ),
    ...(minSeverity === 'low'
      ? []
      : [`severity ${minSeverity}${minSeverity === 'urgent' ? '' : ' or higher'}`]),
    ...(maxSeverity === 'urgent'
      ? []
      : [`severity ${maxSeverity}${maxSeverity === 'low' ? '' : ' or lower'}`]),
  ]
  return parts.join(' and ') || 'any input'
}

export function optionsText(
  rule: Omit<SourceRule, 'when' | 'do'>,
  channels: readonly NamedChannel[] = [],
): string {
  const { key, priority, ack, repeats, readings, ringAgainMs, latching, delayMs, channel } = rule
  return [
    key && `key "${key}"`,
    channel && `in #${channels.find(({ id }) => id === channel)?.name ?? channel}`,
    delayMs && `after ${formatDeadline(delayMs)}`,
    priority,
    ack && `deadline ${formatDeadline(ack.withinMs)}`,
    ack?.rollCall
      ? 'roll call'
      : ack?.eachRole
        ? 'each duty role must acknowledge'
        : ack?.from === 'all' && 'everyone must acknowledge',
    ack?.onShift && 'only those on shift',
    readings ? 'readings' : repeats && 'repeats',
    ringAgainMs && `rings again after ${formatDeadline(ringAgainMs)}`,
    latching && 'latching',
  ]
    .filter(Boolean)
    .join(', ')
}

export function ruleText(rule: SourceRule, channels?: readonly NamedChannel[]): string {
  const options = optionsText(rule, channels)
  return `${conditionText(rule.when)} → ${rule.do}${options && ` (${options})`}`
}

export function ruleName(rule: MatchedRule): string {
  if (rule.origin === 'source') return `rule ${rule.position}`
  if (rule.origin === 'preset') return `preset ${rule.preset} ${rule.position}`
  return rule.origin === 'alarm-rule' ? 'alarm rule' : rule.origin
}

/** Only an alarm or a message has a priority that matters. */
export function outcomeText({ outcome, priority, key, newWording }: InputOutcome): string {
  const hasPriority = (outcome === 'ring' || outcome === 'post') && priority !== 'normal'
  const details = [
    hasPriority && priority,
    key && `key "${key}"`,
    newWording && `new wording for rule ${newWording.position}`,
  ]
    .filter(Boolean)
    .join(', ')
  return details ? `${outcome} (${details})` : outcome
}
