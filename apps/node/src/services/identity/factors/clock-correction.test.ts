import { expect, test } from 'vitest'
import { codePeriodMs } from '../../../trust/one-time-codes.ts'
import { codeOf, FactorNodes, ownerCaller } from './factors-fixture.ts'

/** An app that is enrolled while its clock is so many periods ahead of the facility's. */
async function enrolled(ahead: number): Promise<FactorNodes> {
  const nodes = new FactorNodes(1)
  const { secret, period } = nodes
  await nodes.at(0).addCode({ name: 'phone', secret, code: codeOf(secret, period + ahead) }, ownerCaller)
  return nodes
}

test.each([-12, -3, 8, 20])(
  'regression: an app that was %i periods off works once the clocks agree',
  async (ahead) => {
    using nodes = await enrolled(ahead)
    for (let round = 0; round < 3; round += 1) {
      nodes.clock.advance(codePeriodMs)
      expect(await nodes.show(0, nodes.period)).toBe(true)
      expect(await nodes.show(0, nodes.period)).toBe(false)
    }
  },
)

test('a code from the time before the correction stays used when its period comes', async () => {
  using nodes = await enrolled(8)
  const early = nodes.period + 8
  nodes.clock.advance(codePeriodMs)
  expect(await nodes.show(0, early + 1)).toBe(true)
  expect(await nodes.show(0, nodes.period)).toBe(true)
  nodes.clock.advance(7 * codePeriodMs)
  expect(await nodes.show(0, early)).toBe(false)
  expect(await nodes.show(0, early + 1)).toBe(false)
  expect(await nodes.show(0, early + 2)).toBe(true)
})

test('regression: codes work after both clocks are set back by a day', async () => {
  using nodes = await enrolled(0)
  nodes.clock.advance(-86_400_000)
  expect(await nodes.show(0, nodes.period)).toBe(true)
  expect(await nodes.show(0, nodes.period - 1)).toBe(false)
})

test('an app that is still wrong after the node was corrected needs two codes in a row', async () => {
  using nodes = await enrolled(-4)
  nodes.clock.advance(10 * codePeriodMs)
  expect(await nodes.show(0, nodes.period - 12)).toBe(false)
  expect(await nodes.show(0, nodes.period - 12)).toBe(false)
  nodes.clock.advance(codePeriodMs)
  expect(await nodes.show(0, nodes.period - 12)).toBe(true)
  nodes.clock.advance(codePeriodMs)
  expect(await nodes.show(0, nodes.period - 12)).toBe(true)
})

test('two codes with different offsets, or more than 10 minutes off, are refused', async () => {
  using nodes = await enrolled(0)
  for (const ahead of [5, 15, 30, 31]) expect(await nodes.show(0, nodes.period + ahead)).toBe(false)
})
