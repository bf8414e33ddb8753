/** The backups in this node's folder, one by one: found for a download, deleted, and known to be elsewhere too. */
import { lstat } from 'node:fs/promises'
import { join } from 'node:path'
import type { BackupCopy } from '@holdfast/api/contract/backups'
import { backupFileInput } from '@holdfast/api/contract/backups'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Proposer } from '../../../log/proposer.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Actor } from '../../../state/commands.ts'
import { type Place, wholeBackup } from './backup-files.ts'
import { discard } from './backup-folder.ts'
import { BackupError } from './errors.ts'
import { type BackupHead, readHead } from './read-backup.ts'

/** Until it is disposed of, it is not removed for its age. */
export interface KeptBackup extends BackupHead, Disposable {
  file: string
  path: string
  /** What it is as one file, with the files of messages that it has. */
  parts: (Place | Buffer)[]
}

export class KeptBackups {
  readonly #o: { folder: string; nodeId: string; proposer: Proposer; logger: Logger }
  readonly #inUse = new Set<{ file: string }>()

  constructor(options: { folder: string; nodeId: string; proposer: Proposer; logger: Logger }) {
    this.#o = options
  }

  /** @throws HoldfastError `not-found`, `conflict` when it is no whole backup */
  async find(file: string): Promise<KeptBackup> {
    const path = await this.#pathOf(file)
    const use = { file }
    const release = () => void this.#inUse.delete(use)
    this.#inUse.add(use)
    try {
      const head = await readHead(path)
      return { file, path, ...head, parts: await wholeBackup(path, head), [Symbol.dispose]: release }
    } catch (error) {
      release()
      if (error instanceof BackupError) throw new HoldfastError('conflict', error.message, { cause: error })
      throw error
    }
  }

  isInUse(file: string): boolean {
    return [...this.#inUse].some((use) => use.file === file)
  }

  /** Deletes a file, whole or not, once the audit log has it. @throws HoldfastError `not-found` */
  async remove(file: string, actor: Actor): Promise<void> {
    const { folder, nodeId, proposer } = this.#o
    const path = await this.#pathOf(file)
    const sha256 = await readHead(path).then(
      (head) => head.sha256,
      () => '',
    )
    await proposer.propose('backup.deleted', actor, { node: nodeId, file, sha256 })
    await discard(folder, file, nodeId)
  }

  /** Records that a backup is outside this machine. A failure to do so says nothing about the copy. */
  async noteCopy(copy: Omit<BackupCopy, 'at' | 'by'>, actor: Actor): Promise<void> {
    const { proposer, logger } = this.#o
    await proposer
      .propose('backup.copied', actor, copy)
      .catch((error: Error) =>
        logger.warn({ err: error, file: copy.file }, 'a backup copy could not be recorded'),
      )
  }

  /** A name comes from outside: it has to be that of a file in the folder itself. */
  async #pathOf(file: string): Promise<string> {
    const path = join(this.#o.folder, file)
    const found = backupFileInput.safeParse({ file }).success && (await lstat(path).catch(() => false))
    if (typeof found === 'boolean' || !found.isFile())
      throw new HoldfastError(
        'not-found',
        `There is no backup ${file} on this node; it may have been deleted.`,
      )
    return path
  }
}
