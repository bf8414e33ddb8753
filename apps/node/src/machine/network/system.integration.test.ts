/** The appliance's firewall, units and network files against the real programs, in namespaces of the test's own. */
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { openInputPorts } from '../input-ports.ts'
import { runTool } from '../tools.ts'
import { openPort } from '../update/health.ts'
import { namespace } from './namespace-fixture.ts'
import { macs, NetworkMachine, staticCard } from './network-fixture.ts'
import { writeNetworkd } from './networkd.ts'

const overlay = join(import.meta.dirname, '../../../../../appliance/image/overlay')
const hangGuard = { timeout: 60_000 }

let machine: NetworkMachine
beforeEach(() => {
  machine = new NetworkMachine()
})
afterEach(() => machine[Symbol.dispose]())

test('the firewall opens exactly the enabled inputs, and none during an update trial', async () => {
  await using space = await namespace(`nft -f ${overlay}/etc/nftables.conf`)
  const file = join(machine.paths.node, 'holdfast.json')
  const opened = async () => {
    await openInputPorts(machine.paths, space.run)
    const text = await space.run('nft', ['--numeric', 'list', 'set', 'inet', 'filter', 'input_ports'])
    const elements = [...text.matchAll(/(6|17) \. (\d+)/g)]
    return elements.map(([, protocol, port]) => `${port}/${protocol === '6' ? 'tcp' : 'udp'}`).sort()
  }
  writeFileSync(
    file,
    JSON.stringify({ syslogPort: 514, snmpPort: 162, smtpPort: 25, mqttPort: 1883, port: 22 }),
  )
  expect(await opened()).toEqual([])
  await openPort(space.run, 443)
  expect(await opened()).toEqual(['162/udp', '1883/tcp', '25/tcp', '514/tcp', '514/udp'])
  writeFileSync(file, JSON.stringify({ syslogPort: 0, snmpPort: 'all', smtpPort: 2525 }))
  expect(await opened()).toEqual(['2525/tcp'])

  rmSync(file)
  writeFileSync(join(machine.root, 'elsewhere.json'), JSON.stringify({ smtpPort: 25 }))
  symlinkSync(join(machine.root, 'elsewhere.json'), file)
  expect(await opened()).toEqual([])
})

test('regression: on a LAN with public addresses, the node reaches every port, and other programs reach DNS', async () => {
  const script = [
    'ip link add lan type veth peer name switch',
    'ip link set switch up',
    'ip link set lan up',
    'ip address add 198.51.100.5/24 dev lan',
    'ip address add 2001:db8::5/64 dev lan nodad',
    `nft -f ${overlay}/etc/nftables.conf`,
    // A later chain sees only the packets that the appliance's rules accept.
    'nft add table inet test',
    'nft add set inet test sent "{ type inet_proto . inet_service; flags dynamic; }"',
    'nft add chain inet test output "{ type filter hook output priority 100; }"',
    'nft add rule inet test output meta l4proto "{ 6, 17 }" add @sent "{ meta l4proto . th dport }" reject',
  ]
  await using space = await namespace(script.join('; '))
  const ports = ['tcp/22', 'tcp/25', 'tcp/445', 'tcp/53', 'tcp/636', 'tcp/8200', 'udp/123', 'udp/53']
  const allowed = async (user: string, server: string) => {
    await space.run('nft', ['flush set inet test sent'])
    // TCP retries a dropped packet, so the attempts are ended once each has sent its first one.
    const send = `
import socket, sys
for protocol, port in (each.split('/') for each in sys.argv[2:]):
    kind = socket.SOCK_STREAM if protocol == 'tcp' else socket.SOCK_DGRAM
    with socket.socket(socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET, kind) as client:
        client.setblocking(False)
        client.connect_ex((sys.argv[1], int(port)))
        try: client.send(b'x')
        except OSError: pass`
    await space.run('setpriv', [`--reuid=${user}`, '/usr/bin/python3', '-c', send, server, ...ports])
    const text = await space.run('nft', ['--numeric', 'list', 'set', 'inet', 'test', 'sent'])
    const elements = [...text.matchAll(/(6|17) \. (\d+)/g)]
    return elements.map(([, protocol, port]) => `${protocol === '6' ? 'tcp' : 'udp'}/${port}`).sort()
  }
  const users = readFileSync(join(overlay, 'usr/lib/sysusers.d/00-holdfast-appliance.conf'), 'utf8')
  const nodeUser = /^u holdfast (\d+)/m.exec(users)![1]!
  for (const server of ['198.51.100.9', '2001:db8::9']) {
    expect(await allowed(nodeUser, server)).toEqual(ports)
    expect(await allowed('0', server)).toEqual(['tcp/53', 'udp/123', 'udp/53'])
  }
})

test('systemd-networkd gives each card its own address, gateway and routes', async () => {
  const routes = [{ destination: '10.8.0.0/16', gateway: '10.0.1.254' }]
  await writeNetworkd(machine.paths, [
    staticCard('eno1', '10.0.0.5/24', { gateway: '10.0.0.1', dns: ['10.0.0.53'] }),
    staticCard('eno2', '10.0.1.5/24', { routes }),
    staticCard('eno3', '10.0.2.5/24', { vlan: 20 }),
  ])
  const script = [
    // With a read-only /sys, networkd does not wait for udev.
    'mount -t sysfs -o ro sysfs /sys',
    'mount -t tmpfs tmpfs /run',
    'mkdir -p /run/systemd',
    `cp -r ${machine.paths.networkd} /run/systemd/network`,
    ...Object.entries(macs).map(
      ([name, mac]) =>
        `ip link add ${name} address ${mac} type veth peer name peer-${name}; ip link set peer-${name} up`,
    ),
  ]
  await using space = await namespace(
    script.join('; '),
    'env SYSTEMD_LOG_TARGET=console /lib/systemd/systemd-networkd',
  )
  const table = () => space.run('ip', ['-4', 'route'])
  await expect.poll(table, hangGuard).toMatch(/default via 10.0.0.1 dev eno1 .*metric 100/)
  await expect.poll(table, hangGuard).toContain('10.8.0.0/16 via 10.0.1.254 dev eno2')
  expect(await space.run('ip', ['-4', '-brief', 'address', 'show', 'eno1'])).toMatch(/UP\s+10.0.0.5\/24\s*$/)
  expect(await space.run('ip', ['-4', '-brief', 'address', 'show', 'eno3'])).toBe('')
  // networkd reports a line that it rejects by file and number.
  expect(space.log()).not.toMatch(/05-holdfast-\S+:\d+:/)
})

test('systemd accepts the units', async () => {
  const source = join(overlay, 'usr/lib/systemd/system')
  const folder = join(machine.root, 'units')
  mkdirSync(folder)
  const names = readdirSync(source).filter((name) => /^holdfast-(network|request|inputs)\./.test(name))
  for (const name of names)
    writeFileSync(
      join(folder, name),
      readFileSync(join(source, name), 'utf8').replaceAll('/usr/bin/holdfast', '/bin/true'),
    )
  const verify = 'systemd-analyze verify --recursive-errors=no "$@" 2>&1'
  expect(names).toHaveLength(5)
  expect(await runTool('sh', ['-c', verify, 'sh', ...names.map((name) => join(folder, name))])).toBe('')
})
