/** Lets several tests share one restart of a node. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestNode } from './harness.ts'
import type { Shared } from './shared-facility.ts'

/**
 * A test that spans an outage. It continues after `yield 'down'` when the node has ended, and after `yield 'up'` when the node
 * serves again. The first of these is optional. Clean up with `using`: the parts before `yield 'up'` run outside any test.
 */
export type Scenario = (node: TestNode) => AsyncGenerator<'down' | 'up', void>

/**
 * Defines a test for each scenario of a suite. The scenarios are prepared in order, so the signal follows the last one immediately.
 * @param scenarios by the names of their tests
 */
export function testOutage(
  shared: Shared,
  signal: 'SIGTERM' | 'SIGKILL',
  scenarios: Record<string, Scenario>,
): void {
  const running = new Map<string, ReturnType<Scenario>>()
  beforeAll(async () => {
    const { node } = shared
    const awaitingEnd: ReturnType<Scenario>[] = []
    for (const [name, start] of Object.entries(scenarios)) {
      const scenario = start(node)
      running.set(name, scenario)
      if ((await scenario.next()).value === 'down') awaitingEnd.push(scenario)
    }
    await (signal === 'SIGTERM' ? node.stop() : node.kill(signal))
    for (const scenario of awaitingEnd) await scenario.next()
    await node.startAgain()
  })
  // This does not wait: a scenario whose test has timed out would never return.
  afterAll(() => {
    for (const scenario of running.values()) void scenario.return()
  })

  for (const name of Object.keys(scenarios))
    test(name, async () => {
      expect(await running.get(name)?.next()).toMatchObject({ done: true })
    })
}
