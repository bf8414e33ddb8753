import { expect, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { ownerName, startNode } from '../harness.ts'
import { terminal } from '../terminal.ts'
import { releaseOf, runBy, useRelease } from './built-releases.ts'

const release = useRelease(releaseOf('0.3.0'))

test('`node jobs` asks for an update of a node that cannot list jobs', async () => {
  await using old = await startNode(runBy(release()))
  const atOld = await terminal(old, ownerName)
  await expect(atOld('node', 'jobs')).rejects.toThrow('cannot list jobs. Update it to 0.4.0')

  await using core = await startNode()
  await using _ = await startEdge(core, runBy(release()))
  const atCore = await terminal(core, ownerName)
  await expect(atCore('node', 'jobs', '--node', 'pier')).rejects.toThrow(
    'pier runs version 0.3.0. Update it to 0.4.0',
  )
})
