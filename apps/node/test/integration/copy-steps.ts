import { setTimeout as sleep } from 'node:timers/promises'
import { passes } from '@holdfast/api/client/errors'
import { eventually, type NodeOptions, startNode, type TestNode } from '../harness.ts'

/**
 * Starts a copy beside a node that runs. The later one gives way, but between two that started within a second the lot decides
 * (services/cluster/copies/order.ts), and a slow answer makes the difference look smaller.
 */
export async function startLater(options: NodeOptions): Promise<TestNode> {
  await sleep(3000)
  return await startNode({ setUp: false, ...options })
}

/** A copy of a member restarts when it gives way. */
export async function onceThere<T>(ask: () => Promise<T>): Promise<T> {
  const { answer } = await eventually('the copy answers', () =>
    ask().then(
      (answer) => ({ answer }),
      (error) => {
        if (passes(error)) return null
        throw error
      },
    ),
  )
  return answer
}
