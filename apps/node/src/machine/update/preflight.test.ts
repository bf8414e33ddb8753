import { expect, test } from 'vitest'
import { health } from './preflight.ts'

test.each(['a table is missing', 'This node is copying its state from another node.'])(
  'regression: a sentence ends once, whether its reason is one or not: %s',
  (reason) => {
    const readiness = { ready: false, reason, onTrial: false } as Parameters<typeof health>[0]['readiness']
    expect(health({ readiness }).found).toMatch(/^The node is not serving: .*[^.]\.$/)
  },
)
