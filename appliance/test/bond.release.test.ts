/** An active-backup bond with the real kernel driver and networkd. QEMU forwards the API only to the first card's DHCP address. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { CardSettings, NetworkView } from '@holdfast/api/contract/machine'
import { expect, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { owner, ownerApi, untilReady } from './node-over-https.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 1200
const guard = { timeout: bootSeconds * 1000, interval: 1000 }
/** A call that a network change interrupts can hang for longer than the confirmation may take. */
const viewTimeoutMs = 8000
const [primary, backup] = ['52:54:00:12:34:56', '52:54:00:12:34:57']
const leased = expect.arrayContaining(['10.0.2.15/24'])
const dhcp: CardSettings = {
  mac: primary,
  mode: 'dhcp',
  addresses: [],
  gateway: null,
  vlan: null,
  dns: [],
  routes: [],
}

async function signIn(vm: Vm) {
  const { api, login } = ownerApi(vm)
  await expect.poll(login, guard).toBeTruthy()
  const view = (): Promise<NetworkView | null> =>
    Promise.race([api('machine.network'), sleep(viewTimeoutMs, null)])
  const cards = async () =>
    (await view())?.cards
      .toSorted((a, b) => a.mac.localeCompare(b.mac))
      .map((card) => ({ bond: null, ...card }))
  const expectCards = (expected: object[]) => expect.poll(cards, guard).toMatchObject(expected)

  /** Decides only when the cards are as expected, so that the decision does not race networkd. */
  async function change(backups: string[], expected: object[], state: 'confirmed' | 'reverted') {
    const { version } = await api('machine.network')
    const settings = [
      { ...dhcp, backups },
      { ...dhcp, mac: backup, mode: 'off' },
    ]
    const { id } = await api('machine.changeNetwork', { version, cards: settings })
    await expect.poll(view, guard).toMatchObject({ change: { id, isApplied: true } })
    await expectCards(expected)
    // A revert can interrupt its own response.
    if (state === 'reverted') void api('machine.revertNetwork', { id }).catch(() => {})
    else await api('machine.confirmNetwork', { id })
    await expect.poll(view, guard).toMatchObject({ change: { id, state } })
  }
  return { expectCards, change }
}

const separate = [
  { mac: primary, bond: null, addresses: leased },
  { mac: backup, bond: null, addresses: [] },
]
const bonded = [
  { mac: primary, hasLink: true, bond: { name: 'bond0' }, addresses: leased },
  { mac: backup, hasLink: true, bond: { name: 'bond0' }, addresses: [] },
]
const failed = { hasLink: false, bond: { isActive: false } }
const active = { hasLink: true, bond: { isActive: true } }

test('a bond keeps the DHCP address through a lost link and a power cut, and can be reverted and removed', async () => {
  const folder = testFolder('bond')
  {
    const disk = overlayOf(built('.raw'), join(folder, 'disk.qcow2'))
    const setup = {
      facility: 'Port of Kaldvik',
      nodeName: 'kaldvik-1',
      owner: owner.name,
      password: owner.password,
    }
    const smbios = [`io.systemd.credential:holdfast.setup=${JSON.stringify(setup)}`]
    await using vm = await Vm.start({ name: 'bond', folder, disk, smbios, secondCard: true })
    // Otherwise either card could get the forwarded address. The monitor's socket appears shortly after the start.
    await expect.poll(() => vm.setLink('card1', false).then(() => true), guard).toBe(true)
    await vm.untilHealthy(bootSeconds)
    await untilReady(vm, bootSeconds)
    const { expectCards, change } = await signIn(vm)
    await change([], separate, 'confirmed')
    await vm.setLink('card1', true)

    await change([backup], bonded, 'reverted')
    await expectCards(separate)

    await change([backup], bonded, 'confirmed')
    await expectCards([active, { bond: { isActive: false } }])
    await vm.setLink('card0', false)
    await expectCards([failed, active])
    await vm.setLink('card0', true)
    await expectCards([{ hasLink: true }, active])
    await vm.setLink('card1', false)
    await expectCards([active, failed])

    await vm.powerCut()
    await vm.powerOn({ smbios: [] })
    await vm.untilHealthy(bootSeconds)
    await expectCards(bonded)

    await change([], separate, 'confirmed')
    await expectCards(separate)
  }
  rmSync(folder, { recursive: true, force: true })
})
