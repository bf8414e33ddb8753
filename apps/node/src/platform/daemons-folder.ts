/** Root copies files into and out of a folder of the daemon, which could put a link under any name there, at any time. */
import { constants } from 'node:fs'
import { copyFile, lchown, open, rm } from 'node:fs/promises'

/** How root opens what the daemon put there: no link is followed, and no pipe waited for. */
export const itself = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK

/** Replaces `to` by a new file. @param owner whom it is given to; null: it stays the caller's */
export async function copyIn(
  from: string,
  to: string,
  owner: { uid: number; gid: number } | null,
): Promise<void> {
  await rm(to, { force: true })
  await copyFile(from, to, constants.COPYFILE_EXCL)
  if (owner !== null) await lchown(to, owner.uid, owner.gid)
}

/** @throws Error when `from` is not a regular file; the system's error */
export async function copyOut(from: string, to: string): Promise<void> {
  const irregular = () => new Error(`${from} is not a regular file; nothing was changed.`)
  await using file = await open(from, itself).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ELOOP' ? irregular() : error
  })
  if (!(await file.stat()).isFile()) throw irregular()
  // The file that is open, whatever has its name by now.
  await copyFile(`/proc/self/fd/${file.fd}`, to)
}

/** @throws Error when `path` is not a regular file of at most `maxBytes`; the system's error */
export async function readSmallFile(path: string, maxBytes: number): Promise<string> {
  await using file = await open(path, itself)
  const about = await file.stat()
  if (!about.isFile() || about.size > maxBytes)
    throw new Error(`${path} is not a regular file of at most ${maxBytes} bytes.`)
  const { buffer, bytesRead } = await file.read(Buffer.alloc(about.size), 0, about.size, 0)
  return buffer.toString('utf8', 0, bytesRead)
}
