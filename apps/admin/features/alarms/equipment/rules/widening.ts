/** Says what a rule matches beyond the proposal that it started from. */

import { type SourceRule, severities } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { formatList } from '../../../../lib/format.ts'
import { quoted, severityTitles } from './rule-text.ts'

type Condition = SourceRule['when']

/** Without case and punctuation, and with a space at each end, so that only whole words are found. */
const comparable = (text: string): string =>
  ` ${(text.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? []).join(' ')} `

/** The parts of the proposed phrases that the rule's phrases lack. */
function droppedParts(proposed: readonly string[], phrases: readonly string[]): string[] {
  let rest = phrases.map(comparable).join('|')
  const unlessKept = (word: string): string => {
    const wanted = comparable(word)
    if (!rest.includes(wanted)) return word
    // A word that occurs twice in the proposal must be kept twice.
    rest = rest.replace(wanted, ' | ')
    return '\n'
  }
  return proposed
    .flatMap((phrase) => phrase.split(' ').map(unlessKept).join(' ').split('\n'))
    .map((part) => part.trim())
    .filter((part) => comparable(part).trim() !== '')
}

/** A text of the same wording that is about something else, such as the next port or pump. */
function withOtherNumber(body: string, word: string): string {
  const other = word.replace(/\d(?=\D*$)/, (digit) => String((Number(digit) + 1) % 10))
  return body
    .split(/(\s+)/)
    .map((each) => (each === word ? other : each))
    .join('')
}

function textSentences(body: string, proposed: readonly string[], rule: SourceRule): string[] {
  const { contains = [] } = rule.when
  if (contains.length === 0)
    return [
      rule.do !== 'ring'
        ? t`It has no words, so it quiets any text, including a fault that this source has never reported.`
        : t`It has no words, so it matches any text.`,
    ]
  const dropped = droppedParts(proposed, contains)
  if (dropped.length === 0) return []
  const words = formatList(dropped.map((part) => quoted(part.replace(/[,;:.]$/, ''))))
  const number = dropped.flatMap((part) => part.split(' ')).find((word) => /\d/.test(word))
  const hasWords = dropped.some((part) => /\p{L}/u.test(part))
  return [
    t`It also matches texts without ${words}.`,
    number !== undefined &&
      t`It applies to other numbers too, as in ${{ text: quoted(withOtherNumber(body, number)) }}.`,
    hasWords &&
      rule.do !== 'ring' &&
      t`It quiets other words only if they name a fault that this source has reported, or after someone confirms the wording.`,
  ].filter((sentence) => sentence !== false)
}

function fieldSentences(proposal: Condition, { fields = [] }: Condition): string[] {
  return (proposal.fields ?? []).flatMap(({ name, values }) => {
    const isKept = fields.some(
      (each) =>
        each.name === name && each.values.length > 0 && each.values.every((value) => values.includes(value)),
    )
    return isKept ? [] : t`It also matches other values of the field ${name}.`
  })
}

function severitySentences(proposal: Condition, { maxSeverity = 'urgent' }: Condition): string[] {
  if (severities.indexOf(maxSeverity) <= severities.indexOf(proposal.maxSeverity ?? 'urgent')) return []
  return [t`It also matches more severe input, up to ${{ severity: quoted(severityTitles[maxSeverity]) }}.`]
}

/** Empty if the rule is no wider than the proposal. @param body the example's text */
export const wideningOf = (body: string, proposal: Condition, rule: SourceRule): string[] => [
  ...textSentences(body, proposal.contains ?? [], rule),
  ...fieldSentences(proposal, rule.when),
  ...severitySentences(proposal, rule.when),
]
