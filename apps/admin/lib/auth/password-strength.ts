/**
 * A rough measure of how hard a password is to guess, for the meter below the field. What the node refuses is never called
 * good. Length counts most, as NIST SP 800-63B, section 5.1.1.2 recommends.
 */

import { type PasswordRules, passwordFault } from '@holdfast/api/contract/password-faults'
import { plural, t } from '@lingui/core/macro'
import { translateText } from '../text/translate-text.ts'

interface Strength {
  /** 0 (nothing typed) to 4. */
  score: 0 | 1 | 2 | 3 | 4
  word: 'empty' | 'too short' | 'weak' | 'fair' | 'strong' | 'very strong'
  /** What would make it better; null when it is good. */
  advice: string | null
}

/** Guessing entropy in bits from which each word is earned. */
const fairBits = 45
const strongBits = 60
const veryStrongBits = 80

/** Letters, digits and signs that an attacker has to try for each character. */
function alphabetOf(text: string): number {
  let size = 0
  if (/\p{Ll}/u.test(text)) size += 26
  if (/\p{Lu}/u.test(text)) size += 26
  if (/\p{N}/u.test(text)) size += 10
  if (/[^\p{L}\p{N}]/u.test(text)) size += 24
  return Math.max(size, 10)
}

/** Guessing entropy in bits: repeated characters and words of the context count for little. */
function bitsOf(password: string, context: readonly string[]): number {
  let rest = password.toLowerCase()
  for (const word of context) if (word.length >= 3) rest = rest.replaceAll(word.toLowerCase(), '')
  const characters = [...rest]
  const distinct = new Set(characters).size
  const effective = Math.min(characters.length, distinct * 2)
  return effective * Math.log2(alphabetOf(password))
}

export function passwordStrength(password: string, rules: PasswordRules): Strength {
  const length = [...password].length
  if (length === 0) return { score: 0, word: 'empty', advice: null }
  if (length < rules.minLength) {
    const missing = rules.minLength - length
    return {
      score: 1,
      word: 'too short',
      advice: plural(missing, { one: '# more character needed.', other: '# more characters needed.' }),
    }
  }
  const fault = passwordFault(password, rules)
  if (fault !== null) return { score: 1, word: 'weak', advice: translateText(fault) }
  const bits = bitsOf(password, rules.notEqualTo)
  if (bits < fairBits) return { score: 1, word: 'weak', advice: t`Easy to guess. Try 4 random words.` }
  if (bits < strongBits) return { score: 2, word: 'fair', advice: t`A few more characters would help.` }
  return bits < veryStrongBits
    ? { score: 3, word: 'strong', advice: null }
    : { score: 4, word: 'very strong', advice: null }
}
