import { expect, test } from 'vitest'
import { commandTypes, encodeBatch } from '../state/commands.ts'
import { TestMachine } from '../state/machine-fixture.ts'
import { salted } from './salted.ts'

test('the state chain of a salted batch cannot be reproduced from its commands', () => {
  const batch = encodeBatch('n1', 99, 5000, [
    JSON.stringify([commandTypes.message, 1, 1, 'pin', '4711', 0, null]),
  ])
  const chains = [1, 2].map(() => {
    using machine = new TestMachine().setUp().populate()
    const { chain, outcomes } = machine.machine.apply(salted(batch))
    expect(outcomes).toEqual([expect.any(Number)])
    return chain
  })
  expect(chains[0]).not.toEqual(chains[1])
})
