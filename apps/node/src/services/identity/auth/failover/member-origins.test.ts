import { expect, test } from 'vitest'
import type { Directory } from '../../../../state/directory.ts'
import { Settings } from '../../../../state/settings/settings.ts'
import { MemberOrigins } from './member-origins.ts'

function originsOf(nodes: [address: string, version: string][], settings: Record<string, unknown> = {}) {
  const rows = nodes.map(([address, version], i) => ({
    id: `n_${i}`,
    name: `node${i}`,
    address,
    version,
    httpsPort: 7443,
    addedAt: 0,
  }))
  const directory = {
    nodes: new Map(rows.map((row) => [row.id, row])),
    settings: new Settings(),
  } as unknown as Directory
  for (const [key, value] of Object.entries(settings))
    directory.settings.load(key, { value: JSON.stringify(value), version: 1 })
  return new MemberOrigins({ directory, certificateOf: () => '' })
}

test('the addresses, the domain and the shared address are origins of the cluster', () => {
  const origins = originsOf(
    [
      ['10.0.0.1', '0.4.0'],
      ['fd00::2', '0.4.0'],
    ],
    {
      domain: 'kaldvik.internal',
      'cluster.shared-address': { address: '10.0.0.50', prefix: 24 },
    },
  )
  const own = [
    '10.0.0.1:7443',
    '[fd00::2]:7443',
    '10.0.0.50:7443',
    'kaldvik.internal',
    'node1.kaldvik.internal:7443',
  ]
  const foreign = [
    '10.0.0.3:7443',
    '10.0.0.50:8080',
    'wall.kaldvik.internal:7443',
    'kaldvik.internal.example.com',
  ]
  expect([...own, ...foreign].filter((host) => origins.has(`https://${host}`))).toEqual(own)
})

test('a page reaches an IPv6 member without DNS', () => {
  const nodes: [string, string][] = [
    ['10.0.0.1', '0.4.0'],
    ['fd00::3', '0.4.0'],
    ['10.0.0.4', '0.4.0'],
  ]
  const urls = (settings = {}) =>
    originsOf(nodes, settings)
      .targets('n_0')
      .map(({ url }) => url)
  expect(urls()).toEqual(['https://[fd00::3]:7443', 'https://10.0.0.4:7443'])
  expect(urls({ domain: 'kaldvik.internal' })).toEqual(['https://[fd00::3]:7443', 'https://10.0.0.4:7443'])
})

test('a page at a site name fails over to site names, except one that is a cluster address', () => {
  const names = ['chat.example.org', 'node0.example.org', 'node1.example.org', 'node1.chat.example.org']
  const origins = originsOf(
    [
      ['10.0.0.1', '0.4.0'],
      ['node1.example.org', '0.4.0'],
    ],
    { 'certificate:core': { installed: { view: { names } } } },
  )
  const hosts = (isSiteName: boolean) =>
    origins.targets(undefined, isSiteName).map(({ url }) => new URL(url).hostname)
  expect(origins.has('https://chat.example.org')).toBe(true)
  expect(hosts(true)).toEqual(['node0.example.org', 'node1.chat.example.org'])
  expect(hosts(false)).toEqual(['10.0.0.1', 'node1.example.org'])
})
