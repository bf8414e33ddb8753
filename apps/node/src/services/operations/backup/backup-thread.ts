/** Compresses and encrypts a backup in a thread of its own, at low priority. */
import { parentPort, workerData } from 'node:worker_threads'
import { lowerPriority } from '../../../platform/background.ts'
import { type WriteRequest, type WrittenBackup, writeBackup } from './write-backup.ts'

export type FromBackupThread =
  | { t: 'progress'; doneBytes: number }
  | { t: 'written'; written: WrittenBackup }
  | { t: 'failed'; message: string; code: string }

/** Bytes between two reports. */
const reportBytes = 8 * 1024 * 1024

if (parentPort !== null) {
  const tell = (message: FromBackupThread): void => parentPort?.postMessage(message)
  lowerPriority()
  let reported = 0
  try {
    const written = await writeBackup(workerData as WriteRequest, (doneBytes) => {
      if (doneBytes - reported < reportBytes) return
      reported = doneBytes
      tell({ t: 'progress', doneBytes })
    })
    tell({ t: 'written', written })
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException
    tell({ t: 'failed', message, code: code ?? '' })
  }
}
