import { constants } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { BundleError } from './bundle-errors.ts'

/** Does not wait for a pipe; whether it is a regular file is checked afterwards. */
const openFlags = constants.O_RDONLY | constants.O_NONBLOCK

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  ENOTDIR: 'a part of its path is a file, not a folder',
  EACCES: 'permission denied',
  EISDIR: 'it is a folder',
}

/** Why a file cannot be read, in words. */
function unreadableBecause(error: NodeJS.ErrnoException): string {
  return reasons[error.code ?? ''] ?? error.message
}

/** Why a file is not a usable certificate: the system's error, or that of the parser. */
export function noCertificateBecause(error: unknown): string {
  const { syscall } = (error ?? {}) as NodeJS.ErrnoException
  return syscall === undefined
    ? 'it is not a certificate in PEM format'
    : unreadableBecause(error as NodeJS.ErrnoException)
}

/** @throws BundleError `unreadable`, with what to give in its place */
export async function openBundle(file: string): Promise<FileHandle> {
  const handle = await open(file, openFlags).catch((error: NodeJS.ErrnoException) => {
    throw new BundleError('unreadable', `The bundle ${file} cannot be read: ${unreadableBecause(error)}.`, {
      cause: error,
    })
  })
  const about = await handle.stat()
  if (about.isFile()) return handle
  await handle.close()
  const kind = about.isDirectory() ? 'a folder' : 'not a regular file'
  throw new BundleError('unreadable', `${file} is ${kind}: specify the bundle file, holdfast-VERSION.raucb.`)
}
