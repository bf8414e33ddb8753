import { HoldfastError } from '../contract/errors.ts'
import { uploadChunkBytes } from '../contract/uploads.ts'
import { passes } from './errors.ts'
import { sleep } from './sleep.ts'

/** The attempts per part, and the delay between them. Together they outlast a node restart or a brief network outage. */
const partTries = 30
const partAgainMs = 1_000

export interface PartedFile {
  /** Bytes. */
  size: number
  /** Reads up to `uploadChunkBytes` from `offset`, as base64. */
  part: (offset: number) => Promise<string>
}

/** Sends one part, and resolves with the number of bytes that the node has received so far. */
export type SendPart = (part: { offset: number; data: string }) => Promise<{ bytes: number }>

/** Sends a file to one node as a sequence of API calls, one per part. A part is sent again after a transient failure. */
export async function uploadInParts(
  file: PartedFile,
  send: SendPart,
  { onSent, againMs = partAgainMs }: { onSent?: (bytes: number) => void; againMs?: number } = {},
): Promise<void> {
  for (let offset = 0; offset < file.size; offset += uploadChunkBytes) {
    const data = await file.part(offset)
    for (let tries = 1; ; tries += 1)
      try {
        await send({ offset, data })
        break
      } catch (error) {
        // A conflict on a retry means that the part arrived and only the response was lost. If the conflict has another cause, the node
        // rejects the next part too.
        if (tries > 1 && error instanceof HoldfastError && error.code === 'conflict') break
        if (!passes(error) || tries === partTries) throw error
        await sleep(againMs)
      }
    onSent?.(Math.min(file.size, offset + uploadChunkBytes))
  }
}
