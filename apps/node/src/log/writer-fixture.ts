import { MessageChannel } from 'node:worker_threads'
import { writerThreads } from './writer.ts'
import { serveWriter } from './writer-loop.ts'

/**
 * Until it is disposed, new writers of cluster.db run in the test's thread, with the same code and messages. A worker thread would load
 * the whole state machine again, which costs more than most tests.
 */
export function writersInThisThread(): Disposable {
  const { spawn } = writerThreads
  writerThreads.spawn = (data) => {
    const { port1, port2 } = new MessageChannel()
    serveWriter(port2, data)
    return port1.once('close', () => port1.emit('exit'))
  }
  return { [Symbol.dispose]: () => void Object.assign(writerThreads, { spawn }) }
}
