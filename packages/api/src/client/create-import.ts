/** Creates the import of another chat server's export, from a terminal or a browser. */
import type { ImportCreate, ImportView } from '../contract/imports.ts'

/** The fingerprint covers this much of each end of the file. */
const endBytes = 512 * 1024

/** A browser's `File` fits. */
export type ExportFile = Pick<File, 'name' | 'size' | 'lastModified' | 'slice'>

/** Only the call that is made, so that any client of the node fits. */
interface ImportCalls {
  imports: { create: { mutate(input: Omit<ImportCreate, 'format'>): Promise<ImportView> } }
}

/**
 * @returns the import, whose ID is the `uploadId` for the file. If the node already had the file, it may be `planned`, `failed` or
 *   still running.
 */
export async function createImport({ imports }: ImportCalls, file: ExportFile): Promise<ImportView> {
  return imports.create.mutate({
    fileName: file.name,
    size: file.size,
    fingerprint: await fingerprintOf(file),
  })
}

/** Hashes the modification time and both ends, because reading gigabytes twice would double the wait. */
async function fingerprintOf(file: ExportFile): Promise<string> {
  const ends = [file.slice(0, endBytes), file.slice(Math.max(0, file.size - endBytes))]
  const sample = new Blob([`${Math.floor(file.lastModified)} `, ...ends])
  const digest = await crypto.subtle.digest('SHA-256', await sample.arrayBuffer())
  return Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, '0')).join('')
}
