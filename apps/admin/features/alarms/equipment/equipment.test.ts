import type { ChannelDelivery } from '@holdfast/api/contract/alarm-health'
import { overlaps } from '@holdfast/api/contract/networks'
import type { InputsView } from '@holdfast/api/contract/node-config'
import { expect, test } from 'vitest'
import { addressError } from './addresses.ts'
import { arrivalOf, reachOf } from './connect/arrival.ts'
import { slugOf } from './connect/details-form.ts'
import { destinationsOf, suggestedPort } from './connect/route.ts'
import { refusalsOf } from './senders/refusals.ts'

const key = 'syslogPort'
const node = (no: number, port: number): InputsView => ({
  node: `n${no}`,
  platform: 'appliance',
  addresses: ['10.0.0.9', `10.0.0.${no}`],
  sharedAddress: '10.0.0.9',
  inputs: [
    {
      key,
      port,
      configuredPort: port,
      state: port === 0 ? 'off' : 'listening',
      error: null,
      lockReason: null,
      lastReceived: null,
      refused: [{ address: '10.0.1.7', reason: 'unknown-sender', count: 2, lastAt: no }],
    },
  ],
})
const channel = (change: Partial<ChannelDelivery> = {}): ChannelDelivery => ({
  id: 'c',
  name: 'ups',
  head: 5,
  messageSeq: 5,
  alarmSeq: 5,
  recipients: 3,
  reachable: 1,
  ringsCaller: false,
  sites: [],
  ...change,
})

test.each([
  ['10.0.1.7', '10.0.1.0/24', true],
  ['10.0.1.7', '10.0.1.70', false],
  ['10.0.0.0/23', '10.0.2.1', false],
  ['fd00::/64', 'FD00:0:0:0::7', true],
  ['fd00::1', 'fd00::1:0', false],
  ['0.0.0.0/0', '::1', false],
])('%s overlaps %s: %s', (left, right, expected) => {
  expect(overlaps(left, right)).toBe(expected)
})

test('an address of other equipment is refused until that equipment is revoked', () => {
  const ups = { displayName: 'UPS', status: 'active', can: ['device'], networks: ['10.0.1.0/24'] } as const
  const tokens = [{ id: 't', createdAt: 0, expiresAt: null, usedAt: null }]
  expect(addressError('10.0.2.1, 10.0.1.7', [{ ...ups, tokens }])).toContain('UPS already uses 10.0.1.7')
  expect(addressError('10.0.1.7', [{ ...ups, tokens: [] }])).toBeNull()
  expect(addressError('ups.internal', [])).toContain('Enter an IP address')
})

test('a login name is derived from the display name', () => {
  expect(slugOf(' Kühlraum #3 (Süd)')).toBe('kühlraum-3-süd')
})

test('the shared address is offered only when every node listens on the same port', () => {
  const addresses = (views: InputsView[], site = '') =>
    destinationsOf(views, key, site).flatMap((each) => each.addresses)
  expect(addresses([node(1, 514), node(2, 514)])).toEqual(['10.0.0.9'])
  expect(addresses([node(1, 514), node(2, 0)])).toEqual(['10.0.0.1'])
  expect(addresses([node(1, 514), node(2, 5514)])).toEqual(['10.0.0.1', '10.0.0.2'])
  expect(addresses([node(3, 514)], 'n3')).toEqual(['10.0.0.3'])
  expect(suggestedPort([node(1, 0)], key)).toBe(514)
  expect(suggestedPort([node(1, 0), node(2, 6000)], key)).toBe(6000)
})

test('a sender that 2 nodes refused is listed once', () => {
  expect(refusalsOf([node(2, 514), node(1, 514)])).toMatchObject([
    { count: 4, lastAt: 2, nodes: ['n2', 'n1'] },
  ])
})

test('a test ignores earlier alarms, and tells a message from an alarm', () => {
  expect(arrivalOf([channel()], [channel()])).toBe('none')
  expect(arrivalOf([channel({ messageSeq: 6 })], [channel()])).toBe('message')
  expect(arrivalOf([channel({ alarmSeq: 6, messageSeq: 7 })], [channel()])).toBe('alarm')
})

test('a channel that rings only the tester is a warning', () => {
  const cases = [{}, { ringsCaller: true }, { reachable: 0 }]
  expect(cases.map((each) => reachOf(channel(each)).isWarning)).toEqual([false, true, true])
})
