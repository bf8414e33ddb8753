import type { Authority } from '../../../data/authority.ts'
import { randomToken } from '../../../platform/random.ts'
import type { Actor } from '../../../state/commands.ts'
import { siteCertificateOf } from '../../../state/site-names.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'
import type { Validated } from './validate.ts'

type Options = Pick<Authority, 'directory' | 'folder' | 'proposer'>

/** The replicated site certificates. Their secrets are sealed with a key that only core nodes have, and that outlives a CA replacement. */
export class CertificateStore {
  readonly #o: Options
  readonly #key: FactorKey

  constructor(options: Options) {
    const { directory, proposer, folder } = options
    this.#o = options
    this.#key = new FactorKey({
      directory,
      proposer,
      authorities: () => keptAuthorities(folder.path),
      random: randomToken,
    })
  }

  seal(secret: string): Promise<string> {
    return this.#key.seal(secret, 'certificate')
  }

  unseal(sealed: string): string {
    try {
      return this.#key.unseal(sealed, 'certificate')
    } catch (cause) {
      throw new Error('This node lacks the CA key that decrypts the site certificate’s key.', { cause })
    }
  }

  installed(scope: string): Validated | null {
    const { installed } = siteCertificateOf(this.#o.directory, scope)
    return (
      installed && { view: installed.view, chain: installed.chain, key: this.unseal(installed.sealedKey) }
    )
  }

  async install(
    scope: string,
    { key, ...certificate }: Validated,
    actor: Actor,
    acmeId: string | null = null,
  ): Promise<void> {
    const sealedKey = await this.seal(key)
    await this.#o.proposer.propose('certificate.install', actor, { scope, ...certificate, sealedKey, acmeId })
  }
}
