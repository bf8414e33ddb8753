/**
 * Why a file cannot be used although nothing says that its content is damaged. Restoring a backup would throw away sound data,
 * so it is advised only where the content itself was found to be at fault.
 */
import { accessSync, constants, statfsSync } from 'node:fs'
import { dirname } from 'node:path'
import { errorCode, errorMessage } from '@holdfast/db'

export interface Cause {
  /** What keeps the file from being used. */
  found: string
  mend: string
}

/** What SQLite and parsers say of a content that is not what was written. */
const damage = /^(SQLITE_CORRUPT|SQLITE_NOTADB|ERR_OSSL_)/

/** Not merely out of this user's sight, as in a folder of somebody else. */
export const isGone = (path: string): boolean => /^ENO(ENT|TDIR)$/.test(refusal(path, constants.F_OK) ?? '')

/** @param error what using the file threw; null: its content is at fault, or it is gone */
export function causeOutside(path: string, error: unknown): Cause | null {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error
  const code = errorCode(cause)
  if (damage.test(code) || isGone(path)) return null
  if (/^SQLITE_(BUSY|LOCKED)/.test(code))
    return { found: 'another program is using it', mend: 'Stop that program, and check again.' }
  const place = placeFault(path)
  if (place !== null) return place
  if (/^(EIO|SQLITE_IOERR)/.test(code))
    return {
      found: 'the disk reports errors',
      mend: 'Copy the data folder to another disk now, check the kernel log (dmesg), and replace the disk.',
    }
  // An error of the system or of SQLite says nothing about the content; any other is about what was read.
  if (code === '') return null
  return {
    found: errorMessage(cause),
    mend: 'There is no sign of data corruption. Fix this error and check again.',
  }
}

/** What is wrong with the place where a file is; null: nothing. */
export function placeFault(path: string): Cause | null {
  const folder = dirname(path)
  if (refusal(path, constants.R_OK) !== null)
    return {
      found: 'this user has no read permission',
      mend: `Run this as the user that runs Holdfast, or make that user the owner: chown -R USER ${folder}`,
    }
  // SQLite writes into the files beside a database, too.
  const [writing, closed] =
    [folder, path, `${path}-wal`, `${path}-shm`]
      .map((each) => [refusal(each, constants.W_OK), each] as const)
      .find(([code]) => code !== null && code !== 'ENOENT') ?? []
  if (writing === 'EROFS')
    return {
      found: 'its file system is read-only',
      mend: 'The kernel does this when a disk fails, so check dmesg. If the disk is healthy, remount it read-write: mount -o remount,rw',
    }
  if (writing !== undefined)
    return {
      found: `this user has no write permission for ${closed}`,
      mend: `Run this as the user that runs Holdfast, or make that user the owner: chown -R USER ${folder}; chmod -R u+rw ${folder}`,
    }
  const { files, ffree, bavail } = statfsSync(folder)
  if (files > 0 && ffree === 0)
    return {
      found: 'its file system has no inodes left, so no files can be created',
      mend: 'Delete unneeded files, including small ones. df -i shows inode usage.',
    }
  if (bavail === 0)
    return {
      found: 'its disk is full',
      mend: 'Free some disk space. The data is not damaged by a full disk.',
    }
  return null
}

function refusal(path: string, mode: number): string | null {
  try {
    accessSync(path, mode)
    return null
  } catch (error) {
    return errorCode(error)
  }
}
