/** The package's units for the shared address, with the keepalived versions of Debian 13 and 12 in 1 cluster. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Lan } from '../test/lan.ts'
import { buildPackage } from '../test/package-builds.ts'
import { PackagedNode } from '../test/packaged-node.ts'
import { cacheFolder, must } from '../test/programs.ts'

const address = '10.99.0.50'
const guard = { timeout: 120_000, interval: 500 }

test('the shared address survives a handover, a restart, a killed keepalived and a removed package', async () => {
  mkdirSync(cacheFolder, { recursive: true })
  await using cleanup = new AsyncDisposableStack()
  const folder = mkdtempSync(join(cacheFolder, 'deb-shared-address-'))
  cleanup.defer(() => rmSync(folder, { recursive: true, force: true }))
  const deb = await buildPackage(folder)
  const lan = cleanup.use(await Lan.make(['trixie', 'bookworm']))
  const nodes = {}
  for (const host of lan.hosts) {
    const node = await PackagedNode.boot(host.name, deb, {
      network: host.network.slice('ns:'.length),
      settings: `HOLDFAST_CLUSTER_ADDRESS=${host.address}\n`,
      extraPackages: ['iputils-arping', 'keepalived'],
    })
    nodes[host.name] = cleanup.use(node)
    await node.install()
  }
  const { trixie, bookworm } = nodes
  await trixie.setUp('trixie')
  await trixie.machine.must(['systemctl', 'start', 'holdfast'])
  await trixie.login(`https://${lan.hosts[0].address}:7443`)
  await trixie.holdfast('cluster', 'create')
  const input = await bookworm.journalLine(/Set-up code\s+(\S+)/)
  const add = `holdfast cluster add ${lan.hosts[1].address}:7443 --node bookworm --setup-code-file -`
  await expect.poll(() => trixie.machine.run(add.split(' '), { input }), guard).toMatchObject({ code: 0 })

  const command = async (...args) =>
    JSON.parse(await trixie.holdfast('cluster', 'shared-address', ...args, '--json'))
  const owners = async () => {
    const found = await Promise.all(
      lan.hosts.map(({ within }) => must([...within, 'ip', '-brief', 'address', 'show', 'to', address])),
    )
    return lan.hosts.filter((_, index) => found[index].trim() !== '').map(({ name }) => name)
  }
  const holder = async () => {
    const states = async () => (await command('show')).nodes.map(({ state }) => state).sort()
    await expect.poll(states, guard).toEqual(['holder', 'standby'])
    const { holders } = await command('show')
    expect(await owners()).toEqual(holders)
    return holders[0]
  }
  const other = (name) => (name === 'trixie' ? 'bookworm' : 'trixie')

  const members = async () => JSON.parse(await trixie.holdfast('cluster', 'status', '--json')).members
  await expect.poll(members, guard).toMatchObject([{ state: 'online' }, { state: 'online' }])
  await command('set', `${address}/24`)
  const first = await holder()
  // The ARP probe of an isolated node works in the unit's sandbox: only the standby gets a reply.
  for (const [name, { machine }] of Object.entries(nodes)) {
    await machine.must(['sh', '-c', 'echo 1 > /run/holdfast-address/probing'])
    const read = 'runuser -u holdfast cat /run/holdfast-keepalived/probed'.split(' ')
    await expect.poll(() => machine.must(read), guard).toMatch(name === first ? / 124\n/ : / 1\n/)
  }
  expect(await command('test')).toMatchObject({ from: first })
  expect(await holder()).toBe(other(first))

  await nodes[other(first)].machine.must(['systemctl', 'restart', 'holdfast'])
  expect(await holder()).toBe(first)

  const keepalived = (...args) => nodes[first].machine.must(['systemctl', ...args, 'holdfast-keepalived'])
  await keepalived('kill', '--signal=KILL', '--kill-whom=main')
  await expect.poll(() => keepalived('show', '-P', 'NRestarts'), guard).toBe('1\n')

  if ((await holder()) === 'trixie') await command('test')
  expect(await holder()).toBe('bookworm')
  await bookworm.machine.must(['dpkg', '--remove', 'holdfast'])
  await expect.poll(owners, guard).toEqual(['trixie'])
})
