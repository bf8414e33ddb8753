import type { NetworkInterfaceInfo } from 'node:os'
import { expect, test } from 'vitest'
import { lanAddresses, ownAddress } from './addresses.ts'

const at = (address: string, internal = false) =>
  ({ address, internal, family: address.includes(':') ? 'IPv6' : 'IPv4' }) as NetworkInterfaceInfo

test('others are told an address that lasts, before one that the machine gave to itself', () => {
  const interfaces = {
    lo: [at('127.0.0.1', true), at('::1', true)],
    ens2: [at('169.254.244.81'), at('fe80::1'), at('fec0::15'), at('10.0.2.15')],
  }
  expect(lanAddresses(interfaces)).toEqual(['10.0.2.15', 'fec0::15', '169.254.244.81'])
})

test('a given address comes before a configured one', () => {
  const config = { clusterAddress: '10.0.0.6', host: '::' }
  expect(ownAddress('10.0.0.5', config)).toBe('10.0.0.5')
  expect(ownAddress(undefined, config)).toBe('10.0.0.6')
})

test('a node that listens on one address uses another local one only if it is configured', () => {
  const config = { clusterAddress: null, host: '192.0.2.7' }
  expect(ownAddress(undefined, config)).toBe('192.0.2.7')
  expect(() => ownAddress('127.0.0.1', config)).toThrow('listens only on 192.0.2.7')
  expect(ownAddress('127.0.0.1', { ...config, clusterAddress: '127.0.0.1' })).toBe('127.0.0.1')
  // The public address of a NAT router.
  expect(ownAddress('198.51.100.1', config)).toBe('198.51.100.1')
})
