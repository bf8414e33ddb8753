import { HoldfastError } from '@holdfast/api/contract/errors'
import { type PasswordRules, passwordFault, passwordStem } from '@holdfast/api/contract/password-faults'
import { isCommonPassword } from './common-passwords.ts'

/**
 * Refuses a password that is too short or that is guessed first.
 * @throws HoldfastError `weak-password` that says what to do instead
 */
export function checkPassword(password: string, rules: PasswordRules): void {
  const fault = passwordFault(password, rules)
  if (fault !== null) throw new HoldfastError('weak-password', fault)
  const lower = password.normalize('NFKC').toLowerCase()
  if (isCommonPassword(lower, ...commonCore(lower)))
    throw new HoldfastError(
      'weak-password',
      'This password is on lists of leaked passwords, which attackers try first: choose another.',
    )
}

/** A password of at least so many characters is not a new one because of a few digits and signs around it. */
const coreCharacters = 8
const fewAround = 4

function commonCore(text: string): string[] {
  const core = passwordStem(text)
  return core.length >= coreCharacters && text.length - core.length <= fewAround ? [core] : []
}
