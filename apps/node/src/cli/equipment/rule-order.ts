/** The whole order in which a source's input is decided. services/alarms/rules/decide.ts implements it. */
import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import {
  isLogSource,
  type MatchedRule,
  type Preset,
  type SourceRule,
} from '@holdfast/api/contract/source-rules'
import type { Column } from '../output.ts'
import { conditionText, type NamedChannel, optionsText, ruleName } from './rule-text.ts'

/** A step without `when` depends on the input's format or on the sender's request. */
type Step =
  | (MatchedRule & SourceRule)
  | { origin: 'sender'; do: 'clear' | 'ring' }
  /** Stands for the rules of these presets that apply to every source. */
  | { origin: 'format'; presets: string[] }

/** Only syslog below warning gets this far. */
const logStep: Step = { origin: 'default', when: {}, do: 'ignore' }

export const stepsOfPreset = ({ name, rules }: Preset): Step[] =>
  rules.map((rule, index) => ({ origin: 'preset', preset: name, position: index + 1, ...rule }))

export function decisionOrder(
  { rules, presets, alarmRule, isLog }: SourceRulesView,
  known: readonly Preset[],
): Step[] {
  const formats = known.filter((preset) => preset.rules.some((rule) => rule.always && rule.do !== 'ring'))
  const ignoresLow = isLogSource({ isLog, alarmRule })
  const alarmSteps = (alarmRule ? [alarmRule] : []).map(
    ({ ack, minPriority, keepsPriority }): Step => ({
      origin: 'alarm-rule',
      when: minPriority === 'normal' && !ignoresLow ? {} : { minSeverity: minPriority },
      do: 'ring',
      ack,
      ...(!keepsPriority && { priority: 'urgent' }),
    }),
  )
  return [
    ...rules.map((rule, index): Step => ({ origin: 'source', position: index + 1, ...rule })),
    ...presets.flatMap((name) => known.filter((preset) => preset.name === name).flatMap(stepsOfPreset)),
    { origin: 'format', presets: formats.map(({ name }) => name) },
    { origin: 'sender', do: 'clear' },
    { origin: 'sender', do: 'ring' },
    ...alarmSteps,
    { origin: 'default', when: ignoresLow ? { minSeverity: 'normal' } : {}, do: 'post' },
    ...(ignoresLow ? [logStep] : []),
  ]
}

function stepCondition(step: Step): string {
  if (step.origin === 'format') return 'a known format says that it is no active fault'
  if (step === logStep) return 'syslog below warning'
  if ('when' in step) return conditionText(step.when)
  return step.do === 'clear' ? 'the sender marks it as an all-clear' : 'the sender asks for acknowledgement'
}

/** The condition is last, because it can be long. */
export const stepColumns = (channels?: readonly NamedChannel[]): Column<Step>[] => [
  {
    title: 'rule',
    value: (step) => (step.origin === 'format' ? 'formats' : step === logStep ? 'log' : ruleName(step)),
  },
  { title: 'do', value: (step) => (step.origin === 'format' ? 'varies' : step.do) },
  { title: 'options', value: (step) => ('when' in step ? optionsText(step, channels) : null) },
  { title: 'when', value: stepCondition },
]
