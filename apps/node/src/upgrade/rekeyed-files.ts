/**
 * Corrects the file counts of backups from version 0.2, whose key rotation also rewrote the headers of hard-linked files. A header that
 * names a later file key and another recovery key no longer opens with the backup. The node can tell without the recovery key.
 */
import { join } from 'node:path'
import type { BackupContent, BackupFile, BackupList } from '@holdfast/api/contract/backups'
import { compareVersions, isVersion } from '../platform/versions.ts'
import { contentKey, contentSize, identityOf, isWrappedFor } from '../trust/age-format.ts'

export interface FileKey {
  secret: string
  recipient: string
  /** Creation time, ms since 1970. */
  at: number
}

/** The header and the size on disk of each file that is stored beside a backup. */
export type LinkedFiles = (backupPath: string) => AsyncIterable<{ head: Buffer; bytes: number }>

const mayBeRekeyed = (version: string): boolean => isVersion(version) && compareVersions(version, '0.3.0') < 0

export class RekeyedFiles {
  readonly #keys: () => FileKey[]
  readonly #linkedFiles: LinkedFiles
  /** By the backup's SHA-256. Reading every header is slow, and the backups no longer change. */
  #known = new Map<string, Promise<BackupContent | null>>()

  constructor(keys: () => FileKey[], linkedFiles: LinkedFiles) {
    this.#keys = keys
    this.#linkedFiles = linkedFiles
  }

  /** The list, with files that their backup cannot open counted as missing. */
  async correct(list: BackupList): Promise<BackupList> {
    const before = this.#known
    const known: typeof before = new Map()
    for (const backup of list.files) {
      const { files, version, sha256 } = backup
      if (files !== null && mayBeRekeyed(version))
        known.set(sha256, before.get(sha256) ?? this.#count(list.folder, backup, files).catch(() => null))
    }
    this.#known = known
    const files = list.files.map(async (each) => ({
      ...each,
      files: (await known.get(each.sha256)) ?? each.files,
    }))
    return { ...list, files: await Promise.all(files) }
  }

  /** @returns null when no file is affected */
  async #count(folder: string, backup: BackupFile, content: BackupContent): Promise<BackupContent | null> {
    const later = this.#keys().filter(({ at }) => at > backup.createdAt)
    if (later.length === 0) return null
    const identities = later.map(({ secret }) => identityOf(secret))
    let { count, bytes, missing } = content
    for await (const { head, bytes: storedBytes } of this.#linkedFiles(join(folder, backup.file))) {
      if (later.some(({ recipient }) => isWrappedFor(head, [recipient, backup.recipient]))) continue
      try {
        contentKey(head, identities)
      } catch {
        // It still has a file key that the backup contains.
        continue
      }
      count -= 1
      missing += 1
      bytes -= contentSize(storedBytes)
    }
    return missing === content.missing ? null : { count, bytes, missing }
  }
}
