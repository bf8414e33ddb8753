import { expect, test } from 'vitest'
import type { Part } from '../../../data/part.ts'
import { addressRepair } from './address-repair.ts'

test.each([
  { writable: true, lost: 'gone', noTraffic: 'the node is about to restart with a new address' },
  { writable: true, lost: null, noTraffic: null },
  // Without a quorum the node cannot move, and must spool alarms.
  { writable: false, lost: 'gone', noTraffic: null },
])('traffic to a member with writable $writable and address $lost', ({ writable, lost, noTraffic }) => {
  const cluster = { address: '10.244.0.35', log: { writable }, ownAddress: { lost } }
  const part = addressRepair({ clusterAddress: 'holdfast-0.example.lan' }, cluster as never, {} as never)
  expect((part as Part).status?.()).toEqual({ noTraffic })
})
