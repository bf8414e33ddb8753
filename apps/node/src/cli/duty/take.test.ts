import { expect, test } from 'vitest'
import { alarmsToTakeOver } from './take.ts'

test('the next holder takes over the alarms for anyone and for each duty role', async () => {
  const acks = [
    { from: 'any' },
    { from: 'all', eachRole: true },
    { from: 'all' },
    { from: 'all', rollCall: true },
  ]
  const alarms = acks.map((ack) => ({ ack }))
  const api = { alarms: { list: { query: async () => ({ alarms }) } } }
  expect(await alarmsToTakeOver(api, ['ward'], 'open')).toEqual(alarms.slice(0, 2))
})
