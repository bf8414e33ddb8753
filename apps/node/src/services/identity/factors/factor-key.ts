/**
 * The key that seals secrets of factors. It is made once for the facility and stored in the replicated state, sealed
 * itself by a key that only those derive who have the authority's private key. When another authority takes its place, this one
 * key is sealed again, and no secret of a person.
 */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Proposer } from '../../../log/proposer.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import type { KeyedCertificate } from '../../../trust/ca.ts'
import { seal, sealingKeyBytes, sealingKeyOf, unseal } from '../../../trust/sealed.ts'

const purpose = 'factors'

export interface FactorKeyOptions {
  directory: Directory
  proposer: Proposer
  /** The facility's authority first, then the one before it as long as that is kept. */
  authorities: () => KeyedCertificate[]
  random: (bytes: number) => string
}

export class FactorKey {
  readonly #o: FactorKeyOptions
  /** The last one that was opened, and what it was opened from. */
  #opened: { sealed: string; key: Buffer } | null = null

  constructor(options: FactorKeyOptions) {
    this.#o = options
  }

  async seal(secret: string, place: string): Promise<string> {
    if (!this.#o.directory.settings.has('factors.key')) await this.#make()
    return seal(this.#key(), secret, place)
  }

  unseal(text: string, place: string): string {
    return unseal(this.#key(), text, place)
  }

  /** Seals the key again when another authority has taken the place of the one that it was sealed for. */
  async follow(): Promise<void> {
    if (!this.needsFormer()) return
    await this.#keep(this.#key().toString('base64url'), this.#o.directory.settings.get('factors.key') ?? '')
  }

  /** Whether the present authority does not open it yet. */
  needsFormer(): boolean {
    const sealed = this.#o.directory.settings.get('factors.key') ?? ''
    const [present] = this.#outerKeys()
    return sealed !== '' && present !== undefined && opened(present, sealed) === null
  }

  async #make(): Promise<void> {
    await this.#keep(this.#o.random(sealingKeyBytes), null)
  }

  /** @param before what it was sealed as; null: there is no key yet */
  async #keep(key: string, before: string | null): Promise<void> {
    const [outer] = this.#outerKeys()
    if (outer === undefined) return
    const sealed = seal(outer, key, 'factors.key')
    await this.#o.proposer.propose('factor.keepKey', systemActor, { sealed, before })
  }

  #outerKeys(): Uint8Array[] {
    return this.#o.authorities().map(({ key }) => sealingKeyOf(key, purpose))
  }

  #key(): Buffer {
    const sealed = this.#o.directory.settings.get('factors.key') ?? ''
    if (this.#opened?.sealed === sealed) return this.#opened.key
    const key = openFactorKey(sealed, this.#o.authorities())
    if (key === null)
      throw new HoldfastError(
        'internal',
        'This node cannot decrypt one-time code secrets: they were stored with a different CA key. Use a recovery code.',
      )
    this.#opened = { sealed, key }
    return key
  }
}

/** @param sealed the setting `factors.key` @returns null if none of these authorities opens it */
export function openFactorKey(sealed: string, authorities: readonly KeyedCertificate[]): Buffer | null {
  for (const { key: authorityKey } of authorities) {
    const key = opened(sealingKeyOf(authorityKey, purpose), sealed)
    if (key !== null) return Buffer.from(key, 'base64url')
  }
  return null
}

function opened(outer: Uint8Array, sealed: string): string | null {
  try {
    return unseal(outer, sealed, 'factors.key')
  } catch {
    return null
  }
}
