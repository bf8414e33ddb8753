/** Stages a Mattermost bulk export. Parsing runs in a worker thread, which also keeps its libraries out of the main thread. */
import { Worker } from 'node:worker_threads'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { threadUrl } from '../../../../platform/thread-url.ts'
import type { StageExport, StageOptions } from '../staged-export.ts'
import type { FromImportThread, ImportTask } from './import-thread.ts'
import { openStaging } from './staging-database.ts'

/** Parsed lines are short-lived, so a small young generation saves memory at little cost. */
const resourceLimits = { maxYoungGenerationSizeMb: 8, maxOldGenerationSizeMb: 1024 }

export const stageExport: StageExport = async (options) => {
  const { file, folder, signal } = options
  signal?.throwIfAborted()
  const earlier = openStaging(file, folder)
  if (earlier !== null) return earlier
  const failure = await runThread(options)
  signal?.throwIfAborted()
  if (failure !== null) throw failure
  const staged = openStaging(file, folder)
  if (staged === null) throw new Error('the import thread left no staging database for the export')
  return staged
}

/** Resolves after the thread has exited, so that the caller may delete the folder. */
function runThread({ file, folder, onProgress, signal }: StageOptions): Promise<Error | null> {
  const worker = new Worker(threadUrl('import-thread', import.meta.url), {
    workerData: { file, folder } satisfies ImportTask,
    name: 'holdfast-import',
    resourceLimits,
  })
  const cancel = () => worker.postMessage('cancel')
  signal?.addEventListener('abort', cancel)
  let failure: Error | null = null
  worker.on('message', (message: FromImportThread) => {
    if (message.t === 'refused') failure = new HoldfastError(message.code, message.message)
    else onProgress?.({ phase: message.phase, readBytes: message.readBytes, totalBytes: message.totalBytes })
  })
  worker.on('error', (error: Error) => {
    failure = error
  })
  return new Promise((resolve) =>
    worker.once('exit', () => {
      signal?.removeEventListener('abort', cancel)
      resolve(failure)
    }),
  )
}
