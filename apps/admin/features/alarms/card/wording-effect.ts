/** What confirming a wording does. The chat shows this too, so it is separate from the console's sentences about rules. */
import type { NewWording } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'

/** @param ruleAction the rule's own action, where the caller knows it */
export function confirmedEffect(
  { position, action }: Pick<NewWording, 'position' | 'action'>,
  ruleAction = action,
): string {
  if (action === 'clear') return t`Once confirmed, rule ${position} treats this text as an all-clear.`
  if (action === 'ignore') return t`Once confirmed, rule ${position} ignores this text.`
  return ruleAction === 'clear'
    ? t`Once confirmed, rule ${position} only posts this text. It clears nothing, because the text does not name the rule’s fault.`
    : t`Once confirmed, rule ${position} only posts this text.`
}

/** The current position of a wording's rule, which may have moved since the alarm; 0: it was changed or removed. */
export const positionOf = (
  { rule, position }: Pick<NewWording, 'rule' | 'position'>,
  rules: readonly { id: string }[],
): number => (rules[position - 1]?.id === rule ? position : rules.findIndex(({ id }) => id === rule) + 1)
