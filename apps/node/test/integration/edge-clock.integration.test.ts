import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode } from '../harness.ts'
import { Clock } from '../lab/clock.ts'

const hourMs = 3_600_000

test("regression: an edge node reconnects while the core's clock differs from the facility's time", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-clock-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const clock = new Clock(join(folder, 'offset'))
  await using core = await startNode({ env: clock.env })
  const channel = await core.newChannel([])
  await using edge = await startEdge(core)
  const atEdge = await edge.node.connect(await edge.node.signIn(core.owner.name))
  edge.line.cut()
  clock.jump(hourMs)
  await eventually('the jump of the clock', async () => {
    const time = await core.owner.api.time.read.query()
    return time.clock - time.facility > hourMs / 2
  })
  await (await core.connect(core.owner)).say(channel, 'after the jump')
  edge.line.repair()
  await expect.poll(() => atEdge.history(channel)).toMatchObject({ entries: [{ body: 'after the jump' }] })
})
