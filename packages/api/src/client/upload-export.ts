/** Uploads another chat server's export for an import, from a terminal or a browser. */
import type { ImportUpload, ImportView } from '../contract/imports.ts'
import { uploadChunkBytes } from '../contract/uploads.ts'
import type { Api } from './api.ts'
import { uploadInParts } from './upload-parts.ts'

/** A browser's `File` fits. In Node, take `size` and `slice` from `fs.openAsBlob`. */
export interface ExportFile {
  name: string
  size: number
  lastModified: number
  slice: (start: number, end: number) => { arrayBuffer: () => Promise<ArrayBuffer> }
}

/** Only the calls that the upload makes, so that any tRPC client of the node fits. */
export interface ImportCalls {
  imports: Pick<Api['imports'], 'create' | 'status'> & {
    upload: { mutate: (part: ImportUpload) => Promise<{ bytes: number }> }
  }
}

/**
 * Sends the parts of the file that the node does not have yet.
 * @returns the import. If the node already had the file, it may be `planned`, `failed` or still running.
 */
export async function uploadExport(
  api: ImportCalls,
  file: ExportFile,
  { onProgress, signal }: { onProgress?: (bytes: number, id: string) => void; signal?: AbortSignal } = {},
): Promise<ImportView> {
  const { id, uploadedBytes: start } = await api.imports.create.mutate({
    fileName: file.name,
    size: file.size,
    fingerprint: await fingerprintOf(file),
  })
  onProgress?.(start, id)
  const part = async (offset: number): Promise<string> => {
    signal?.throwIfAborted()
    return base64(await chunkAt(file, start + offset))
  }
  await uploadInParts(
    { size: file.size - start, part },
    ({ offset, data }) => api.imports.upload.mutate({ id, offset: start + offset, data }),
    { onSent: (bytes) => onProgress?.(start + bytes, id) },
  )
  return api.imports.status.query({ id })
}

const chunkAt = async (file: ExportFile, offset: number): Promise<Uint8Array> =>
  new Uint8Array(await file.slice(offset, Math.min(file.size, offset + uploadChunkBytes)).arrayBuffer())

/** Hashes the modification time and both ends, because reading gigabytes twice would double the wait. */
async function fingerprintOf(file: ExportFile): Promise<string> {
  const head = await chunkAt(file, 0)
  const tail = await chunkAt(file, Math.max(0, file.size - uploadChunkBytes))
  const text = `${Math.floor(file.lastModified)} ${base64(head)} ${base64(tail)}`
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text))
  return Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, '0')).join('')
}

/** Arguments of one call to `fromCharCode`; engines limit their number. */
const charsPerCall = 8192

function base64(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; at += charsPerCall)
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + charsPerCall))
  return btoa(text)
}
