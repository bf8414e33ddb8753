/** Quiet must be earned: a rule that is based on words quiets a text only if it accounts for every word of it. See DESIGN.md. */
import { hash } from 'node:crypto'
import {
  type Severity,
  type SourceRule,
  severities,
  storedWording,
  type Wording,
} from '@holdfast/api/contract/source-rules'
import { wordsAndZerosOf, wordsOf } from '@holdfast/api/contract/wording'
import { Matcher, phrasesOf } from './match.ts'

/** What a node knows of 1 source, apart from its rules. */
export interface Knowledge {
  isConfirmed(wordingId: string): boolean
  /** @param words of a fault's name, joined by spaces */
  hasName(words: string): boolean
  /** The latest texts that rang for the fault, without their envelopes. */
  reportsOf(name: string): string[]
  /** The name that a rule gave to the fault that the sender calls so. */
  nameOf(senderKey: string): string | undefined
}

export const noKnowledge: Knowledge = {
  isConfirmed: () => false,
  hasName: () => false,
  reportsOf: () => [],
  nameOf: () => undefined,
}

/** For a preview. */
export const withConfirmed = (known: Knowledge, wordings: readonly Wording[]): Knowledge => ({
  isConfirmed: (id) => known.isConfirmed(id) || wordings.some((each) => each.id === id),
  hasName: (words) => known.hasName(words),
  reportsOf: (name) => known.reportsOf(name),
  nameOf: (senderKey) => known.nameOf(senderKey),
})

/**
 * An unknown word rings in any language. These ring even if a fault's name or report has them, because "not cooling" must not
 * account for "not OK". `t` is the end of "isn't".
 */
const negations = new Set(
  'not no non never t nicht kein keine ne n pas sans sin niet nie ikke inte não не нет değil لا غير ليس لم 不 未 無 无 没'.split(
    ' ',
  ),
)

const digest = (parts: unknown, length: number): string =>
  hash('sha256', JSON.stringify(parts), 'base64url').slice(0, length)

export const ruleIdOf = (rule: SourceRule): string => digest([rule.do, phrasesOf(rule).toSorted()], 11)

/** A reading has the same value as the fault's last text. */
export const wordingHashOf = (body: string): string => digest(wordsOf(body), 11)

/** A parameter named `key` may be a credential, so only its hash is stored. */
export const senderKeyOf = (key: string): string => digest(key.toLowerCase(), 11)

export interface Variant {
  /** The highest that the wording covers. A text that a person has typed has none, and covers all. */
  severity?: Severity
  /** The text has other numbers than the rule's phrases. Confirming that widens the rule, which confirming its example must not. */
  hasOtherNumbers?: boolean
}

/** An ID is a hash, followed by the index of its severity. */
const idOf = (
  rule: SourceRule,
  words: string[],
  { severity = 'urgent', hasOtherNumbers = false }: Variant,
): string => digest([ruleIdOf(rule), words, hasOtherNumbers], 21) + severities.indexOf(severity)

/** Equal for wordings that differ only in their severity. */
export const stemOf = (id: string): string => id.slice(0, -1)

/** Whether a wording is confirmed for its own severity or a higher one. */
export const isCovered = (known: Knowledge, id: string): boolean =>
  severities.some((_, index) => index >= Number(id.at(-1)) && known.isConfirmed(stemOf(id) + index))

/** @param content a text without its envelope */
export function wordingOf(rule: SourceRule, content: string, variant: Variant = {}): Wording {
  const id = idOf(rule, wordsAndZerosOf(content), variant)
  return storedWording({ id, rule: ruleIdOf(rule), text: content })
}

/**
 * The whole text of a wording, which stores only its start.
 * @param content of its message or input; it may begin with an envelope, and may have been shortened
 * @returns undefined unless the ID proves that the text has every word of the wording
 */
export function wholeTextOf(rule: SourceRule, wording: Wording, content: string): string | undefined {
  // The cut may have split a character before the ellipsis.
  const start = content.indexOf(wording.text.slice(0, -2))
  if (start < 0) return undefined
  const text = content.slice(start)
  const words = wordsAndZerosOf(text)
  const stems = [false, true].map((hasOtherNumbers) => stemOf(idOf(rule, words, { hasOtherNumbers })))
  return stems.includes(stemOf(wording.id)) ? text : undefined
}

/** A wording that was confirmed with a 0 covers only a 0 there. One without covers any number. */
export function unconfirmed(
  rule: SourceRule,
  { content, severity }: Matcher,
  known: Knowledge,
  hasOtherNumbers = false,
): Wording | undefined {
  const variant = { severity, hasOtherNumbers }
  if (isCovered(known, idOf(rule, wordsOf(content), variant))) return undefined
  const wording = wordingOf(rule, content, variant)
  return isCovered(known, wording.id) ? undefined : wording
}

/** A condition on whole fields or on the severity is an explicit statement, and needs no confirmation. */
export const quietsByWords = (rule: SourceRule): boolean => rule.do !== 'ring' && phrasesOf(rule).length > 0

/**
 * @param name of the fault that the text would clear
 * @returns the wording that a person must confirm first, or undefined if the rule accounts for the whole text
 */
export function newWordingOf(
  rule: SourceRule,
  matcher: Matcher,
  known: Knowledge,
  name: string | undefined,
): Wording | undefined {
  const wording = unconfirmed(rule, matcher, known)
  if (wording === undefined) return undefined
  const parts = matcher
    .partsBeside(rule)
    .map(wordsOf)
    .filter((words) => words.length > 0)
  if (parts.length === 0) return undefined
  const words = parts.flat()
  if (words.some((word) => negations.has(word))) return wording
  // Two names can make a new statement: "fire" and "room 3" must not account for "FIRE, test room 3".
  const [first = '', ...others] = new Set(parts.map((each) => each.join(' ')))
  if (others.length === 0 && known.hasName(first)) return undefined
  if (rule.do !== 'clear' || name === undefined) return wording
  const isOfReport = (text: string) =>
    !new Matcher({ text, priority: 'normal' }).hasPhrasesOf(rule) &&
    new Set(words).isSubsetOf(new Set([...wordsOf(text), ...wordsOf(name)]))
  return known.reportsOf(name).some(isOfReport) ? undefined : wording
}
