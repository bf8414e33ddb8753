import { expect, test } from 'vitest'
import { priorityOf, type Situation, withdrawn } from './priority.ts'

const ranks = [0, 1, 2, 3, 4, 9]
const standby = { isHolder: false, isWritable: true, isLastingReadOnly: false, isOtherWritable: true }
const readOnly = { isWritable: false, isLastingReadOnly: true }
const priorities = (situation: Partial<Situation>) =>
  ranks.map((rank) => priorityOf({ ...standby, isWithdrawn: false, rank, ...situation }))

test('at any rank, the order is holder, writable standby, read-only holder, read-only standby', () => {
  const order = [
    priorities({ isHolder: true }),
    priorities({}),
    priorities({ ...readOnly, isHolder: true }),
    priorities(readOnly),
  ]
  const all = order.flatMap((each) => each.toReversed())
  expect(all).toEqual([...new Set(all)].sort((a, b) => b - a))
  // keepalived adds 1, and VRRP reserves 255.
  expect([Math.min(...all) > withdrawn, Math.max(...all) < 254]).toEqual([true, true])
})

test('a holder keeps its priority during an election, but not when it is isolated', () => {
  const holder = priorities({ isHolder: true })
  expect(priorities({ isHolder: true, isWritable: false })).toEqual(holder)
  expect(priorities({ ...readOnly, isHolder: true, isOtherWritable: false })).toEqual(holder)
  expect(priorities({ ...readOnly, isHolder: true, isOtherWritable: null })).toEqual(
    priorities({ ...readOnly, isHolder: true }),
  )
})
