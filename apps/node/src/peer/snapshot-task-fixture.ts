import { EventEmitter } from 'node:events'
import { snapshotThreads } from './snapshot-task.ts'
import { performTask } from './snapshot-thread.ts'

/**
 * Until it is disposed, snapshot tasks run in the test's thread and cannot be cancelled. For a small database, starting a worker thread
 * costs far more than the task.
 */
export function snapshotsInThisThread(): Disposable {
  const { spawn } = snapshotThreads
  snapshotThreads.spawn = (task) => {
    const thread = Object.assign(new EventEmitter(), { terminate: () => {} })
    setImmediate(async () => {
      await performTask(task, (result) => thread.emit('message', result))
      thread.emit('exit')
    })
    return thread
  }
  return { [Symbol.dispose]: () => void Object.assign(snapshotThreads, { spawn }) }
}
