/** The shared address on 2 appliances: systemd's units, the firewall, networkd and a power cut. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { testFolder } from './built.ts'
import { ownerApi } from './node-over-https.ts'
import { run } from './programs.ts'
import type { Vm } from './vm.ts'
import { VmCluster } from './vm-cluster.ts'

const bootSeconds = 1200
const guard = { timeout: bootSeconds * 1000, interval: 3000 }
const address = '10.0.4.50'

/** Adds a DNS server, which makes networkd reconfigure the card and remove the addresses that it did not set. */
async function changeNetwork(vm: Vm): Promise<void> {
  const { api, login } = ownerApi(vm)
  await login()
  const { version, cards } = await api('machine.network')
  const settings = { ...cards[0].settings, dns: ['10.0.4.1'] }
  expect(settings.addresses).toEqual([vm.plug?.network])
  await api('machine.changeNetwork', { version, cards: [settings] })
  const change = async () => (await api('machine.network')).change
  await expect.poll(change, guard).toMatchObject({ state: 'pending', isApplied: true })
  await api('machine.confirmNetwork', { id: (await change()).id })
  await expect.poll(change, guard).toMatchObject({ state: 'confirmed' })
}

test('the shared address survives a handover, a network change and a power cut', async () => {
  const folder = testFolder('shared-address')
  {
    await using cluster = await VmCluster.start({ folder, nodes: 2, bootSeconds })
    const { client, machines, lan } = cluster
    const command = async (...args: string[]) =>
      JSON.parse(await client.run('cluster', 'shared-address', ...args, '--json'))
    const states = async () => (await command('show')).nodes.map(({ state }) => state).sort()
    const answeringNode = async () => {
      const curl = ['curl', '--silent', '--max-time', '20', '--cacert', join(folder, 'client/ca.pem')]
      const { stdout } = await run([
        ...lan.plugs[0]!.within,
        ...curl,
        `https://${address}/.well-known/holdfast`,
      ])
      return stdout === '' ? null : JSON.parse(stdout).node.name
    }
    const holder = async () => {
      await expect.poll(states, guard).toEqual(['holder', 'standby'])
      const [name] = (await command('show')).holders
      await expect.poll(answeringNode, guard).toBe(name)
      return machines.find((vm) => vm.name === name)!
    }

    await expect(command('set', '10.0.4.1/24')).rejects.toThrow('Another device uses 10.0.4.1')
    // Under emulation, keepalived can start later than the command waits for it.
    await command('set', `${address}/24`).catch(({ message }) => expect(message).toContain('not working yet'))
    const first = await holder()
    expect(await command('test')).toMatchObject({ from: first.name })
    const second = await holder()
    expect(second).not.toBe(first)

    await changeNetwork(second)
    const failing = await holder()
    const survivor = machines.find((vm) => vm !== failing)!
    await failing.powerCut()
    await expect.poll(answeringNode, guard).toBe(survivor.name)
    await failing.powerOn({ smbios: [] })
    await failing.untilHealthy(bootSeconds)
    await holder()
  }
  rmSync(folder, { recursive: true, force: true })
})
