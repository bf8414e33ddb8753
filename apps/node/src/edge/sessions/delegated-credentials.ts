import type { SessionProof } from '../link/protocol.ts'

/** Older sessions of a user are dropped. */
const sessionsPerUser = 5

/** Proofs of the sessions in use at this edge node. The core accepts forwarded writes only after it has verified one. */
export class DelegatedCredentials {
  /** By user number, the newest last. */
  readonly byUser = new Map<number, SessionProof[]>()
  /** Token hashes presented on the current link. */
  readonly #presented = new Set<string>()
  /** Each token's ways of connecting since the last change to an account or setting. */
  readonly #connections = new Set<string>()

  of(personNo: number): readonly SessionProof[] {
    return this.byUser.get(personNo) ?? []
  }

  add(credential: SessionProof): void {
    const others = this.of(credential.personNo).filter(({ tokenHash }) => tokenHash !== credential.tokenHash)
    this.byUser.set(credential.personNo, [...others, credential].slice(-sessionsPerUser))
  }

  /**
   * A session is presented again when it connects from another device, whose revocation must end it, and after a change that may
   * have invalidated it at the core. Presenting it on every connection would fill a slow link.
   */
  connected({ tokenHash, proof }: SessionProof, deviceId: string | null): void {
    const connection = `${tokenHash} ${proof !== null} ${deviceId}`
    if (!this.#connections.has(connection)) this.#presented.delete(tokenHash)
    this.#connections.add(connection)
  }

  /** The user's credentials that the current link has not carried yet; the caller must send them. */
  takeUnpresented(personNo: number): SessionProof[] {
    const due = this.of(personNo).filter(({ tokenHash }) => !this.#presented.has(tokenHash))
    for (const { tokenHash } of due) this.#presented.add(tokenHash)
    return due
  }

  accessChanged(): void {
    this.#connections.clear()
  }

  linkClosed(): void {
    this.#presented.clear()
    this.#connections.clear()
  }
}
