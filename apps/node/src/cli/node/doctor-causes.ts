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
    return { found: 'another program uses it', mend: 'Stop that program, and check again.' }
  const place = placeFault(path)
  if (place !== null) return place
  if (/^(EIO|SQLITE_IOERR)/.test(code))
    return {
      found: 'the disk reports errors',
      mend: 'Copy the data folder to another disk now, and look at the kernel’s messages: dmesg. Replace the disk.',
    }
  // An error of the system or of SQLite says nothing about the content; any other is about what was read.
  if (code === '') return null
  return {
    found: errorMessage(cause),
    mend: 'Nothing shows that the data is damaged: remove this cause, and check again.',
  }
}

/** What is wrong with the place where a file is; null: nothing. */
export function placeFault(path: string): Cause | null {
  const folder = dirname(path)
  if (refusal(path, constants.R_OK) !== null)
    return {
      found: 'this user may not read it',
      mend: `Run this as the user that runs Holdfast, or give the files to that user: chown -R USER ${folder}`,
    }
  // SQLite writes into the files beside a database, too.
  const [writing, closed] =
    [folder, path, `${path}-wal`, `${path}-shm`]
      .map((each) => [refusal(each, constants.W_OK), each] as const)
      .find(([code]) => code !== null && code !== 'ENOENT') ?? []
  if (writing === 'EROFS')
    return {
      found: 'its file system is read-only',
      mend: 'The kernel does that when a disk fails: look at dmesg. When the disk is sound, mount it for writing again: mount -o remount,rw',
    }
  if (writing !== undefined)
    return {
      found: `this user may not write to ${closed}`,
      mend: `Run this as the user that runs Holdfast, or give it to that user: chown -R USER ${folder}; chmod -R u+rw ${folder}`,
    }
  const { files, ffree, bavail } = statfsSync(folder)
  if (files > 0 && ffree === 0)
    return {
      found: 'its file system has no inodes left, so no file can be made',
      mend: 'Remove files that are not needed, however small: df -i shows the count.',
    }
  if (bavail === 0)
    return { found: 'its disk is full', mend: 'Free some space; the data itself is not touched by that.' }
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
