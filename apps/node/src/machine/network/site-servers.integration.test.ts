/** networkd and timesyncd with the appliance's files, against DHCP and time servers in the test's own namespaces. */
import { copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { dhcpSettings } from './check.ts'
import { namespace } from './namespace-fixture.ts'
import { macs, NetworkMachine } from './network-fixture.ts'
import { writeNetworkd } from './networkd.ts'

const systemd = join(import.meta.dirname, '../../../../../appliance/image/overlay/etc/systemd')
const hangGuard = { timeout: 60_000 }
const reserved = '10.0.0.7'
const card = dhcpSettings(macs.eno1)

let machine: NetworkMachine
beforeEach(() => {
  machine = new NetworkMachine()
  copyFileSync(join(systemd, 'network/80-dhcp.network'), join(machine.paths.networkd, '80-dhcp.network'))
})
afterEach(() => machine[Symbol.dispose]())

/** Starts networkd with 1 interface that has eno1's MAC address. dnsmasq reserves an address for the MAC client identifier. */
async function obtainLease(name = 'eno1') {
  const dnsmasq = [
    'dnsmasq --conf-file=/dev/null --port=0 --no-ping --leasefile-ro --dhcp-range=10.0.0.100,10.0.0.200',
    `--dhcp-host=id:01:${macs.eno1},${reserved} --dhcp-option=option:domain-search,plant.example`,
  ]
  const script = [
    'mount -t sysfs -o ro sysfs /sys',
    'mount -t tmpfs tmpfs /run',
    'mkdir -p /run/systemd/netif',
    'chown systemd-network: /run/systemd/netif',
    `echo ${'5a'.repeat(16)} >/run/machine-id`,
    'mount --bind /run/machine-id /etc/machine-id',
    `cp -r ${machine.paths.networkd} /run/systemd/network`,
    'ip netns add site',
    `ip link add ${name} index 9 address ${macs.eno1} type veth peer name lan netns site`,
    'ip -n site address add 10.0.0.1/24 dev lan',
    'ip -n site link set lan up',
    `ip netns exec site ${dnsmasq.join(' ')}`,
  ]
  await using space = await namespace(
    script.join('; '),
    'env SYSTEMD_LOG_TARGET=console /lib/systemd/systemd-networkd',
  )
  const read = (folder: string) => space.run('cat', [`/run/systemd/netif/${folder}/9`]).catch(space.log)
  await expect.poll(() => read('leases'), hangGuard).toMatch(/^ADDRESS=/m)
  await expect.poll(() => read('links'), hangGuard).toMatch(/^DOMAINS=./m)
  // networkd reports a line that it rejects by file and number.
  expect(space.log()).not.toMatch(/\/run\/systemd\/network\/\S+:\d+:/)
  const text = await read('leases')
  return {
    text,
    address: /^ADDRESS=(.*)/m.exec(text)?.[1],
    clientId: /^CLIENTID=(.*)/m.exec(text)?.[1],
    domains: /^DOMAINS=(.*)/m.exec(await read('links'))?.[1],
  }
}

test('an updated machine keeps its DUID until it opts in to the MAC identifier', async () => {
  const { address, clientId, domains } = await obtainLease()
  expect([clientId, domains]).toEqual([expect.stringMatching(/^ff/), 'plant.example'])
  expect(address).not.toBe(reserved)
  await writeNetworkd(machine.paths, [card])
  expect(await obtainLease()).toMatchObject({ address, clientId, domains })
  await writeNetworkd(machine.paths, [
    { ...card, clientId: 'mac', searchDomains: ['a.example', 'b.example'] },
  ])
  expect(await obtainLease()).toMatchObject({ address: reserved, domains: 'a.example b.example' })
})

test.each([
  ['listed', [card]],
  ['unlisted', []],
])('a new installation gets its reservation on a card that is %s', async (_name, settings) => {
  writeFileSync(join(machine.paths.network, 'dhcp-by-mac'), '')
  await writeNetworkd(machine.paths, settings)
  expect(await obtainLease()).toMatchObject({ address: reserved, domains: 'plant.example' })
})

test('a bond sends the DUID identifier of its primary card, also after a reboot', async () => {
  const { paths } = machine
  // Stands in for the IAID of a card's slot, which a veth lacks.
  writeFileSync(
    join(paths.networkd, '01-slot.network'),
    '[Match]\nName=eno1\n[Network]\nDHCP=yes\n[DHCPv4]\nUseDomains=yes\nIAID=4000000001\n',
  )
  const { text, address, clientId } = await obtainLease()
  machine.setAttributes('eno1', { ifindex: 9 })
  mkdirSync(paths.leases, { recursive: true })
  writeFileSync(join(paths.leases, '9'), text)
  const bond = [{ ...card, backups: [macs.eno2] }]
  await writeNetworkd(paths, bond)
  // networkd parses every file of the bond, whether or not the kernel can create it.
  await obtainLease()

  for (const folder of [paths.leases, paths.networkd]) rmSync(folder, { recursive: true })
  await writeNetworkd(paths, bond)
  // A veth stands in for the bond, because not every test kernel has the bonding driver.
  for (const name of readdirSync(paths.networkd))
    if (/netdev|member/.test(name)) rmSync(join(paths.networkd, name))
  expect(await obtainLease('bond0')).toMatchObject({ address, clientId })
})

/** An NTP server (RFC 5905, section 7.3) with the root dispersion of an isolated Windows server. */
const windowsTimeServer = `
const socket = require('node:dgram').createSocket('udp4')
socket.on('message', (request, { port, address }) => {
  const reply = Buffer.alloc(48)
  reply.set([0x1c, 1])
  reply.writeUInt16BE(10, 8)
  request.copy(reply, 24, 40, 48)
  for (const offset of [16, 32, 40]) reply.writeUInt32BE((Math.floor(Date.now() / 1000) + 2208988800) % 2 ** 32, offset)
  socket.send(reply, port, address)
})
socket.bind(123, '127.0.0.1', () => console.log('listening'))
`

test.each([
  ['the default limit rejects', '/dev/null', /too large root distance/],
  ['the appliance accepts', join(systemd, 'timesyncd.conf.d/holdfast.conf'), /Contacted time server/],
])('%s an isolated Windows time server', async (_name, config, outcome) => {
  const server = join(machine.root, 'server.cjs')
  writeFileSync(server, windowsTimeServer)
  const script = [
    'ip link set lo up',
    'mount -t tmpfs tmpfs /run',
    'mount -t tmpfs tmpfs /var/lib',
    'mkdir -p /run/systemd/timesyncd.conf.d',
    'cd /run/systemd/timesyncd.conf.d',
    `cat ${config} >holdfast.conf`,
    "printf '[Time]\\nNTP=127.0.0.1\\nFallbackNTP=\\n' >servers.conf",
    `(${process.execPath} ${server} &) | read -r _`,
  ]
  // Without root it cannot adjust the host's clock.
  const user = 'setpriv --reuid=systemd-timesync --regid=systemd-timesync --clear-groups'
  await using space = await namespace(
    script.join('; '),
    `${user} env SYSTEMD_LOG_TARGET=console /lib/systemd/systemd-timesyncd`,
  )
  await expect.poll(space.log, hangGuard).toMatch(outcome)
})
