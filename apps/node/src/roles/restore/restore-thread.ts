/** Restores a backup in a thread of its own: checking a large database takes minutes, and the node keeps serving meanwhile. */
import { parentPort, workerData } from 'node:worker_threads'
import { lowerPriority } from '../../platform/background.ts'
import { faultOfError, resultOf } from '../../services/operations/backup/test-result.ts'
import { prepareNode } from './prepare.ts'
import type { FromRestoreThread, RestoreRequest } from './run-restore.ts'

if (parentPort !== null) {
  const tell = (message: FromRestoreThread): void => parentPort?.postMessage(message)
  const request = workerData as RestoreRequest
  // The threads that this one starts inherit its priority.
  if (request.isTrial) lowerPriority()
  try {
    const prepared = await prepareNode({ ...request, say: (text, step) => tell({ t: 'step', text, step }) })
    tell({ t: 'done', result: resultOf(prepared) })
  } catch (error) {
    const { name, message } = error as Error
    tell({ t: 'failed', name, message, testFault: faultOfError(error) })
  }
}
