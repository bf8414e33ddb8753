import { Worker } from 'node:worker_threads'
import type { BackupTestFault, RestoreStep } from '@holdfast/api/contract/backup-test'
import { threadUrl } from '../../platform/thread-url.ts'
import type { RecoveryKey } from '../../services/operations/backup/recovery-key.ts'
import type { TestResult } from '../../state/apply/backup.ts'

export interface RestoreRequest {
  file: string
  key: RecoveryKey
  /** An empty folder that only its owner can enter. */
  folder: string
  allowUnsigned: boolean
  isDrill?: boolean
  isTrial?: boolean
  reserveBytes?: number
}

export type FromRestoreThread =
  | { t: 'step'; text: string; step: RestoreStep }
  | { t: 'done'; result: TestResult }
  | { t: 'failed'; name: string; message: string; testFault: BackupTestFault['fault'] }

/**
 * Prepares a node (prepare.ts) beside the one that runs.
 * @throws Error with the `name`, `message` and `testFault` of the error that `prepareNode` threw
 */
export function prepareInThread(
  request: RestoreRequest,
  { signal, say }: { signal: AbortSignal; say: (text: string, step: RestoreStep) => void },
): Promise<TestResult> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(threadUrl('restore-thread', import.meta.url), {
      workerData: request,
      name: 'holdfast-restore',
    })
    let outcome: Error | TestResult = new Error('the restore thread exited')
    const abort = () => void worker.terminate()
    signal.addEventListener('abort', abort)
    worker.on('message', (message: FromRestoreThread) => {
      if (message.t === 'step') say(message.text, message.step)
      else if (message.t === 'done') outcome = message.result
      else
        outcome = Object.assign(new Error(message.message), {
          name: message.name,
          testFault: message.testFault,
        })
    })
    worker.on('error', (error: Error) => {
      outcome = error
    })
    worker.once('exit', () => {
      signal.removeEventListener('abort', abort)
      if (outcome instanceof Error) reject(outcome)
      else resolve(outcome)
    })
  })
}
