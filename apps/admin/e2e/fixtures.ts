/** The fixtures of every spec: a node that is set up, and browser contexts that are guarded. */

import { test as base } from '@playwright/test'
import { recyclePorts } from '../../node/test/free-ports.ts'
import { forgetEnded, nodeLogs } from '../../node/test/node-logs.ts'
import { takeSlot } from '../../node/test/queue/slot.ts'
import { Contexts, type WarmContext } from './contexts.ts'
import { expect } from './expect.ts'
import { FileNode } from './file-node.ts'
import { Guard } from './guard.ts'
import type { TestNode } from './node.ts'

export { expectAccessible, inBothThemes } from './accessibility.ts'
export { resize } from './contexts.ts'
export { expect }

interface TestFixtures {
  /** The test's place in the queue of all runners. */
  slot: undefined
  /** When the test fails, prints how each of its nodes ended, and the end of its log. */
  logs: undefined
  /** Fails the test on a request to another host, a violated content security policy or an uncaught error. */
  guard: Guard
  /** Opens the browsers of further people. `context` and `page` come from it too. */
  contexts: Contexts
  /** Shared by the tests of a file: those that change the whole node start their own. */
  node: TestNode
}

interface WorkerFixtures {
  fileNode: FileNode
  pool: WarmContext[]
}

export const test = base.extend<TestFixtures, WorkerFixtures>({
  fileNode: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the names of the fixtures from the pattern
    async ({}, use) => {
      await using fileNode = new FileNode()
      await use(fileNode)
    },
    { scope: 'worker' },
  ],
  // biome-ignore lint/correctness/noEmptyPattern: as above
  pool: [({}, use) => use([]), { scope: 'worker' }],
  slot: [
    // biome-ignore lint/correctness/noEmptyPattern: as above
    async ({}, use, info) => {
      const free = await takeSlot(info.file)
      await use(undefined)
      await free()
    },
    // The wait for a slot is not part of the test's time.
    { auto: true, timeout: 0 },
  ],
  // Before the guard, so that it ends after it and knows of its failure too.
  logs: [
    // biome-ignore lint/correctness/noEmptyPattern: as above
    async ({}, use, info) => {
      await use(undefined)
      if (info.status !== info.expectedStatus) console.error(`Nodes of "${info.title}":\n${nodeLogs()}`)
      forgetEnded()
    },
    { auto: true },
  ],
  // biome-ignore lint/correctness/noEmptyPattern: as above
  guard: async ({}, use) => {
    const guard = new Guard()
    await use(guard)
    expect(guard.faults, 'requests to other hosts, policy violations and uncaught errors').toEqual([])
  },
  contexts: async ({ browser, launchOptions, pool, guard }, use, info) => {
    const isCold = info.tags.includes('@cold')
    await using contexts = new Contexts({ browser, launchOptions, pool: isCold ? null : pool, guard })
    await use(contexts)
    // The cache is keyed by URL, so the next test's own nodes are cached only if they get the same ports.
    recyclePorts()
    if (info.status === info.expectedStatus) return
    // Playwright's own snapshot would show the blank page of a warm context.
    for (const page of contexts.pages())
      console.error(`${page.url()}\n${await page.ariaSnapshot({ timeout: 5000 }).catch(String)}`)
  },
  node: async ({ fileNode }, use, info) => use(await fileNode.of(info.file)),
  context: async ({ contexts }, use) => use(await contexts.open()),
})
