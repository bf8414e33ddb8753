/** Finds the reasons why a new rule may not have the effect that its author expects. */
import type { Api } from '@holdfast/api/client/api'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { Matcher } from '../../services/alarms/rules/match.ts'
import type { Report } from '../../services/alarms/rules/report.ts'
import { quietsByWords } from '../../services/alarms/rules/wordings.ts'
import { count } from '../output.ts'

/** @param position of the new rule in `rules`, from 1 */
export async function ruleWarnings(
  api: Api,
  source: { id: string },
  rules: readonly SourceRule[],
  position: number,
  hasExample: boolean,
): Promise<string[]> {
  const rule = rules[position - 1]
  if (rule === undefined) return []
  const warnings: string[] = []
  const earlier = rules.slice(0, position - 1)
  const shadowOf = (report: Report): number => {
    const matcher = new Matcher(report)
    return matcher.matches(rule)
      ? earlier.findIndex((each) => matcher.matches(each) && (!quietsByWords(each) || quietsByWords(rule))) +
          1
      : 0
  }
  // The rule may be saved already, so a failed query only omits the count.
  const found =
    earlier.length > 0 && (await api.equipment.inputs.query({ source: source.id }).catch(() => null))
  const shadows = (found ? found.inputs : [])
    .map((input) => shadowOf({ ...input, key: undefined }))
    .filter(Boolean)
  const first = Math.min(...shadows, shadowOf(smallestMatch(rule)) || Infinity)
  if (first < Infinity) {
    const matched = shadows.length > 0 ? `${count(shadows.length, 'recent input')} that` : 'input that'
    warnings.push(
      `An earlier rule decides ${matched} this rule matches. To put this rule before rule ${first}, repeat the command with --position ${first}.`,
    )
  }
  if (rule.do === 'clear' && rule.key === undefined)
    warnings.push(
      "This rule has no --key, so it clears only a fault that the sender's own key or MQTT topic names. Otherwise, give it the same --key as the rule that rings.",
    )
  if (quietsByWords(rule) && rule.do !== 'clear' && !hasExample)
    warnings.push(
      "A text with further words still rings, as a new wording. Confirm one with --example, or later with 'holdfast equipment wording review'.",
    )
  if (rule.readings && rule.key === undefined)
    warnings.push(
      "This rule has no --key, so a changed text is a reading only if the sender's own key names the fault.",
    )
  return warnings
}

/** An input that has only the properties for which the rule asks. */
const smallestMatch = ({
  when: { contains = [], fields = [], minSeverity = 'normal' },
}: SourceRule): Report => ({
  text: contains.join('\n'),
  priority: 'normal',
  severity: minSeverity,
  fields: Object.fromEntries(fields.map(({ name, values: [value = ''] }) => [name, value])),
})
