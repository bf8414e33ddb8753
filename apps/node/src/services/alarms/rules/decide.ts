/**
 * Decides what a report does. The first rule that matches wins:
 *
 * 1. the source's own rules, apart from those that would quiet a text without accounting for it (wordings.ts);
 * 2. the rules of its presets;
 * 3. the rules that hold for every source, because they are a format's specification;
 * 4. the sender's request for acknowledgement;
 * 5. for a log, the rule that ignores syslog below warning;
 * 6. the source's alarm rule. Otherwise the report is only posted.
 *
 * A rule that rings never applies to an all-clear, but lends it its key.
 */
import { defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import type { InputOutcome } from '@holdfast/api/contract/equipment'
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { Priority } from '@holdfast/api/contract/names'
import {
  defaultDeadlineMs,
  isLogSource,
  type MatchedRule,
  type PresetRule,
  type RuleAction,
  severities,
} from '@holdfast/api/contract/source-rules'
import type { SourceRecord } from '../../../state/sources.ts'
import type { Decision } from './decision.ts'
import { decideGroup } from './groups.ts'
import { type FaultKey, Matcher } from './match.ts'
import { firstMatch, withOtherNumbers } from './own-rule.ts'
import { presets } from './presets/presets.ts'
import type { Report } from './report.ts'
import { type Knowledge, noKnowledge, senderKeyOf, wordingHashOf } from './wordings.ts'

export type Source = Pick<SourceRecord, 'rules' | 'presets' | 'keysSpanTopics' | 'isLog' | 'alarmRule'>

export type { Decision }

interface Listed {
  rule: PresetRule
  origin: MatchedRule
}

const rulesOfPreset = new Map(
  presets.map(({ name, rules }) => [
    name,
    rules.map(
      (rule, index): Listed => ({
        rule,
        origin: { origin: 'preset', preset: name, position: index + 1 },
      }),
    ),
  ]),
)
const formatRules = [...rulesOfPreset.values()].flat().filter(({ rule }) => rule.always)

/** An edge node may not know a newer release's preset. */
const presetRulesOf = (source: Source): Listed[] =>
  source.presets.flatMap((name) => rulesOfPreset.get(name) ?? [])

/** Whether a source is set up to ring without being asked to. */
export const canRing = (source: Source): boolean =>
  source.alarmRule !== null || source.presets.length > 0 || source.rules.some((rule) => rule.do === 'ring')

export const decide = (source: Source, report: Report, known: Knowledge = noKnowledge): Decision =>
  decideGroup(report, (part) => decideOne(source, part, known))

function decideOne(source: Source, report: Report, known: Knowledge): Decision {
  const matcher = new Matcher(report)
  const firstOf = (rules: readonly Listed[]) => rules.find(({ rule }) => matcher.matches(rule))
  const format = firstOf(formatRules)
  const formatKey = (format && matcher.keyOf(format.rule)) ?? keyOf(report.key)
  const isOver = report.isClear === true || format?.rule.do === 'clear'

  const isUnreadable = report.isUnreadable === true
  const exact = firstMatch(source.rules, matcher, { known, isUnreadable, isOver, senderKey: formatKey?.name })
  const preset = exact.found ? undefined : firstOf(presetRulesOf(source))
  const isUnmatched = !(exact.found ?? exact.newWording ?? preset) && !isOver
  const { found, newWording } = isUnmatched ? withOtherNumbers(source.rules, matcher, known) : exact
  const own = found?.rule
  const chosen: Listed | undefined = found
    ? { rule: found.rule, origin: { origin: 'source', position: found.position } }
    : preset

  const ownKey = chosen && matcher.keyOf(chosen.rule)
  // The sender's all-clear also ends a fault that a rule has renamed.
  const renamed = isOver && report.key !== undefined ? known.nameOf(senderKeyOf(report.key)) : undefined
  const key = ownKey ?? keyOf(renamed) ?? formatKey
  const { action: intended, rule } = actionOf(source, report, chosen, format)
  // Without its key, an all-clear would end other faults.
  const action = intended === 'clear' && key === undefined && own?.key !== undefined ? 'post' : intended
  // A format's options and members describe the fault that its own key names.
  const isFormatFault = isSameKey(key?.name, formatKey?.name)
  const { members, resolved, isWholeGroup } = isFormatFault ? report : ({} as Report)
  const group = { ...(resolved && { resolved }), ...(isWholeGroup && { isWholeGroup }) }
  const common = {
    ...{ action, rule, key, channel: chosen?.rule.channel, newWording },
    isAlarmSource: Boolean(report.ack || source.alarmRule) || source.rules.length + source.presets.length > 0,
  }
  if (action !== 'ring') {
    const priority = quietPriority(report, intended, rule === chosen?.origin && rule !== format?.origin)
    return { ...common, priority, fault: group }
  }

  const specified = isFormatFault ? format?.rule : undefined
  const options = { begins: report.begins, ...specified, ...chosen?.rule }
  const { repeats, readings, latching, begins, delayMs, ringAgainMs = defaultRingAgainMs } = options
  const isUrgent = rule.origin === 'alarm-rule' && !source.alarmRule?.keepsPriority
  return {
    ...common,
    priority: chosen?.rule.priority ?? (isUrgent ? 'urgent' : report.priority),
    ack: chosen?.rule.ack ??
      report.ack ??
      source.alarmRule?.ack ?? { withinMs: defaultDeadlineMs, from: 'any' },
    fault: {
      severity: chosen?.rule.level ?? report.level ?? severities.indexOf(report.severity ?? report.priority),
      ...((repeats || readings) && { ringAgainMs }),
      ...(readings && { readings }),
      ...(own?.readings && !specified?.readings && { wording: wordingHashOf(matcher.body) }),
      ...(latching && { latching }),
      ...(begins && { begins }),
      ...(delayMs && { delayMs }),
      ...(members && { members }),
      ...group,
      ...(!isFormatFault && report.key !== undefined && { senderKey: senderKeyOf(report.key) }),
      ...(newWording && { newWording }),
    },
  }
}

const keyOf = (name: string | undefined): FaultKey | undefined => (name === undefined ? undefined : { name })

function actionOf(
  source: Source,
  { ack, isClear, isUnreadable, isUnrated, priority, severity = priority }: Report,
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
  const { alarmRule } = source
  if (isUnreadable && canRing(source))
    return { action: 'ring', rule: { origin: alarmRule ? 'alarm-rule' : 'default' } }
  if (severity === 'low' && isLogSource(source)) return { action: 'ignore', rule: { origin: 'default' } }
  const rank = severities.indexOf(severity === 'low' ? 'normal' : severity)
  return alarmRule && (isUnrated || rank >= severities.indexOf(alarmRule.minPriority))
    ? { action: 'ring', rule: { origin: 'alarm-rule' } }
    : { action: 'post', rule: { origin: 'default' } }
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
export const outcomeOf = ({ action, rule, priority, key, channel, newWording }: Decision): InputOutcome => ({
  ...{ outcome: action, rule, priority },
  key: ((action === 'ring' || action === 'clear') && key?.name) || null,
  ...(channel && { channel }),
  ...(newWording && { newWording }),
})
