/** Vitest runs this before it loads each test file. The hook is the first to be registered, and so the last to run. */
import { afterAll, expect } from 'vitest'
import { takeSlot } from './slot.ts'

const free = await takeSlot(expect.getState().testPath ?? '')
afterAll(free)
