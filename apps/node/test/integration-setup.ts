/** Vitest runs this before it loads each integration test file. */
import { afterAll, beforeEach } from 'vitest'
import { forgetEnded, nodeLogs } from './node-logs.ts'
import { endFile } from './shared-facility.ts'

beforeEach(({ onTestFailed, task }) => {
  onTestFailed(() => console.error(`Nodes of "${task.name}":\n${nodeLogs()}`))
  forgetEnded()
})
afterAll(endFile)
