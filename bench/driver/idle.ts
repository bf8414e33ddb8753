// An idle driver process: it holds many authenticated connections that do nothing, and brings them all back at once.
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises'
import { Backoff } from '@holdfast/api/client/backoff'
import { defaultTiming } from '@holdfast/api/client/bounds'
import type { Connection } from './connection.ts'
import { connectHoldfast } from './holdfast-connection.ts'
import type { IdleCommand, IdleMessage, IdlePlan, IdleResult } from './idle-plan.ts'
import { percentile } from './meter.ts'

const maxAttempts = 20
const attemptsPerIteration = 8

let plan: IdlePlan | undefined
let connections: Connection[] = []

let attempts = 0
let gate: Promise<void> = Promise.resolve()

/** Thousands of attempts in 1 event loop iteration would block this process for longer than their own timeouts. */
function nextAttempt(): Promise<void> {
  if (++attempts % attemptsPerIteration === 0) gate = gate.then(() => nextIteration())
  return gate
}

/** Opens all connections, `concurrency` at a time. */
async function openAll(current: IdlePlan, concurrency: number): Promise<IdleResult> {
  const errors: Record<string, number> = {}
  const timesMs: number[] = []
  const startedAt = performance.now()
  let next = 0
  let retries = 0
  const openRetrying = async (index: number) => {
    for (const backoff = new Backoff(); ; retries++) {
      await nextAttempt()
      const { connectMs, connectMaxMs } = defaultTiming
      try {
        return await openOne(current, index, Math.min(connectMaxMs, connectMs * 2 ** backoff.failures))
      } catch (error) {
        if (backoff.failures + 1 >= maxAttempts) throw error
        await sleep(backoff.next())
      }
    }
  }
  const opener = async () => {
    while (next < current.connections) {
      const index = next++
      const connectingAt = performance.now()
      try {
        connections.push(await (current.retries ? openRetrying(index) : openOne(current, index)))
        timesMs.push(performance.now() - connectingAt)
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error)
        errors[reason] = (errors[reason] ?? 0) + 1
      }
    }
  }
  await Promise.all(Array.from({ length: concurrency }, opener))
  const sorted = Float64Array.from(timesMs).sort()
  return {
    opened: timesMs.length,
    retries,
    errors,
    elapsedMs: performance.now() - startedAt,
    p50Ms: percentile(sorted, 50),
    p99Ms: percentile(sorted, 99),
  }
}

async function openOne(current: IdlePlan, index: number, timeoutMs?: number): Promise<Connection> {
  const { members, sourceAddresses, endpoint, roomAddress } = current
  let isOpen = false
  const connection = await connectHoldfast({
    timeoutMs,
    endpoint,
    member: members[index % members.length]!,
    roomAddress,
    localAddress: sourceAddresses[index % sourceAddresses.length],
    events: {
      acknowledged: () => {},
      delivered: () => {},
      failed: (reason) => {
        if (isOpen) tell({ event: 'lost', reason })
      },
    },
  })
  isOpen = true
  return connection
}

function tell(message: IdleMessage): void {
  process.send?.(message)
}

// A driver does not outlive the bench.
process.once('disconnect', () => process.exit())

process.on('message', async (message: IdleCommand) => {
  if (message.command === 'open') {
    plan = message.plan
    tell({ event: 'opened', result: await openAll(plan, plan.concurrency) })
    return
  }
  for (const connection of connections) connection.abort()
  connections = []
  if (plan) tell({ event: 'opened', result: await openAll(plan, plan.connections) })
})
