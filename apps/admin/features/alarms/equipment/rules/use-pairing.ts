import { type Pair, pairKeyOf, proposePair } from '@holdfast/api/contract/rule-pair'
import { proposeRule } from '@holdfast/api/contract/rule-proposal'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { useEffect, useRef } from 'react'
import type { UseFormReturn } from 'react-hook-form'
import { conditionValues, type RuleExample, type RuleForm } from './rule-form.ts'

/**
 * Fills in the phrases and the key of a new all-clear when its fault is chosen. Phrases that the user has changed stay.
 * @param ended the rule that rings for that fault
 */
export function usePairing(
  { getValues, setValue }: Pick<UseFormReturn<RuleForm>, 'getValues' | 'setValue'>,
  ended: SourceRule | undefined,
  example: RuleExample | null,
): void {
  const pair: Pair | null = ended && example ? proposePair(ended, example) : null
  const alone = example ? conditionValues(proposeRule(example, 'clear').when).phrases : ''
  const phrases = pair?.clear.join('\n') ?? alone
  const [pairKey, ownKey] = [pair?.key, ended && pairKeyOf(ended)]
  const proposed = useRef(alone)
  useEffect(() => {
    const isUnchanged = getValues('phrases') === proposed.current
    proposed.current = phrases
    if (isUnchanged) setValue('phrases', phrases)
    if (ownKey !== undefined) setValue('key', (isUnchanged && pairKey) || ownKey)
  }, [phrases, pairKey, ownKey, getValues, setValue])
}
