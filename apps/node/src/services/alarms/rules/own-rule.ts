/** Finds the source's own rule for a report. */
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import type { Decision } from './decision.ts'
import type { Matcher } from './match.ts'
import { type Knowledge, newWordingOf, quietsByWords, unconfirmed } from './wordings.ts'

export interface OwnRule {
  found?: { rule: SourceRule; position: number }
  /** Of the first rule that was skipped. */
  newWording?: Decision['newWording']
}

export interface Circumstances {
  known: Knowledge
  /** Such a text may have failed a rule that rings, so no rule is explicit enough to quiet it. */
  isUnreadable: boolean
  /** The sender says that the fault is over, so a rule that clears only names it. */
  isOver: boolean
  senderKey: string | undefined
}

/** The first rule that matches, and does not quiet a text without accounting for it. */
export function firstMatch(
  rules: readonly SourceRule[],
  matcher: Matcher,
  { known, isUnreadable, isOver, senderKey }: Circumstances,
): OwnRule {
  let newWording: OwnRule['newWording']
  for (const [index, rule] of rules.entries()) {
    if (!matcher.matches(rule)) continue
    const mustAccount =
      (isUnreadable ? rule.do !== 'ring' : quietsByWords(rule)) && !(isOver && rule.do === 'clear')
    const name = mustAccount ? (matcher.keyOf(rule)?.name ?? senderKey) : undefined
    const wording = mustAccount && newWordingOf(rule, matcher, known, name)
    if (!wording) return { found: { rule, position: index + 1 }, newWording }
    const lacksKey = rule.do === 'clear' && rule.key !== undefined && name === undefined
    newWording ??= { ...wording, position: index + 1, action: lacksKey ? 'post' : rule.do }
  }
  return { newWording }
}

/**
 * A rule for "Logger heartbeat 1042" does not match the next number, and one for "Detector 14 fault" must not. So a person decides:
 * a text with other numbers is a new wording of that rule. It ends no fault, because the rule's key names the fault with its own numbers.
 */
export function withOtherNumbers(rules: readonly SourceRule[], matcher: Matcher, known: Knowledge): OwnRule {
  let newWording: OwnRule['newWording']
  for (const [index, rule] of rules.entries()) {
    if (!quietsByWords(rule) || !matcher.matchesOtherNumbers(rule)) continue
    const [position, action] = [index + 1, rule.do === 'clear' ? 'post' : rule.do] as const
    const wording = unconfirmed(rule, matcher, known, true)
    if (wording === undefined) return { found: { rule: { when: rule.when, do: action }, position } }
    newWording ??= { ...wording, position, action }
  }
  return { newWording }
}
