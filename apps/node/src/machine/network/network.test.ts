import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CardSettings } from '@holdfast/api/contract/machine'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { networkCards } from './cards.ts'
import { dhcpSettings, lockOutFault, settingsFault } from './check.ts'
import { networkDialogue } from './network-dialogue.ts'
import { macs, NetworkMachine, staticCard } from './network-fixture.ts'
import {
  hasSharedAddress,
  savedCards,
  savedSettings,
  savedTimeServers,
  setCards,
  setTimeServers,
} from './saved-network.ts'
import { setUpNetwork } from './setup-network.ts'

let machine: NetworkMachine
beforeEach(() => {
  machine = new NetworkMachine()
})
afterEach(() => machine[Symbol.dispose]())

const cards = () => networkCards(machine.paths, { interfaces: {} })
const off = (name: keyof typeof macs): CardSettings => ({ ...dhcpSettings(macs[name]), mode: 'off' })
const route = (destination: string, gateway: string) => ({ routes: [{ destination, gateway }] })

test.each<[CardSettings[], RegExp]>([
  [[staticCard('eno1', '10.0.0.255/24')], /eno1: 10.0.0.255 is not a valid host address/],
  [[staticCard('eno1', '10.0.0.5/99', { gateway: '10.0.0.1' })], /prefix length must be 1 to 32/],
  [[staticCard('eno1', '10.0.0.5/24', { gateway: '10.0.1.1' })], /not in the network/],
  [[staticCard('eno1', '10.0.0.5/24', { dns: ['10.0.0'] })], /DNS server 10.0.0 is not/],
  [[staticCard('eno1', '10.0.0.5/24', route('10.8.0.0/40', '10.0.0.9'))], /not a network/],
  [[staticCard('eno1', '10.0.0.5/24', route('fd00::/64', '10.0.0.9'))], /needs an IPv6 gateway/],
  [
    [staticCard('eno1', '10.0.0.5/24'), staticCard('eno2', '10.0.1.5/16')],
    /eno1 and eno2 cannot be in the same/,
  ],
  [[dhcpSettings('52:54:00:00:00:99')], /no card with the MAC address/],
])('invalid settings are refused: %#', (settings, fault) => {
  expect(settingsFault(settings, cards())).toMatch(fault)
})

test('settings that would lock the operator out are refused', () => {
  const faultOf = (card: CardSettings) => lockOutFault([card, off('eno2')], cards(), '10.0.0.77')
  expect(faultOf(off('eno1'))).toMatch(/No enabled card would have a link/)
  expect(faultOf(staticCard('eno1', '10.0.0.5/32'))).toMatch(/only this machine/)
  expect(faultOf(staticCard('eno1', '10.0.0.77/24'))).toMatch(/address of your computer/)
  expect(faultOf(staticCard('eno1', '10.9.0.5/24'))).toMatch(/no route to your computer/)
  expect(faultOf(staticCard('eno1', '10.9.0.5/24', { gateway: '10.9.0.1' }))).toBeNull()
  expect(faultOf(staticCard('eno1', '10.9.0.5/24', route('10.0.0.0/16', '10.9.0.1')))).toBeNull()
  expect(faultOf(staticCard('eno1', '10.0.0.5/24'))).toBeNull()
})

test('a VLAN interface is deleted when its card no longer uses it', async () => {
  await setCards(machine.paths, [staticCard('eno1', '10.0.0.5/24', { vlan: 20 })], machine.run)
  await setCards(machine.paths, [staticCard('eno1', '10.0.0.5/24')], machine.run)
  expect(machine.ran).toEqual(['networkctl reload', 'ip link delete vlan20', 'networkctl reload'])
  expect(machine.applied).not.toContain('vlan')
})

function writeSharedAddress(): void {
  const text =
    '[Match]\nType=ether\n\n[Network]\nAddress=10.0.0.5/24\nLinkLocalAddressing=yes\nGateway=10.0.0.1\nNTP=10.0.0.2\n'
  writeFileSync(join(machine.paths.network, '10-fixed.network'), text)
}

test('the address of 0.2.0 moves to one card, and its time servers are kept', async () => {
  const { paths, run } = machine
  writeSharedAddress()
  const settings = savedSettings(paths, cards())
  expect(settings).toEqual([
    staticCard('eno1', '10.0.0.5/24', { gateway: '10.0.0.1' }),
    dhcpSettings(macs.eno2),
    dhcpSettings(macs.eno3),
  ])
  await setCards(paths, settings, run)
  expect(existsSync(join(paths.network, '10-fixed.network'))).toBe(false)
  expect(savedTimeServers(paths)).toEqual(['10.0.0.2'])
})

test('new time servers replace those of 0.2.0 and leave its address', async () => {
  writeSharedAddress()
  await setTimeServers(machine.paths, ['ntp.example.lan'], machine.run)
  expect(savedTimeServers(machine.paths)).toEqual(['ntp.example.lan'])
  expect(savedSettings(machine.paths, cards())[0]?.addresses).toEqual(['10.0.0.5/24'])
})

test('a set-up file names a card, or gives its address to all', async () => {
  const { paths, run } = machine
  const network = { address: '10.0.0.5/24', ntp: [] }
  await expect(setUpNetwork(paths, { ...network, card: 'eth9' }, run)).rejects.toThrow(/Its cards: eno1/)
  await setUpNetwork(paths, { ...network, card: 'eno2', vlan: 7 }, run)
  expect(savedCards(paths)).toEqual([staticCard('eno2', '10.0.0.5/24', { vlan: 7 })])
  await setUpNetwork(paths, network, run)
  expect([hasSharedAddress(paths), machine.applied]).toEqual([true, ''])
})

/** @returns the console's output */
async function typing(...answers: string[]): Promise<string> {
  const shown: string[] = []
  const write = (line: string) => void shown.push(line)
  const ask = async (question: string) => {
    write(question)
    return answers.shift() ?? Promise.reject(new Error(`Unexpected question: ${shown.join('\n')}`))
  }
  await networkDialogue({
    ...machine,
    timeServer: 'not-reached',
    dialogue: { write, ask, tell: async (text) => write(text) },
  })
  expect(answers).toEqual([])
  return shown.join('\n')
}

test('the console sets one card without a slash, and repeats a question after a typing error', async () => {
  const shown = await typing(
    '2',
    '2',
    '10.0.2.70&24',
    '10.0.2.70',
    '255.255.254.0',
    '10.9.9.9',
    '10.0.2.1',
    '',
    '',
    '',
    '',
  )
  expect(shown).toContain(`[3] eno3  ${macs.eno3}  no link`)
  expect(shown).toContain('The gateway 10.9.9.9 is not in the network')
  const saved = staticCard('eno2', '10.0.2.70/23', { gateway: '10.0.2.1' })
  expect(savedCards(machine.paths)).toEqual([dhcpSettings(macs.eno1), saved, dhcpSettings(macs.eno3)])

  expect(await typing('2', '', '', '', '', '', '', '20', '')).toContain('IP address [10.0.2.70]')
  await typing('2', '1', 'q')
  expect(savedCards(machine.paths)?.[1]).toEqual({ ...saved, vlan: 20 })
})

test('the console creates and removes a bond, and sets the DHCP options', async () => {
  const shown = await typing('1', '', '1', '', 'a..b', 'plant.example', '', '1', '2')
  expect(shown).toContain('Bond with backup cards: 2 eno2, 3 eno3 [none]')
  const card = { ...dhcpSettings(macs.eno1), clientId: 'mac', searchDomains: ['plant.example'] }
  const others = [off('eno2'), dhcpSettings(macs.eno3)]
  expect(savedCards(machine.paths)).toEqual([{ ...card, backups: [macs.eno2] }, ...others])

  machine.joinBond(['eno1', 'eno2'], 'eno1')
  expect(await typing('2')).toMatch(/link up, standby in bond0\n +backup for eno1.*Choose eno1/s)
  await typing('1', '', '', '', '', '', '-')
  expect(savedCards(machine.paths)).toEqual([card, ...others])
})
