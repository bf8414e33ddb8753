import { expect, test } from 'vitest'
import { defaultDiscoverySettings, discoverySettingsSchema, parseHostPort } from './discovery.ts'

test.each([
  [{ interfaces: ['far too long a name'] }, 'interfaces'],
  [{ interfaces: Array(33).fill('eth0') }, 'interfaces'],
  [{ staticPeers: ['10.0.0.300:7443'] }, 'staticPeers.0: must be host:port'],
  [{ staticPeers: ['node-2'] }, 'staticPeers.0: must be host:port'],
  [{ enabled: 'yes' }, 'enabled'],
])('%j is refused by name', (wrong, message) => {
  const { error } = discoverySettingsSchema.safeParse({ ...defaultDiscoverySettings, ...wrong })
  const [issue] = error?.issues ?? []
  expect(`${issue?.path.join('.')}: ${issue?.message}`).toContain(message)
})

test.each([
  ['10.1.2.3:7443', { host: '10.1.2.3', port: 7443 }],
  ['Node-2.Example:443', { host: 'node-2.example', port: 443 }],
  ['[fd00::3]:7443', { host: 'fd00::3', port: 7443 }],
  ['fd00::3:7443', undefined],
  ['[fd00::3::1]:7443', undefined],
  ['[10.0.0.1]:7443', undefined],
  ['host:0', undefined],
  ['host:65536', undefined],
  ['-a:1', undefined],
])('%s is %j', (text, expected) => expect(parseHostPort(text)).toEqual(expected))
