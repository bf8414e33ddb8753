import type { ProveInput } from '@holdfast/api/contract/auth'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FactorProof } from '@holdfast/api/contract/factors'
import type { Clock } from '../../../../platform/clock.ts'
import { codeNeeded } from '../../../../state/apply/auth.ts'
import type { ShownFactor } from '../../../../state/apply/session-payload.ts'
import type { Directory, PersonRecord } from '../../../../state/directory.ts'
import { factorDemand } from '../../../../state/factor-demand.ts'
import { type FactorsService, time } from '../../factors/factors.ts'
import { wrongCredentials } from './wrong-credentials.ts'

export interface SecondFactorOptions {
  directory: Directory
  factors: Pick<FactorsService, 'prove' | 'hasJustProven'>
  clock: Clock
}

/** Checks the second factor of a user whom another method or a session has identified. */
export class SecondFactorMethod {
  readonly #o: SecondFactorOptions

  constructor(options: SecondFactorOptions) {
    this.#o = options
  }

  /**
   * Checks the factor at sign-in. A recently authenticated session of the same user counts as one.
   * @returns the accepted kind of factor, or null if the user has none
   * @throws HoldfastError `code-needed`, `passkey-needed`, `wrong-credentials`
   */
  async verify(
    person: PersonRecord,
    proof: FactorProof | undefined,
    { origin, caller }: { origin: Origin; caller: Caller | null },
  ): Promise<ShownFactor | null> {
    const { factors, clock, directory } = this.#o
    if (person.factors.length === 0) return null
    if (factors.hasJustProven(caller, person)) return 'session'
    const wantsPasskey =
      person.factors.includes('passkey') &&
      (!person.factors.includes('code') || factorDemand(directory, person) === 'passkey')
    if (proof === undefined || (wantsPasskey && proof.kind === 'code')) throw factorNeeded(wantsPasskey)
    if (await factors.prove(person, proof, origin)) return proof.kind
    throw wrongCredentials(wrongFactor[proof.kind](clock.now()))
  }

  /** Checks the factor of a signed-in user, with or without a quorum. @throws HoldfastError `wrong-credentials` */
  async confirm(person: PersonRecord, proof: FactorProof, caller: Caller): Promise<void> {
    const { factors, clock } = this.#o
    if (!(await factors.prove(person, proof, caller, 'log-or-node')))
      throw wrongCredentials(wrongFactor[proof.kind](clock.now()))
  }
}

/**
 * Re-authentication rejects a credential that is weaker than the user's strongest factor.
 * @throws HoldfastError `code-needed`, `passkey-needed`
 */
export function requireStrongestFactor(person: PersonRecord, value: ProveInput): FactorProof {
  const hasPasskey = person.factors.includes('passkey')
  if (value.kind === 'password' || (value.kind === 'code' && hasPasskey)) throw factorNeeded(hasPasskey)
  return value
}

const wrongFactor = {
  passkey: () => 'This passkey belongs to another user.',
  ticket: () => 'The passkey confirmation has expired or belongs to another user. Use your passkey again.',
  code: (now: number) =>
    `The code is wrong or was already used. Compare your authenticator app's clock with the node's time, ${time(now)}, or wait for the next code.`,
  'recovery-code': () => 'The recovery code is wrong or was already used.',
}
const factorNeeded = (isPasskey: boolean) =>
  isPasskey
    ? new HoldfastError('passkey-needed', 'Your passkey is also required.')
    : new HoldfastError('code-needed', codeNeeded)
