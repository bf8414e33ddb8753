/** For whom the files of a node are encrypted, and how they come to have another key. */
import { msg } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Authority } from '../../../data/authority.ts'
import { randomToken } from '../../../platform/random.ts'
import { systemActor } from '../../../state/commands.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'
import type { FileStore } from './file-store.ts'
import { isPlain, type KeyPair, placeOf, storedKeysSql } from './stored-keys.ts'

/** Files that get new heads in one question to the thread. */
const rewrapFiles = 100
/** For whom the keys of all files here are wrapped, as the node remembers it. */
const wrappedKey = 'files.wrapped-for'
const alertCode = 'file-key'

export interface FileKeysOptions {
  core: Authority
  store: FileStore
  /** Public key on paper; null: there is none. */
  recoveryRecipient: () => string | null
}

export class FileKeys {
  readonly #o: FileKeysOptions
  readonly #newest: Database.Statement
  readonly #sealing: FactorKey
  /** What that gave: each file that comes asks several times. */
  #recipient: string | undefined
  /** For whom all files here are known to be. */
  #wrappedFor: string | null = null
  /** Recipients of a rotation that ran out of disk space. Only `retry` continues it, not every upload. */
  #postponedFor: string | null = null
  #isRewrapping = false
  #isStopping = false

  constructor(options: FileKeysOptions) {
    this.#o = options
    this.#newest = options.core.db.prepare('SELECT recipient FROM file_key ORDER BY no DESC LIMIT 1').pluck()
    const { directory, proposer, folder } = options.core
    const authorities = () => keptAuthorities(folder.path)
    this.#sealing = new FactorKey({ directory, proposer, authorities, random: randomToken })
  }

  /** A new key, in the form in which it is proposed and stored. */
  async create(): Promise<KeyPair> {
    const key = await newKey()
    return coreSupports(this.#o.core.directory, 'sealedFileKeys') ? this.#sealed(key) : key
  }

  /** Encrypts the keys that the previous release stored, once every core node can decrypt them. */
  async sealStored(): Promise<void> {
    const { db, directory, proposer } = this.#o.core
    if (!coreSupports(directory, 'sealedFileKeys')) return
    for (const key of db.prepare<[], KeyPair>(storedKeysSql).all().filter(isPlain))
      await proposer.propose('file.seal-key', systemActor, await this.#sealed(key))
  }

  async #sealed({ secret, recipient }: KeyPair): Promise<KeyPair> {
    return { secret: await this.#sealing.seal(secret, placeOf(recipient)), recipient }
  }

  stop(): void {
    this.#isStopping = true
  }

  /** The facility's newest key, and the recovery key. Empty before the first file. */
  recipients(): string[] {
    this.#recipient ??= this.#newest.get() as string | undefined
    const recovery = this.#o.recoveryRecipient()
    return this.#recipient === undefined ? [] : [this.#recipient, ...(recovery === null ? [] : [recovery])]
  }

  /** The facility has another key. */
  renewed(): void {
    this.#recipient = undefined
  }

  /** The same. The facility's own key is made with the first file. */
  async orNew(): Promise<string[]> {
    const known = this.recipients()
    if (known.length > 0) return known
    await this.#o.core.proposer.propose('file.key', systemActor, await this.create())
    return this.recipients()
  }

  /** A file was just stored for these recipients. Another key may have come meanwhile, and `rewrap` may not have seen the file. */
  async catchUp(id: string, recipients: readonly string[]): Promise<void> {
    const now = this.recipients()
    if (now.join() !== recipients.join()) await this.#o.store.ask('rewrap', { ids: [id], recipients: now })
  }

  /** As `rewrap`, and also continues a rotation that ran out of disk space. */
  retry(): Promise<void> {
    this.#postponedFor = null
    return this.rewrap()
  }

  /**
   * Wraps the keys of all files here for the facility's newest key and the recovery key, when one of them was replaced. What a restart
   * cut off goes on: a head says for whom it is.
   */
  async rewrap(): Promise<void> {
    const { core, store } = this.#o
    const { alerts, folder, logger, proposer, values } = core
    const recipients = this.recipients()
    const wanted = recipients.join()
    if (this.#isRewrapping || recipients.length === 0 || wanted === this.#wrappedFor) return
    if (wanted === this.#postponedFor) return
    const before = values.read(wrappedKey)
    if (before?.value === wanted) {
      this.#wrappedFor = wanted
      return
    }
    this.#isRewrapping = true
    try {
      const { files } = await store.ask('list', null)
      let postponed = 0
      for (let at = 0; at < files.length && !this.#isStopping; at += rewrapFiles) {
        const ids = files.slice(at, at + rewrapFiles)
        postponed += (await store.ask('rewrap', { ids, recipients })).postponed
      }
      if (this.#isStopping) return
      if (postponed > 0) {
        this.#postponedFor = wanted
        alerts.raise(
          'warning',
          alertCode,
          postponed === 1
            ? msg`Key rotation is incomplete: the disk has no space to copy 1 file shared with backups. Free disk space, or move this node's backups to another disk.`
            : msg`Key rotation is incomplete: the disk has no space to copy ${postponed} files shared with backups. Free disk space, or move this node's backups to another disk.`,
        )
        return
      }
      alerts.clear(alertCode)
      // The first key is no change.
      if (before !== null) {
        const { nodeName: node } = folder.identity
        await proposer.propose('file.rewrapped', systemActor, { node, files: files.length })
      }
      values.write(wrappedKey, wanted)
    } catch (error) {
      if (!this.#isStopping) logger.warn({ err: error }, 'file key rotation failed; retrying')
      return
    } finally {
      this.#isRewrapping = false
    }
    // Another key may have come meanwhile.
    void this.rewrap()
  }
}

export async function newKey(): Promise<KeyPair> {
  // Loaded when it is needed for once: a node that starts has no use for it.
  const { generateX25519Identity, identityToRecipient } = await import('age-encryption')
  const secret = await generateX25519Identity()
  return { secret, recipient: await identityToRecipient(secret) }
}
