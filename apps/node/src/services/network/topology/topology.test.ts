import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ports } from '@holdfast/api/contract/topology'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { networkOf } from './networks.ts'
import { nftablesOf, passagesOf, type Reached } from './passages.ts'
import { portsDocPath, renderPortsDoc } from './ports-doc.ts'

const repo = join(import.meta.dirname, '../../../../../..')
const usual = { https: 7443, peer: 7444, raft: 7446 }
const node = (kind: Reached['kind'], name: string, [address = '', ...others]: string[]): Reached => ({
  ...{ id: name, name, kind, address, ports: usual },
  ...{ addresses: others, hosts: new Map() },
})
const member = (name: string, ...addresses: string[]) => node('member', name, addresses)
const edge = (name: string, ...addresses: string[]) => node('edge', name, addresses)

test('the reference of the ports is current', () => {
  expect(readFileSync(portsDocPath, 'utf8')).toBe(renderPortsDoc())
})

test.each(['appliance/image/overlay/etc/nftables.conf', 'appliance/compose/member.yaml'])(
  '%s opens the ports of the list',
  (file) => {
    const text = readFileSync(join(repo, file), 'utf8')
    for (const { number } of Object.values(ports)) expect(text).toContain(String(number))
  },
)

test('a single node needs no rule, and an edge node one', () => {
  const core = member('home', '10.0.0.1')
  expect(nftablesOf(passagesOf([core]))).toEqual([])
  expect(nftablesOf(passagesOf([core, edge('pier', '10.2.0.5')]))).toEqual([
    'ct state established,related accept',
    'ip saddr 10.2.0.5 ip daddr 10.0.0.1 tcp dport 7443 accept comment "pier to home"',
  ])
})

test('nodes with other ports or addresses of IPv6 have rules of their own, and who has no address yet has none', () => {
  const all = passagesOf([
    member('n1', '10.0.0.1'),
    member('n2', 'n2.kaldvik.internal'),
    { ...member('n3', 'fd00::3'), ports: { ...usual, https: 443 } },
    edge('pier', '10.2.0.5'),
    edge('ship', 'fd00::9'),
    edge('new', ''),
  ])
  expect(nftablesOf(all)).toEqual([
    'ct state established,related accept',
    'ip saddr { 10.0.0.1, "n2.kaldvik.internal" } ip daddr { 10.0.0.1, "n2.kaldvik.internal" } tcp dport { 7443, 7444, 7446 } accept comment "n1, n2 to n1, n2"',
    'ip saddr 10.2.0.5 ip daddr { 10.0.0.1, "n2.kaldvik.internal" } tcp dport 7443 accept comment "pier to n1, n2"',
    'ip6 saddr fd00::9 ip6 daddr fd00::3 tcp dport 443 accept comment "ship to n3"',
  ])
})

test('each way has a rule of the family by which it is taken, also where nodes are known by addresses of different ones', () => {
  const rules = (...nodes: Reached[]) => nftablesOf(passagesOf(nodes)).slice(1)
  const core = member('home', '10.0.0.1', '10.0.0.1', 'fd00::1')
  const [four, six] = ['10.2.0.5', 'fd00:2::5']
  // It was seen by IPv6, and has told where it found home.
  const pier = { ...edge('pier', six, four, six), hosts: new Map([['home', 'fd00::1']]) }
  const bySix = 'ip6 saddr fd00:2::5 ip6 daddr fd00::1 tcp dport 7443 accept comment "pier to home"'
  expect(rules(core, pier)).toEqual([bySix])
  // By a name, or by nothing that is known.
  expect(rules(core, { ...pier, hosts: new Map([['home', 'home.internal']]) })).toEqual([bySix])
  expect(rules(core, edge('pier', six))).toEqual([bySix])
  expect(rules(member('n1', '10.0.0.1', 'fd00::1'), member('n2', 'fd00::2', '10.0.0.2'))).toEqual([
    'ip saddr { 10.0.0.1, 10.0.0.2 } ip daddr 10.0.0.1 tcp dport { 7443, 7444, 7446 } accept comment "n1, n2 to n1"',
    'ip6 saddr { fd00::1, fd00::2 } ip6 daddr fd00::2 tcp dport { 7443, 7444, 7446 } accept comment "n1, n2 to n2"',
  ])
})

test('whatever addresses nodes have, each that can reach a member has a rule for it', async () => {
  const one = fc.constantFrom('four', 'six')
  const machine = fc.record({ known: one, others: fc.uniqueArray(one) })
  await fc.assert(
    fc.property(
      fc.array(machine, { minLength: 1, maxLength: 3 }),
      fc.array(machine, { maxLength: 3 }),
      (a, b) => {
        const at = (n: number) => (family: string) => (family === 'six' ? `fd00::${n}` : `10.0.0.${n}`)
        const made = (kind: Reached['kind'], all: typeof a, first: number) =>
          all.map(({ known, others }, i) => node(kind, `${kind}${i}`, [known, ...others].map(at(first + i))))
        const [members, edges] = [made('member', a, 1), made('edge', b, 11)]
        const passages = passagesOf([...members, ...edges])
        for (const { from, to } of passages)
          expect(new Set([...from, ...to].map(({ address }) => address.includes(':'))).size).toBe(1)
        const families = ({ address, addresses }: Reached) =>
          new Set([address, ...addresses].map((each) => each.includes(':')))
        for (const from of [...members, ...edges])
          for (const to of members) {
            const canReach = from !== to && [...families(from)].some((each) => families(to).has(each))
            const has = passages.some(
              (passage) =>
                passage.from.some(({ name }) => name === from.name) &&
                passage.to.some(({ name }) => name === to.name),
            )
            if (canReach) expect(has).toBe(true)
          }
      },
    ),
  )
})

test('regression: a host name is no word of nftables, and what an edge node tells adds none', () => {
  const rules = (host: string, ...addresses: string[]) => {
    const pier = { ...edge('pier', ...addresses), hosts: new Map([['home', host]]) }
    return nftablesOf(passagesOf([member('home', '10.0.0.1'), pier])).join('\n')
  }
  expect(rules('log', '10.2.0.5')).toContain('ip daddr "log" tcp')
  expect(rules('0.0.0.0/0 accept #', '10.2.0.5')).toBe(rules('10.0.0.1', '10.2.0.5'))
  expect(rules('10.0.0.1', 'fd00::5', '0.0.0.0/0 accept #')).toBe('')
})

test('the network of an address', () => {
  expect(networkOf('10.2.3.200/25')).toEqual(['10.2.3.128/25'])
  expect(networkOf('192.168.255.1/16')).toEqual(['192.168.0.0/16'])
  expect(networkOf('fd00::1/64')).toEqual([])
})
