/**
 * Decides what a report does. The first rule that matches wins:
 *
 * 1. the source's own rules, then those of its presets;
 * 2. the rules that hold for every source, because they are a format's specification;
 * 3. the sender's request for acknowledgement, then the source's alarm rule;
 * 4. otherwise the report is only posted, or ignored if it is below warning.
 *
 * A rule that rings never applies to an all-clear, but lends it its key.
 */
import { type AckRequest, defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import type { InputOutcome } from '@holdfast/api/contract/equipment'
import type { Priority } from '@holdfast/api/contract/names'
import type { FaultData } from '@holdfast/api/contract/operations'
import {
  defaultDeadlineMs,
  type MatchedRule,
  type RuleAction,
  type SourceRule,
  type SourceSettings,
  severities,
} from '@holdfast/api/contract/source-rules'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import { Matcher } from './match.ts'
import { presets } from './presets/presets.ts'
import type { Report } from './report.ts'

export interface Source extends SourceSettings {
  alarmRule: DeviceRule | null
}

export interface Decision {
  action: RuleAction
  rule: MatchedRule
  priority: Priority
  /** Undefined: the text identifies the fault. */
  key: string | undefined
  /** Only if it rings. */
  ack?: AckRequest
  fault: Pick<FaultData, 'ringAgainMs' | 'readings' | 'latching' | 'members' | 'resolved'>
  /** The source or this report is set up to ring, so people expect its all-clears. */
  isAlarmSource: boolean
}

interface Listed {
  rule: SourceRule
  origin: MatchedRule
}

const rulesOfPreset = new Map(
  presets.map(({ name, rules }) => [
    name,
    rules.map((rule, index) => ({
      rule,
      origin: { origin: 'preset', preset: name, position: index + 1 } as const,
    })),
  ]),
)
const formatRules: Listed[] = [...rulesOfPreset.values()].flat().filter(({ rule }) => rule.always)

export function decide(source: Source, report: Report): Decision {
  const matcher = new Matcher(report)
  const firstOf = (rules: readonly Listed[]) => rules.find(({ rule }) => matcher.matches(rule))
  const chosen = firstOf([
    ...source.rules.map(
      (rule, index): Listed => ({ rule, origin: { origin: 'source', position: index + 1 } }),
    ),
    // An edge node may not know a newer release's preset.
    ...source.presets.flatMap((name) => rulesOfPreset.get(name) ?? []),
  ])
  const format = firstOf(formatRules)
  const { action, rule } = actionOf(source, report, chosen, format)
  const ownKey = chosen && matcher.keyOf(chosen.rule)
  const formatKey = (format && matcher.keyOf(format.rule)) ?? report.key
  // A format's options and members describe the fault that its own key names.
  const isFormatFault = ownKey === undefined || ownKey === formatKey
  const { members, resolved } = isFormatFault ? report : ({} as Report)
  const common = {
    ...{ action, rule, key: ownKey ?? formatKey },
    isAlarmSource: Boolean(report.ack || source.alarmRule) || source.rules.length + source.presets.length > 0,
  }
  if (action !== 'ring') {
    const priority = quietPriority(report, action, rule === chosen?.origin && rule !== format?.origin)
    return { ...common, priority, fault: { ...(resolved && { resolved }) } }
  }
  const {
    repeats,
    readings,
    latching,
    ringAgainMs = defaultRingAgainMs,
  } = {
    ...(isFormatFault && format?.rule),
    ...chosen?.rule,
  }
  const isUrgent = rule.origin === 'alarm-rule' && !source.alarmRule?.keepsPriority
  return {
    ...common,
    priority: chosen?.rule.priority ?? (isUrgent ? 'urgent' : report.priority),
    ack: chosen?.rule.ack ??
      report.ack ??
      source.alarmRule?.ack ?? { withinMs: defaultDeadlineMs, from: 'any' },
    fault: {
      ...((repeats || readings) && { ringAgainMs }),
      ...(readings && { readings }),
      ...(latching && { latching }),
      ...(members && { members }),
      ...(resolved && { resolved }),
    },
  }
}

function actionOf(
  { alarmRule }: Source,
  { ack, isClear, priority, severity = priority }: Report,
  chosen: Listed | undefined,
  format: Listed | undefined,
): Pick<Decision, 'action' | 'rule'> {
  const by = ({ rule, origin }: Listed) => ({ action: rule.do, rule: origin })
  if (chosen && chosen.rule.do !== 'ring') return by(chosen)
  if (format?.rule.do === 'clear') return by(format)
  if (isClear) return { action: 'clear', rule: { origin: 'sender' } }
  if (chosen) return by(chosen)
  if (format && format.rule.do !== 'ring') return by(format)
  if (ack) return { action: 'ring', rule: { origin: 'sender' } }
  if (alarmRule && severities.indexOf(severity) >= severities.indexOf(alarmRule.minPriority))
    return { action: 'ring', rule: { origin: 'alarm-rule' } }
  return { action: severity === 'low' ? 'ignore' : 'post', rule: { origin: 'default' } }
}

/** An urgent message rings by itself, so a report that staff have told not to ring is at most `high`. */
function quietPriority(report: Report, action: RuleAction, isChosen: boolean): Priority {
  const { ack, isClear, priority, severity = priority } = report
  if (action === 'clear') return isClear ? priority : 'normal'
  // A request for acknowledgement has raised the priority.
  const own = ack && severity !== 'low' ? severity : priority
  return isChosen && own === 'urgent' ? 'high' : own
}

/** A parameter named `key` may be a credential, so it is shown only where it names a fault. */
export const outcomeOf = ({ action, rule, priority, key }: Decision): InputOutcome => ({
  ...{ outcome: action, rule, priority },
  key: ((action === 'ring' || action === 'clear') && key) || null,
})
