import { HoldfastError } from '@holdfast/api/contract/errors'
import type { LdapProblem } from '@holdfast/api/contract/ldap'
import type { Text } from '@holdfast/api/contract/text-fields'
import { wording } from '../../../platform/texts.ts'

/** The directory gave no complete answer. The message names servers and DNs, so it is for administrators. */
export class LdapError extends HoldfastError {
  readonly problem: LdapProblem

  constructor(problem: LdapProblem) {
    super('bad-request', problem.text ?? problem.message)
    this.problem = problem
  }
}

export const ldapError = (code: LdapProblem['code'], message: Text): LdapError =>
  new LdapError({ code, ...wording(message) })
