/** Removes the metadata of the images that a command sends, and asks about the files that cannot be cleaned. */
import { open } from 'node:fs/promises'
import { type Cleaned, cleanFile } from '@holdfast/api/client/images/clean'
import { CommandError } from '../errors.ts'
import { ask } from '../secrets.ts'
import { rawPath } from './local-file.ts'

/** A file handle rather than `openAsBlob`, which cannot read a log file that is still growing. */
export async function cleanLocalFile(path: string): Promise<Cleaned> {
  await using file = await open(rawPath(path), 'r')
  const { size } = await file.stat()
  const read = async (start: number, end: number) => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(end - start), { position: start })
    return buffer.subarray(0, bytesRead)
  }
  return await cleanFile({ size, read })
}

const risk = (path: string) =>
  `The metadata of ${path} cannot be removed, and may show where and when it was made, and by whom.`

export const metadataRefusal = (path: string): CommandError =>
  new CommandError(`${risk(path)} To send files with their metadata, add --keep-metadata.`)

/**
 * @param mayAsk whether there is a terminal
 * @returns the paths that cannot be cleaned, and that the user agreed to send unchanged
 * @throws CommandError when the user declines one, or cannot be asked
 */
export async function confirmUncleanable(paths: readonly string[], mayAsk: boolean): Promise<Set<string>> {
  const confirmed = new Set<string>()
  for (const path of new Set(paths)) {
    if ((await cleanLocalFile(path)).kind !== 'uncleanable') continue
    if (!mayAsk) throw metadataRefusal(path)
    if (!/^y(es)?$/i.test((await ask(`${risk(path)} Send it anyway? [y/N] `)).trim()))
      throw new CommandError('You declined, so no files were sent.')
    confirmed.add(path)
  }
  return confirmed
}
