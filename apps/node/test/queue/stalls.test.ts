import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { repoRoot } from '../source-files.ts'
import { processTree } from './processor-time.ts'

const { injectStalls } = await import(join(repoRoot, 'scripts/tests/stalls.ts'))

test('stalls pause a child process, and leave it running when they end', async () => {
  const child = spawn('sleep', ['600'])
  onTestFinished(() => void child.kill('SIGKILL'))
  const isStopped = () => processTree().find(({ id }) => id === child.pid)?.isStopped
  {
    using _stalls = injectStalls()
    await expect.poll(isStopped).toBe(true)
  }
  await expect.poll(isStopped).toBe(false)
})
