import type { NetworkInterfaceInfo } from 'node:os'
import { expect, test } from 'vitest'
import { ownNames, ownUrls, withRelays } from './own-names.ts'

const at = (address: string) => ({ address, internal: false }) as NetworkInterfaceInfo

test('a host with hundreds of containers has a certificate, which no new container changes', () => {
  const interfaces: { [name: string]: NetworkInterfaceInfo[] } = {
    eth0: [at('10.0.0.5'), at('fe80::1%eth0')],
    docker0: [at('172.17.0.1')],
  }
  const names = () => ownNames([], { interfaces, isHardware: (name) => name === 'eth0' })
  const before = names()
  for (let i = 0; i < 300; i++) interfaces[`veth${i}`] = [at(`fe80::${i + 2}%veth${i}`)]
  expect(names()).toEqual(before)
  expect(before.ipAddresses).toEqual(['127.0.0.1', '::1', '10.0.0.5', 'fe80::1', '172.17.0.1'])
})

test('when not all addresses fit, those that the settings name come first', () => {
  const interfaces = { eth0: Array.from({ length: 300 }, (_, i) => at(`fd00::${i}`)) }
  const { hostnames, ipAddresses } = ownNames(['10.0.0.9'], { interfaces })
  expect(hostnames.length + ipAddresses.length).toBe(128)
  expect(ipAddresses).toContain('10.0.0.9')
})

test('regression: a relay with a name that no certificate can have takes nobody else their certificate', () => {
  const names = [
    'gate.pier.internal',
    '-.pier.internal',
    '.pier.internal',
    `${'a'.repeat(70)}.pier.internal`,
    '10.2.0.5',
  ]
  expect(withRelays({ hostnames: ['one'], ipAddresses: [] }, [{ names }])).toEqual({
    hostnames: ['one', 'gate.pier.internal'],
    ipAddresses: ['10.2.0.5'],
  })
})

test('the listed addresses are those on which the node listens, and those of a proxy', () => {
  const interfaces = { eth0: [at('192.0.2.5'), at('fd00::5')], eth1: [at('198.51.100.5')] }
  const urls = (host: string, more: object = {}) =>
    ownUrls({ host, publicNames: [], publicPort: 0, ...more }, 7443, interfaces)
  expect(urls('::')).toEqual([
    'https://192.0.2.5:7443',
    'https://[fd00::5]:7443',
    'https://198.51.100.5:7443',
  ])
  expect(urls('0.0.0.0')).toEqual(['https://192.0.2.5:7443', 'https://198.51.100.5:7443'])
  expect(urls('198.51.100.5')).toEqual(['https://198.51.100.5:7443'])
  expect(urls('127.0.0.1')).toEqual(['https://127.0.0.1:7443'])
  expect(urls('127.0.0.1', { publicNames: ['192.0.2.9'], publicPort: 8443 })).toEqual([
    'https://192.0.2.9:8443',
    'https://127.0.0.1:7443',
  ])
})
