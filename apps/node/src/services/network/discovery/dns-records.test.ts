import { expect, test } from 'vitest'
import { TestLog } from '../../../log/log-fixture.ts'
import type { NodeRecord } from '../../../state/directory.ts'
import { dnsRecords } from './dns-records.ts'

type Place = Pick<NodeRecord, 'name' | 'address'>

async function recordsOf(domain: string | null, nodes: Place[]): Promise<string[]> {
  await using test = await TestLog.start({ isSetUp: true })
  const { directory } = test
  const [known] = directory.nodes.values()
  if (known === undefined) throw new Error('The state has no node.')
  directory.nodes.clear()
  for (const node of nodes) directory.nodes.set(node.name, { ...known, ...node, id: node.name })
  if (domain !== null) directory.settings.load('domain', { value: JSON.stringify(domain), version: 1 })
  const view = dnsRecords(directory, ['192.168.7.7', 'fd00::7'])
  expect(view.domain).toBe(domain)
  return view.records.map(({ name, type, value }) => `${name} ${type} ${value}`)
}

test('every node has its name, and the domain leads to all', async () => {
  const nodes = [
    { name: 'tower-1', address: '10.0.0.1' },
    { name: 'tower-2', address: 'fd00::2' },
  ]
  expect(await recordsOf('kaldvik.internal', nodes)).toEqual([
    'tower-1.kaldvik.internal A 10.0.0.1',
    'tower-2.kaldvik.internal AAAA fd00::2',
    'kaldvik.internal A 10.0.0.1',
    'kaldvik.internal AAAA fd00::2',
    'trust.kaldvik.internal A 10.0.0.1',
    'trust.kaldvik.internal AAAA fd00::2',
  ])
})

test('a single node is at the first address of its machine', async () => {
  expect(await recordsOf('kaldvik.internal', [{ name: 'tower-1', address: null }])).toEqual([
    'tower-1.kaldvik.internal A 192.168.7.7',
    'kaldvik.internal A 192.168.7.7',
    'trust.kaldvik.internal A 192.168.7.7',
  ])
})

test('a node that others reach by a name follows it, unless that is in the domain itself', async () => {
  const nodes = [
    { name: 'tower-1', address: 'rack-1.site.example' },
    { name: 'tower-2', address: 'tower-2.kaldvik.internal' },
  ]
  expect(await recordsOf('kaldvik.internal', nodes)).toEqual([
    'tower-1.kaldvik.internal CNAME rack-1.site.example',
  ])
})

test('a facility without a domain has no lines', async () => {
  expect(await recordsOf(null, [{ name: 'tower-1', address: '10.0.0.1' }])).toEqual([])
})
