/** Copy-on-write for stored files. A backup hard-links them, so a write to a linked inode would change the backup. */
import { renameSync, statSync } from 'node:fs'
import { open, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { syncFolder } from '../../../platform/files.ts'
import { randomToken } from '../../../platform/random.ts'
import { demandRoom } from '../upload/room.ts'

/** Bytes copied between flushes. Message commits wait for earlier disk writes. */
const chunkBytes = 2 * 1024 * 1024

/**
 * Replaces a file with a copy that begins with `head`. Other links keep the old inode. The temporary file's name begins with a dot,
 * so the store thread removes it after a crash.
 * @throws HoldfastError `disk-full` when the copy would use the space reserved for messages; the signal's reason. The file is then unchanged.
 */
export async function replaceWithHead(path: string, head: Uint8Array, signal?: AbortSignal): Promise<void> {
  const folder = dirname(path)
  const temporary = join(folder, `.${basename(path)}.${randomToken(6)}.tmp`)
  await using source = await open(path, 'r')
  const { size, ino } = await source.stat()
  demandRoom(folder, size)
  try {
    await using target = await open(temporary, 'wx', 0o600)
    await target.writeFile(head)
    const chunk = Buffer.allocUnsafeSlow(Math.min(chunkBytes, size))
    for (let at = head.length; ;) {
      signal?.throwIfAborted()
      const { bytesRead } = await source.read(chunk, 0, chunk.length, at)
      await target.writeFile(chunk.subarray(0, bytesRead))
      await target.datasync()
      at += bytesRead
      if (bytesRead === 0 || at >= size) break
    }
    // A file that was deleted during the copy stays deleted.
    if (statSync(path, { throwIfNoEntry: false })?.ino === ino) renameSync(temporary, path)
  } finally {
    await rm(temporary, { force: true })
  }
  await syncFolder(folder)
}
