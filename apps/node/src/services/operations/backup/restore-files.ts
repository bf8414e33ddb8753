/** Puts the files of a backup into the folder of the node that it becomes. */
import { createWriteStream } from 'node:fs'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { BackupContent } from '@holdfast/api/contract/backups'
import { openDatabase, type Row } from '@holdfast/db'
import { syncFolder } from '../../../platform/files.ts'
import { identityOf, isWellFormed, isWrappedFor } from '../../../trust/age-format.ts'
import { SegmentFile } from '../../files/store/segment-file.ts'
import { readFileKeys } from '../../files/store/stored-keys.ts'
import { type Place, readParts, sentFilesSql, storedHead } from './backup-files.ts'
import type { RecoveryKey } from './recovery-key.ts'

interface FileRow extends Row<'file', 'id' | 'name' | 'size'> {
  digest: string
}

/** `missing`: not in the backup · `damaged` · `wrong-key`: encrypted for keys that neither the backup nor the operator supplied. */
export type FileFault = 'missing' | 'damaged' | 'wrong-key'

/** The attached files that a restore lacks for one reason. */
export interface LostFiles {
  cause: FileFault
  count: number
  /** The first `namedFiles` of them. */
  files: { id: string; name: string }[]
}

const namedFiles = 10

/**
 * Copies what the state in `folder` knows, each file checked to its last byte. What the backup lacks, or has damaged, is missing
 * afterwards; nothing else depends on it.
 * @param isTrial each copy is removed when it was checked
 */
export async function restoreFiles(
  locations: ReadonlyMap<string, Place> | null,
  { folder, key, isTrial }: { folder: string; key: RecoveryKey; isTrial: boolean },
): Promise<{ files: BackupContent; lostFiles: LostFiles[] }> {
  const { files, secrets, recipients } = readFiles(folder)
  const lost = new Map<FileFault, LostFiles>()
  const restored: BackupContent = { count: 0, bytes: 0, missing: 0 }
  const to = join(folder, 'files')
  await mkdir(to, { mode: 0o700 })
  for (const file of files) {
    const place = locations?.get(file.id)
    const path = join(to, file.id)
    const cause = place === undefined ? 'missing' : await bring(place, path, file)
    if (cause === null) {
      restored.count += 1
      restored.bytes += file.size
    } else {
      restored.missing += 1
      const group = lost.get(cause) ?? { cause, count: 0, files: [] }
      lost.set(cause, group)
      group.count += 1
      if (group.files.length < namedFiles) group.files.push({ id: file.id, name: file.name })
    }
    if (isTrial || cause !== null) await rm(path, { force: true })
  }
  await syncFolder(to)
  return { files: restored, lostFiles: [...lost.values()] }

  /** @returns null when the copy is intact */
  async function bring(place: Place, path: string, { size, digest }: FileRow): Promise<FileFault | null> {
    await pipeline(readParts([place]), createWriteStream(path, { flags: 'wx', mode: 0o600, flush: true }))
    const identities = secrets.map(identityOf)
    // The facility may have got a new key since: then the key on paper opens the file.
    if (!(await SegmentFile.isFor(path, identities))) {
      const isForPaper = await SegmentFile.isFor(path, [identityOf(key.secret)])
      const [recipient] = recipients
      if (!isForPaper || recipient === undefined) return whyUnopened(path)
      await SegmentFile.rewrap(path, [identityOf(key.secret)], [recipient, key.recipient])
    }
    const file = await SegmentFile.open(path, identities)
    await using _ = { [Symbol.asyncDispose]: () => file.close() }
    return (await file.isSound(size, digest)) ? null : 'damaged'
  }

  async function whyUnopened(path: string): Promise<FileFault> {
    const head = (await storedHead(path))?.head
    if (head === undefined || !isWellFormed(head)) return 'damaged'
    return recipients.some((each) => isWrappedFor(head, [each, key.recipient])) ? 'damaged' : 'wrong-key'
  }
}

function readFiles(folder: string) {
  const db = openDatabase(join(folder, 'cluster.db'), { role: 'reader' })
  try {
    const keys = readFileKeys(db, folder)
    return {
      files: db
        .prepare(`SELECT id, name, size, lower(hex(digest)) AS digest ${sentFilesSql}`)
        .all() as FileRow[],
      secrets: keys.map(({ secret }) => secret),
      recipients: keys.map(({ recipient }) => recipient),
    }
  } finally {
    db.close()
  }
}
