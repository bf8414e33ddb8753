/** A file that a command uploads, and the temporary file of a download. */
import { createHash } from 'node:crypto'
import { constants, existsSync, readdirSync, type Stats } from 'node:fs'
import { access, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { plainFileName } from '@holdfast/api/contract/file-name'
import { CommandError } from '../errors.ts'

/** NAME_MAX of common file systems. */
const nameBytes = 255

/**
 * The path as the file system has it. Node decodes arguments as UTF-8, so bytes of a legacy encoding arrive as U+FFFD. They are
 * recovered from the folder's listing.
 * @throws CommandError when several names match
 */
export function rawPath(path: string): Buffer {
  if (!path.includes('\ufffd') || existsSync(path)) return Buffer.from(path)
  const folder = rawPath(dirname(path))
  const names = existsSync(folder) ? readdirSync(folder, { encoding: 'buffer' }) : []
  const [name, other] = names.filter((each) => each.toString() === basename(path))
  if (other !== undefined)
    throw new CommandError(`Several files match ${path}, because their names are not UTF-8. Rename the file.`)
  return name === undefined ? Buffer.from(path) : Buffer.concat([folder, Buffer.from('/'), name])
}

/** A path of an open file for the upload library, which opens it again for each request. It survives a rename, and needs no encoding. */
export const reopenablePath = ({ fd }: { fd: number }, path: string): string =>
  [`/proc/self/fd/${fd}`].find((each) => existsSync(each)) ?? path

/** The name that recipients see. A name that is not UTF-8 is read as Windows-1252, which includes Latin-1. */
export function uploadName(path: string): string {
  if (!basename(path).includes('\ufffd')) return plainFileName(basename(path))
  const raw = rawPath(path)
  const name = raw.subarray(raw.lastIndexOf('/') + 1)
  const isUtf8 = Buffer.from(name.toString()).equals(name)
  return plainFileName(new TextDecoder(isUtf8 ? 'utf-8' : 'windows-1252').decode(name))
}

/** @throws CommandError when it is none */
export async function readableFile(path: string): Promise<Stats> {
  const raw = rawPath(path)
  const found = await access(raw, constants.R_OK)
    .then(() => stat(raw))
    .catch((cause: Error) => {
      throw new CommandError(`The file ${path} cannot be read: ${cause.message}.`, { cause })
    })
  if (!found.isFile()) throw new CommandError(`${path} is not a file.`)
  return found
}

/** The partial download of file `id` to `path`. A hash replaces a name that is too long for the suffix. */
export function partialPath(path: string, id: string): string {
  const [name, suffix] = [basename(path), `.${id}.part`]
  if (Buffer.byteLength(name + suffix) <= nameBytes) return path + suffix
  return join(dirname(path), createHash('sha256').update(name).digest('hex').slice(0, 16) + suffix)
}
