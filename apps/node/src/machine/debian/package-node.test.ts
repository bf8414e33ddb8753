import { expect, test } from 'vitest'
import type { AppliancePaths } from '../paths.ts'
import { PackageNode } from './package-node.ts'

test.each([
  ['activating', 9, false],
  ['activating', 10, true],
  ['failed', 0, true],
])('a service that is %s after %i restarts has failed its trial: %s', async (state, restarts, final) => {
  const shown = `StatusText=\nActiveState=${state}\nResult=exit-code\nNRestarts=${restarts}\n`
  const node = new PackageNode({} as AppliancePaths, async () => shown)
  expect(await node.readiness()).toMatchObject({ ready: false, final })
})
