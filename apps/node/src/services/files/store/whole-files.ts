import type { KeyObject } from 'node:crypto'
import { closeSync, openSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { freeBytes } from '../../../platform/free-bytes.ts'
import { sealWhole } from '../../../trust/age-format.ts'
import type { FileLog } from './file-log.ts'
import { writeAll } from './segment-file.ts'

export interface WholeFile {
  id: string
  recipients: readonly string[]
  /** In memory of its own, which is freed. */
  content: Uint8Array
}

export interface StoredWhole {
  digest: string
  /** Of its segments. */
  key: KeyObject
}

/** Stores a file that came in one piece. Ends when it is on the disk. @throws the system's error; nothing is left then */
export async function putWhole(
  folder: string,
  log: FileLog,
  { id, recipients, content }: WholeFile,
): Promise<StoredWhole> {
  const path = join(folder, id)
  const { pieces, digest, key } = sealWhole(content, recipients)
  freeBytes(content)
  const fd = openSync(path, 'wx', 0o600)
  try {
    try {
      writeAll(fd, pieces, 0)
    } finally {
      closeSync(fd)
    }
    await log.add({ id, pieces })
  } catch (error) {
    await rm(path, { force: true })
    throw error
  }
  return { digest, key }
}
