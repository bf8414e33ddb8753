import type { Origin } from '@holdfast/api/contract/calls'
import type { PasskeyProof } from '@holdfast/api/contract/factors'
import { unknownPasskey } from '../../../../state/apply/auth.ts'
import type { PersonRecord } from '../../../../state/directory.ts'
import type { FactorsService } from '../../factors/factors.ts'
import { wrongCredentials } from './wrong-credentials.ts'

export interface PasskeyOptions {
  factors: Pick<FactorsService, 'prove' | 'ownerOf'>
  /** Resolves when this node has caught up with the log. @throws HoldfastError `no-quorum` */
  requireNewest: () => Promise<void>
}

/** Checks a passkey that is used without a name or password. */
export class PasskeyMethod {
  readonly #o: PasskeyOptions

  constructor(options: PasskeyOptions) {
    this.#o = options
  }

  /** The passkey's unverified owner, whom the audit event names if verification fails. */
  async claimedOwner(proof: PasskeyProof): Promise<PersonRecord | undefined> {
    const { factors, requireNewest } = this.#o
    const owner = await factors.ownerOf(proof)
    if (owner?.status === 'active') return owner
    await requireNewest()
    return await factors.ownerOf(proof)
  }

  /** @throws HoldfastError `wrong-credentials` */
  async identify(
    proof: PasskeyProof,
    claimed: PersonRecord | undefined,
    origin: Origin,
  ): Promise<PersonRecord> {
    if (claimed?.status !== 'active' || !(await this.#o.factors.prove(claimed, proof, origin)))
      throw wrongCredentials(unknownPasskey)
    return claimed
  }
}
