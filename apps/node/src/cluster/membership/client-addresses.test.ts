import { expect, test } from 'vitest'
import type { Directory } from '../../state/directory.ts'
import { clientAddresses, loadBalancerOf } from './client-addresses.ts'

test('members with a known address are named, IPv6 in brackets, and oneself where that is wanted', () => {
  const rows = [
    { id: 'n_1', name: 'one', address: '10.0.0.1', httpsPort: 7443 },
    { id: 'n_2', name: 'two', address: 'fd00::2', httpsPort: 8443 },
    { id: 'n_3', name: 'three', address: null, httpsPort: null },
  ]
  const directory = { nodes: new Map(rows.map((row) => [row.id, row])) } as unknown as Directory
  const one = { name: 'one', url: 'https://10.0.0.1:7443', isHeard: true }
  const two = { name: 'two', url: 'https://[fd00::2]:8443', isHeard: true }
  expect(clientAddresses(directory)).toEqual([one, two])
  expect(clientAddresses(directory, 'n_1')).toEqual([two])
  expect(clientAddresses(directory, 'n_1', () => false)).toEqual([{ ...two, isHeard: false }])
})

test('a code names the load balancer only if clients depend on it', () => {
  const names = { publicNames: ['chat.example.lan', 'holdfast.svc'], publicPort: 443 }
  expect(loadBalancerOf({ ...names, failover: 'load-balancer' }, 7443)).toEqual([
    { address: 'chat.example.lan', httpsPort: 443 },
  ])
  expect(loadBalancerOf({ ...names, failover: 'clients' }, 7443)).toEqual([])
})
