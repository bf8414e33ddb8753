import { open } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { flushBytes } from '../store/segment-file.ts'

/** So much of a file that nobody waits for comes in a second: the line and the disk are for people first. */
const bytesPerSecond = 100 * 1024 * 1024

/** How long to wait after so many bytes in so many ms, ms. */
export const paceMs = (bytes: number, tookMs: number): number =>
  Math.max(0, (bytes / bytesPerSecond) * 1000 - tookMs)

/**
 * Adds what another node sends to a file, flushed as it comes; the last of it when the file is adopted.
 * @param isUrgent somebody waits for it
 */
export async function receiveFile(
  bytes: AsyncIterable<Uint8Array>,
  path: string,
  isUrgent: boolean,
): Promise<void> {
  await using file = await open(path, 'a', 0o600)
  const startedAt = performance.now()
  let received = 0
  let flushed = 0
  for await (const piece of bytes) {
    await file.writeFile(piece)
    received += piece.length
    if (received - flushed < flushBytes) continue
    await file.datasync()
    flushed = received
    if (!isUrgent) await sleep(paceMs(received, performance.now() - startedAt))
  }
}
