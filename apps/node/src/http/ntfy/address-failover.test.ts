import { expect, test } from 'vitest'
import { AddressFailover, triesNextAddress } from './address-failover.ts'

const app = 'ntfy/1.25.0 (fdroid; Android 14; SDK 34)'

test.each([
  ['plant.internal:7443', app, true],
  ['10.0.0.5:7443', app, false],
  ['[fd00::5]', app, false],
  ['', app, false],
  ['plant.internal', 'Go-http-client/1.1', false],
])('only the app at a DNS name has a next address: %s, %s', (host, agent, expected) => {
  expect(triesNextAddress({ headers: { host, 'user-agent': agent } })).toBe(expected)
})

test('the app is accepted only when it retries without having reached another node', () => {
  let now = 0
  const failover = new AddressFailover({ monotonic: () => now })
  const accepts = (after: string, isPoll = false) =>
    failover.hasTriedOthers('d', { since: { after }, isPoll })
  // The node has an IPv4 and an IPv6 address, and the phone has 2 subscriptions.
  expect([accepts('a'), accepts('a'), accepts('b'), accepts('c', true)]).toEqual([false, false, false, false])
  now += 5000
  expect([accepts('a'), accepts('b'), accepts('c')]).toEqual([true, true, false])
})
