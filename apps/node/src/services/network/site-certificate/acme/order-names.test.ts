import { expect, test } from 'vitest'
import { renewNames, restoreNames } from './order-names.ts'

// Each letter is a name: `s` is shared, and `a` and `b` belong to nodes.
test.each([
  { run: renewNames, omitted: '', down: 'b', invalid: '', orders: ['sab'] },
  { run: renewNames, omitted: '', down: 'b', invalid: 'b', orders: ['sab', 'sa'] },
  { run: renewNames, omitted: '', down: '', invalid: 'b', orders: ['sab', 'failed'] },
  { run: renewNames, omitted: 'b', down: '', invalid: 'b', orders: ['sab', 'sa'] },
  { run: restoreNames, omitted: 'b', down: 'b', invalid: 'b', orders: [] },
  { run: restoreNames, omitted: 'ab', down: 'b', invalid: 'b', orders: ['sa'] },
  { run: restoreNames, omitted: 'b', down: '', invalid: '', orders: ['sab'] },
  { run: restoreNames, omitted: 'b', down: 'a', invalid: 'a', orders: ['sab', 'failed'] },
])('$run.name with $omitted omitted, $down down and $invalid invalid', async (row) => {
  const orders: string[] = []
  await row
    .run({
      names: [...'sab'],
      omittedNames: [...row.omitted],
      probe: async (name) => (name === 's' ? null : name === row.down ? 'unreachable' : 'reachable'),
      order: async (names) => {
        orders.push(names.join(''))
        if (names.includes(row.invalid)) throw new Error('not validated')
      },
    })
    .catch(() => orders.push('failed'))
  expect(orders).toEqual(row.orders)
})
