/** Sends a bundle to one node, which gives it to the others. */
import { basename } from 'node:path'
import { passes } from '@holdfast/api/client/errors'
import { type SendPart, uploadInParts } from '@holdfast/api/client/upload-parts'
import { uploadChunkBytes } from '@holdfast/api/contract/uploads'
import { openBundle } from '../../machine/bundle/bundle-file.ts'
import { TransferLine } from '../transfer-line.ts'

/** Nodes that are tried. */
const attempts = 4

export interface Receiver {
  /** Its address. */
  node: string
  send: SendPart
}

/**
 * A node that goes away and stays away is left: at the next one the upload begins again, and a line says so.
 * @param choose a node that answers
 * @param use what follows the upload at the same node
 */
export async function uploadBundle<To extends Receiver, T>(
  file: string,
  { choose, use, againMs }: { choose: () => Promise<To>; use: (to: To) => Promise<T>; againMs?: number },
): Promise<T> {
  await using handle = await openBundle(file)
  const { size } = await handle.stat()
  const part = async (offset: number) => {
    const buffer = Buffer.alloc(Math.min(uploadChunkBytes, size - offset))
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, offset)
    return buffer.toString('base64', 0, bytesRead)
  }
  using line = new TransferLine(basename(file))
  for (let left = attempts; ; left -= 1) {
    const to = await choose()
    line.begunAt(to.node)
    try {
      await uploadInParts({ size, part }, to.send, {
        onSent: (bytes) => line.at(bytes, size),
        ...(againMs === undefined ? {} : { againMs }),
      })
      return await use(to)
    } catch (error) {
      if (!passes(error) || left === 1) throw error
    }
  }
}
