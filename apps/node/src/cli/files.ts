import { type FileHandle, open, rm } from 'node:fs/promises'
import { unicodeText } from '../platform/unicode-text.ts'
import { CommandError } from './errors.ts'

/**
 * The text of a file that is expected to be short.
 * @param what is in it, for the message
 * @throws CommandError when it cannot be read, or is longer
 */
export const readShortFile = (path: string, maxBytes: number, what: string): Promise<string> =>
  readShort(path, { maxBytes, what }, (bytes) => unicodeText(bytes, path))

/** As `readShortFile`, for a file that may be binary. */
export const readShortBytes = (path: string, maxBytes: number, what: string): Promise<Buffer> =>
  readShort(path, { maxBytes, what }, (bytes) => bytes)

async function readShort<T>(
  path: string,
  { maxBytes, what }: { maxBytes: number; what: string },
  decode: (bytes: Buffer) => T,
): Promise<T> {
  try {
    await using file = await open(path, 'r')
    const { size } = await file.stat()
    if (size > maxBytes)
      throw new CommandError(`${path} is too large (${size} bytes) to contain the ${what}.`)
    return decode(await file.readFile())
  } catch (cause) {
    if (cause instanceof CommandError) throw cause
    throw new CommandError(`The file ${path} cannot be read: ${(cause as Error).message}.`, { cause })
  }
}

/**
 * Writes a new file that only its owner can read. Nothing of it stays when `write` fails.
 * @throws CommandError also when there is a file of this name
 */
export async function writeNewFile<T>(path: string, write: (file: FileHandle) => Promise<T>): Promise<T> {
  await using file = await open(path, 'wx', 0o600).catch((cause: Error) => {
    throw new CommandError(`The file ${path} cannot be created: ${cause.message}.`, { cause })
  })
  try {
    return await write(file)
  } catch (error) {
    await rm(path, { force: true })
    throw error
  }
}

/** Writes a text that must not be lost to a new file, as `writeNewFile`. On return it is on the disk. */
export function keepText(path: string, text: string): Promise<void> {
  return writeNewFile(path, async (file) => {
    await file.writeFile(text)
    await file.sync()
  })
}
