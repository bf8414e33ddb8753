import { HoldfastError } from '../contract/errors.ts'
import { uploadChunkBytes } from '../contract/uploads.ts'
import { passes } from './errors.ts'
import { sleep } from './sleep.ts'

/** Of one part, with the wait between them: a node that restarts, or a link that broke, is back by then. */
const partTries = 30
const partAgainMs = 1_000

export interface PartedFile {
  /** Bytes. */
  size: number
  /** `uploadChunkBytes` from there on, or what is left, in base64. */
  part: (offset: number) => Promise<string>
}

/** Answers with how many bytes the node has then. */
export type SendPart = (part: { offset: number; data: string }) => Promise<{ bytes: number }>

/** Sends a file to one node by ordinary calls, one part after the other. A part that is lost on the way is sent again. */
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
        // Only its answer was lost. If it is something else that the node lacks, it refuses the next part too.
        if (tries > 1 && error instanceof HoldfastError && error.code === 'conflict') break
        if (!passes(error) || tries === partTries) throw error
        await sleep(againMs)
      }
    onSent?.(Math.min(file.size, offset + uploadChunkBytes))
  }
}
