/** The writer of cluster.db has its own thread, so that an fsync never stops the sockets. */
import { parentPort, workerData } from 'node:worker_threads'
import { enableMemoryReducer } from '../platform/memory-reducer.ts'
import { serveWriter } from './writer-loop.ts'
import type { WriterData } from './writer-protocol.ts'

if (parentPort === null) throw new Error('writer-thread.ts must run as a worker thread')
enableMemoryReducer()
serveWriter(parentPort, workerData as WriterData)
