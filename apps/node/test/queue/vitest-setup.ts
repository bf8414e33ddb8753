/** Vitest runs this before it loads each test file. The hook is the first to be registered, and so the last to run. */
import { flushCompileCache } from 'node:module'
import { afterAll, expect } from 'vitest'
import { takeSlot } from './slot.ts'

const free = await takeSlot(expect.getState().testPath ?? '')
afterAll(async () => {
  // Node saves its compile cache only at exit. Until then, every other worker would strip the types of the same sources again.
  flushCompileCache()
  await free()
})
