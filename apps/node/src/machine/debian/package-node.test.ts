import { expect, test } from 'vitest'
import type { AppliancePaths } from '../paths.ts'
import { PackageNode } from './package-node.ts'

test.each([
  ['activating', 9, false, 'the service is activating (exit-code)'],
  ['activating', 10, true, 'the service failed to start 10 times'],
  ['failed', 0, true, 'the service is failed (exit-code)'],
])(
  'a service that is %s after %i restarts has failed its trial: %s',
  async (state, restarts, final, reason) => {
    const shown = `StatusText=\nActiveState=${state}\nResult=exit-code\nNRestarts=${restarts}\n`
    const node = new PackageNode({} as AppliancePaths, async () => shown)
    expect(await node.readiness()).toEqual({ ready: false, final, reason })
  },
)
