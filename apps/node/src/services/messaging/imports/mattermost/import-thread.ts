/** Reads one export at low priority. Any message from the main thread cancels it. */
import { parentPort, workerData } from 'node:worker_threads'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { lowerPriority } from '../../../../platform/background.ts'
import { isDiskFull } from '../../../../platform/disk.ts'
import type { StageOptions, StageProgress } from '../staged-export.ts'
import { readExport } from './read-export.ts'

export type ImportTask = Pick<StageOptions, 'file' | 'folder'>
export type FromImportThread =
  ({ t: 'progress' } & StageProgress) | { t: 'refused'; code: ErrorCode; message: string }

const diskFull = 'The disk of the node is full. Free some space, then start the import again.'

if (parentPort !== null) {
  const tell = (message: FromImportThread): void => parentPort?.postMessage(message)
  const cancel = new AbortController()
  parentPort.once('message', () => cancel.abort()).unref()
  lowerPriority()
  try {
    await readExport({
      ...(workerData as ImportTask),
      signal: cancel.signal,
      onProgress: (progress) => tell({ t: 'progress', ...progress }),
    })
  } catch (error) {
    if (error instanceof HoldfastError) tell({ t: 'refused', code: error.code, message: error.message })
    else if (!cancel.signal.aborted) {
      if (!isDiskFull(error)) throw error
      tell({ t: 'refused', code: 'disk-full', message: diskFull })
    }
  }
}
