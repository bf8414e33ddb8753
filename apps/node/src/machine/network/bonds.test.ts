import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { type CardSettings, disabledCard, searchDomainsSchema } from '@holdfast/api/contract/machine'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { requestMachine } from '../machine-request.ts'
import { serveMachineRequest } from '../serve-machine-request.ts'
import { parseSetupFile } from '../setup/setup-file.ts'
import { networkCards } from './cards.ts'
import { dhcpSettings, lockOutFault, settingsFault } from './check.ts'
import { completeSettings } from './complete-settings.ts'
import { macs, NetworkMachine, staticCard } from './network-fixture.ts'
import { networkVersion, savedCards, savedSettings, setCards } from './saved-network.ts'
import { setUpNetwork } from './setup-network.ts'

let machine: NetworkMachine
beforeEach(() => {
  machine = new NetworkMachine()
})
afterEach(() => machine[Symbol.dispose]())

const { eno1, eno2, eno3 } = macs
const plain = staticCard('eno1', '10.0.0.5/24')
const bond = { ...plain, backups: [eno2] }
const cards = () =>
  networkCards(machine.paths, { interfaces: { vlan20: [{ cidr: '10.0.0.5/24' } as never] } })

/** @returns the deleted interfaces */
async function save(...settings: CardSettings[]): Promise<string[]> {
  await setCards(machine.paths, completeSettings(machine.paths, settings), machine.run)
  return machine.ran
    .splice(0)
    .flatMap((line) => /^ip link delete (.+)/.exec(line)?.[1] ?? [])
    .sort()
}

test.each<[CardSettings[], RegExp]>([
  [[{ ...plain, backups: [eno1] }], /its own backup/],
  [[{ ...plain, backups: ['52:54:00:00:00:99'] }], /no card with the MAC address/],
  [[bond, { ...dhcpSettings(eno3), backups: [eno2] }], /eno2 is listed as a backup card twice/],
  [[bond, dhcpSettings(eno2)], /eno2 cannot have its own settings/],
  [[bond, { ...disabledCard(eno2), backups: [eno3] }], /disabled card cannot have backup cards/],
])('an invalid bond is refused: %#', (settings, fault) => {
  expect(settingsFault(settings, cards())).toMatch(fault)
})

test.each(['a\nDNS=10.0.0.9', '~.', 'a b', 'a..b', 'a'.repeat(64)])(
  'the search domain %j is refused',
  (domain) => {
    expect(searchDomainsSchema.safeParse([domain]).success).toBe(false)
  },
)

test('a bond is reachable if any member has a link', () => {
  const faultWith = (backups: string[]) =>
    lockOutFault(
      [staticCard('eno3', '10.0.0.5/24', { backups }), disabledCard(eno1), disabledCard(eno2)],
      cards(),
      '10.0.0.77',
    )
  expect(faultWith([eno2])).toBeNull()
  expect(faultWith([])).toMatch(/No enabled card would have a link/)
})

test('a bond and its VLAN are deleted only when the members change', async () => {
  const tagged = { ...bond, vlan: 20 }
  await save({ ...plain, vlan: 20 })
  expect(await save(tagged)).toEqual(['vlan20'])
  expect(machine.applied).toContain(`Name=bond0\nKind=bond\nMACAddress=${eno1}`)
  expect(machine.applied).toMatch(/Name=bond0\n\n\[Network][^[]*VLAN=vlan20/)
  expect(machine.applied).toContain(`PermanentMACAddress=${eno2}\nType=ether\n\n[Network]\nBond=bond0\n\n`)
  expect(await save({ ...tagged, gateway: '10.0.0.1' })).toEqual([])
  expect(await save({ ...tagged, backups: [eno3] })).toEqual(['bond0', 'vlan20'])
  expect(await save({ ...tagged, backups: [] })).toEqual(['bond0', 'vlan20'])
  expect(machine.applied).not.toContain('bond')
})

test('an unconfirmed bond is deleted', async () => {
  const { paths } = machine
  await requestMachine(paths, { do: 'network', id: 'a', version: networkVersion(paths), cards: [bond] })
  await serveMachineRequest({ ...machine, graceMs: 0, confirmMs: 0 })
  expect(machine.ran).toEqual(['networkctl reload', 'ip link delete bond0', 'networkctl reload'])
  expect([machine.applied, savedCards(paths)]).toEqual(['', null])
})

test('a change with only the fields of 0.3.0 keeps the others, and defaults are not saved', async () => {
  const options = { searchDomains: ['plant.example'], clientId: 'mac' as const }
  await save({ ...bond, ...options })
  await save(plain, disabledCard(eno2))
  expect(savedCards(machine.paths)).toEqual([{ ...bond, ...options }, disabledCard(eno2)])
  await save(plain, dhcpSettings(eno2))
  expect(savedCards(machine.paths)).toEqual([{ ...plain, ...options }, dhcpSettings(eno2)])
  await save({ ...plain, backups: [], searchDomains: [], clientId: 'duid' })
  expect(savedCards(machine.paths)).toEqual([plain])
})

test('members report their own MAC address and state, and a missing primary card keeps the settings', async () => {
  await save(bond)
  machine.joinBond(['eno1', 'eno2'], 'eno2')
  machine.setAttributes('bond0', { upper_vlan20: '' })
  machine.setAttributes('vlan20', { type: 1 })
  expect(cards()).toMatchObject([
    { mac: eno1, addresses: ['10.0.0.5/24'], bond: { name: 'bond0', isActive: false } },
    { mac: eno2, addresses: [], bond: { name: 'bond0', isActive: true } },
    { mac: eno3 },
  ])

  rmSync(join(machine.paths.cards, 'eno1'), { recursive: true })
  expect(cards().at(-1)).toMatchObject({ mac: eno1, isMissing: true, addresses: ['10.0.0.5/24'] })
  const settings = savedSettings(machine.paths, cards())
  expect(settings).toContainEqual(bond)
  expect(settingsFault(settings, cards())).toBeNull()
})

test('a set-up file creates a bond with DHCP', async () => {
  const parse = (network: object) => {
    const file = {
      facility: 'Kaldvik',
      nodeName: 'node1',
      owner: 'ingrid',
      password: 'a storm over the skerries 7',
      network,
    }
    return parseSetupFile(Buffer.from(JSON.stringify(file)), 'the file').network!
  }
  expect(() => parse({ address: '10.0.0.5/24', backups: ['eno2'] })).toThrow(/need a card/)
  expect(() => parse({ card: 'eno1', gateway: '10.0.0.1' })).toThrow(/network.address/)
  expect(() => parse({})).toThrow(/network.address/)
  const searchDomains = ['plant.example']
  await setUpNetwork(machine.paths, parse({ card: 'eno1', backups: ['eno2'], searchDomains }), machine.run)
  expect(savedCards(machine.paths)).toEqual([
    { ...dhcpSettings(eno1), backups: [eno2], searchDomains },
    disabledCard(eno2),
  ])
})
