/**
 * A worker's side of the queue that all test runners share (scripts/tests/queue.ts).
 *
 * 1. The worker connects to the socket in TEST_QUEUE and sends a line with the path of its test file.
 * 2. The queue answers with a line when a slot is free.
 * 3. The worker runs the tests, and ends the connection with a line that has their cost. A crash also frees the slot.
 */
import { once } from 'node:events'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { type Counts, startCounting } from './counts.ts'
import { processorMs } from './processor-time.ts'

export interface Cost extends Counts {
  processorMs: number
}

let reportedMs = 0

/** Waits for a slot; without a queue, as under `npx vitest`, it returns at once. @returns a function that frees the slot */
export async function takeSlot(file: string): Promise<() => Promise<void>> {
  const socketPath = process.env.TEST_QUEUE
  if (!socketPath) return async () => {}
  const socket = connect(socketPath)
  socket.write(`${file}\n`)
  await once(socket, 'data')
  const counts = startCounting(join(dirname(socketPath), `starts-${process.pid}`))
  return async () => {
    // An orphaned process takes its time with it.
    const usedMs = Math.max(0, processorMs() - reportedMs)
    reportedMs += usedMs
    const cost: Cost = { ...counts(), processorMs: usedMs }
    socket.end(`${JSON.stringify(cost)}\n`)
    await once(socket, 'close')
  }
}
