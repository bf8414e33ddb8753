import { expect, test } from 'vitest'
import { Activity, maxRefusedSenders } from './activity.ts'

test('refused senders are counted, and only the most recent ones are kept', () => {
  const activity = new Activity({ now: () => 1 })
  const refuse = (address: string) => activity.refused({ protocol: 'syslog', address }, 'unknown-sender')
  for (let no = 0; no < 100; no++) {
    refuse(`10.0.0.${no}`)
    refuse('10.0.1.7')
  }
  const { refused } = activity.of('syslog')
  expect(refused).toHaveLength(maxRefusedSenders)
  expect(refused.slice(0, 2)).toMatchObject([{ address: '10.0.1.7', count: 100 }, { address: '10.0.0.99' }])
  expect(activity.of('snmp').refused).toEqual([])
})
