import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { createAuthority } from '../../trust/ca.ts'
import { provenGeneration, signGeneration } from './signed-generation.ts'

test('only the name that a known node signed proves a generation', async () => {
  const [ours, theirs] = await Promise.all(
    ['ours', 'theirs'].map((facility) => createAuthority({ facility, permitted: null, nowMs: Date.now() })),
  )
  if (ours === undefined || theirs === undefined) throw new Error('no keys')
  const nodes = [
    { id: 'n_1', certificate: theirs.certificate },
    { id: 'n_2', certificate: ours.certificate },
  ]
  const generation = '12-5d1f0c9be244'
  const timeline = signGeneration(generation, ours.key)
  expect(timeline.length).toBeLessThanOrEqual(limits.branchLength)
  expect(provenGeneration(timeline, () => nodes)).toEqual({ generation, nodeId: 'n_2' })
  expect(provenGeneration(timeline, () => nodes.slice(0, 1))).toBeNull()
  expect(provenGeneration(timeline.replace('12-', '13-'), () => nodes)).toBeNull()
  for (const other of ['0', generation, 'r4.e.Zc81nPq_.Jd4x.tY0w.9Fbc', `${generation}.${'A'.repeat(86)}`])
    expect(provenGeneration(other, () => nodes)).toBeNull()
})
