import { HoldfastError } from '@holdfast/api/contract/errors'
import { type PasswordRules, passwordFault, passwordStem } from '@holdfast/api/contract/password-faults'
import { isCommonPassword } from './common-passwords.ts'

/**
 * Rejects a password that is too short or easy to guess.
 * @throws HoldfastError `weak-password`, with advice for the user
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

/** A leaked password of at least this length still counts as leaked when a few digits or symbols are added around it. */
const coreCharacters = 8
const fewAround = 4

function commonCore(text: string): string[] {
  const core = passwordStem(text)
  return core.length >= coreCharacters && text.length - core.length <= fewAround ? [core] : []
}
