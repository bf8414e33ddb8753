import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { SharedAddressView } from '@holdfast/api/contract/shared-address'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { appliancePaths } from '../../src/machine/paths.ts'
import { addressFiles } from '../../src/machine/shared-address/files.ts'
import { pauseProcesses } from './fault.ts'
import { hub, Lab } from './lab.ts'
import { LabCluster } from './lab-cluster.ts'
import type { LabNode } from './lab-node.ts'
import { LabSharedAddress } from './shared-address.ts'

const guard = { timeout: 90_000, interval: 300 }
let lab: Lab
let cluster: LabCluster
let shared: LabSharedAddress

// Slow Raft timing also lengthens the heartbeat, so a busy test machine does not move the address by itself.
const timing = ['--raft-election-ms', '3000', '--raft-heartbeat-ms', '300']
const flags = [...timing, '--snmp-port', '1162', '--smtp-port', '2525', '--mqtt-port', '1883']

beforeAll(async () => {
  lab = await Lab.create({ nodes: 3 })
  cluster = await LabCluster.create(lab, { flags })
}, 300_000)

afterAll(async () => {
  await shared?.[Symbol.asyncDispose]()
  await lab?.[Symbol.asyncDispose]()
})

beforeEach(({ onTestFailed }) => onTestFailed(() => console.error(cluster.logs, shared?.logs)))

const json = async (...args: string[]) => JSON.parse(await cluster.command(...args, '--json'))
const show = (): Promise<SharedAddressView> => json('cluster', 'shared-address', 'show')
const set = (address: string) => cluster.command('cluster', 'shared-address', 'set', address)
const curl = ['curl', '--silent', '--show-error', '--no-buffer', '--cacert']
const get = (path: string) =>
  lab.run(hub, [...curl, join(lab.folder, 'ca.pem'), '--max-time', '3', `${shared.url}${path}`])
const answeringNode = () =>
  get('/.well-known/holdfast').then(
    (text) => JSON.parse(text).node.name,
    () => null,
  )
const alertCodes = async () => (await cluster.command('alerts', '--json')).match(/shared-address[\w-]*/g)

async function healthy(): Promise<LabNode> {
  await cluster.agreed()
  await expect
    .poll(async () => (await show()).nodes.map(({ state }) => state).sort(), guard)
    .toEqual(['holder', 'standby', 'standby'])
  return await shared.holder()
}

/** A client that only reads. @returns its exit, once its connection has ended */
async function subscribePager(name: string) {
  const pager = await json('pager', 'add', name)
  expect(pager.server).toBe(shared.url)
  await cluster.command('device', 'approve', pager.id)
  const child = lab.spawn(hub, [...curl, join(lab.folder, 'ca.pem'), '--config', '-', `${pager.url}/json`], {
    stdio: ['pipe', 'pipe', 'ignore'],
  })
  child.stdin?.end(`user = "${pager.user}:${pager.password}"\n`)
  const ended = once(child, 'exit')
  expect(String(await once(child.stdout!, 'data'))).toContain('"open"')
  const events = text(child.stdout!)
  return { ended, events }
}

test('refuses an address that the nodes cannot hold', async () => {
  const inSubnet = (last: number) => lab.address(hub).replace(/\d+$/, String(last))
  await expect(set(`${inSubnet(50)}/24`)).rejects.toThrow('keepalived or arping is not installed')
  shared = new LabSharedAddress(cluster)
  await expect(set('192.168.77.5/24')).rejects.toThrow("outside the nodes' subnet")
  await expect(set(`${inSubnet(255)}/24`)).rejects.toThrow('broadcast address')
  await expect(set(`${inSubnet(2)}/24`)).rejects.toThrow('is the address of hf2')
  await expect(set(`${inSubnet(50)}/16`)).rejects.toThrow('the same prefix length')
  await expect(set(`${lab.address(hub)}/24`)).rejects.toThrow('Another device uses')
  const dropProbe =
    'table inet quiet { chain in { type filter hook input priority 0; tcp dport 443 drop; }; }'
  await lab.run(hub, ['nft', '-f', '-'], dropProbe)
  await expect(set(`${lab.address(hub)}/24`)).rejects.toThrow('Another device uses')
  expect((await show()).address).toBeNull()
})

test('1 node holds the address with a valid certificate, and DNS names it', async () => {
  expect(await shared.set()).toContain(`Shared address ${shared.address}/24 (${shared.url}), held by hf`)
  const holder = await healthy()
  await expect.poll(answeringNode, guard).toBe(holder.host)
  const records = (await cluster.command('discovery', 'dns', '--format', 'dnsmasq')).split('\n')
  expect(records.filter((line) => /=testbed\.internal,/.test(line))).toEqual([
    `host-record=testbed.internal,${shared.address}`,
  ])
  expect(
    JSON.parse(await lab.run(hub, [...curl, join(lab.folder, 'ca.pem'), `${holder.url}/trpc/setup.state`]))
      .result.data.sharedAddress,
  ).toBe(shared.address)
  await expect(cluster.command('cluster', 'address', shared.address, '--url', holder.url)).rejects.toThrow(
    'is the shared address',
  )
})

test('every input works on the address, and different ports raise an alert', async () => {
  const enable = ({ host }: LabNode) => cluster.command('node', 'set', 'syslogPort', '5514', '--node', host)
  const [first, ...others] = cluster.nodes
  await enable(first!)
  await expect.poll(alertCodes, guard).toEqual(['shared-address-inputs'])
  expect((await show()).problems).toEqual([expect.stringContaining('Syslog: hf1 5514, hf2 off, hf3 off.')])
  for (const node of others) await enable(node)
  await expect.poll(alertCodes, guard).toBeNull()

  await cluster.command('channel', 'create', 'alarms', '--kind', 'group')
  await cluster.command(
    ...['token', 'create', 'ups', '--channels', 'alarms', '--can', 'post,device'],
    ...['--from', lab.address(hub), '--password-file', join(lab.folder, 'password')],
  )
  const hook = await json('webhook', 'create', 'alarms', '--password-file', join(lab.folder, 'password'))
  expect(new URL(hook.url).origin).toBe(shared.url)
  await json('cluster', 'shared-address', 'test')
  const at = shared.address
  // Like a stateful firewall, this drops a reply from any other address.
  const rule = `udp sport 1162 ip saddr != ${at} drop`
  await lab.run(
    hub,
    ['nft', '-f', '-'],
    `table ip strict { chain in { type filter hook input priority 0; ${rule}; }; }`,
  )
  const run = (line: string, last: string) => lab.run(hub, [...line.split(' '), last])
  await run(`logger -n ${at} -P 5514 -d -p user.crit`, 'by-udp')
  await run(`logger -n ${at} -P 5514 -T -p user.crit`, 'by-tcp')
  await run(
    `snmptrap -Ci -v 2c -c x -t 5 ${at}:1162 0 1.3.6.1.4.1.8072.2.3.0.1 1.3.6.1.2.1.1.5.0 s`,
    'by-inform',
  )
  await run(`swaks --server ${at}:2525 --from ups@x --to alarms@x --body`, 'by-mail')
  await run(`mosquitto_pub -h ${at} -q 1 -t alarms -m`, 'by-mqtt')
  await expect
    .poll(
      async () =>
        [
          ...new Set(
            (await cluster.command('tail', 'alarms', '--since', '0', '--no-follow')).match(/by-\w+/g),
          ),
        ].sort(),
      guard,
    )
    .toEqual(['by-inform', 'by-mail', 'by-mqtt', 'by-tcp', 'by-udp'])
})

test('a handover test and a planned restart move the address and close its connections', async () => {
  const first = await healthy()
  const pager = await subscribePager('test')
  const result = await json('cluster', 'shared-address', 'test')
  const second = await shared.holder()
  expect(second).not.toBe(first)
  expect(result).toEqual({ from: first.host, to: second.host, pauseMs: expect.any(Number) })
  // curl reports an orderly end.
  expect(await pager.ended).toEqual([0, null])

  const next = await subscribePager('restart')
  await second.stop()
  // The process has waited for the takeover before it ended.
  const [third, ...others] = await shared.holders()
  expect([third === second, others]).toEqual([false, []])
  expect(await answeringNode()).toBe(third?.host)
  expect(await next.ended).toEqual([0, null])
  await second.start()
  expect(await healthy()).toBe(third)
})

test.for(['killed', 'frozen', 'unplugged', 'cut off from the other nodes', 'cut off from Raft'])(
  'the address leaves a holder that is %s',
  async (fault) => {
    const holder = await healthy()
    const others = lab.nodes.filter((host) => host !== holder.host)
    const nft = (text: string) => lab.run(holder.host, ['nft', '-f', '-'], text)
    await using repair = new AsyncDisposableStack()
    if (fault === 'killed') {
      await holder.kill()
      repair.defer(() => holder.start())
    } else if (fault === 'frozen') repair.use(pauseProcesses([holder.pid]))
    else if (fault === 'unplugged') repair.use(await shared.unplug(holder))
    else if (fault === 'cut off from the other nodes') repair.use(await lab.cut(holder.host, others))
    else {
      const rules = 'tcp dport 7446 drop; tcp sport 7446 drop;'
      await nft(`table inet raft { chain in { type filter hook input priority 0; ${rules} }; }`)
      repair.defer(async () => void (await nft('delete table inet raft')))
    }
    await expect.poll(answeringNode, guard).toBeOneOf(others)
    if (fault !== 'unplugged') await expect.poll(() => shared.holders(), guard).not.toContain(holder)
    await repair.disposeAsync()
    await healthy()
  },
)

test('a holder that loses the quorum rings its pagers for its spooled alarms before it releases them', async () => {
  const holder = await healthy()
  const pager = await subscribePager('stranded')
  const nft = (rules: string) => lab.run(holder.host, ['nft', '-f', '-'], rules)
  await nft(
    'table inet raft { chain in { type filter hook input priority 0; tcp dport 7446 drop; tcp sport 7446 drop; }; }',
  )
  await lab.run(hub, [
    'logger',
    '-n',
    lab.address(holder.host),
    '-P',
    '5514',
    '-T',
    '-p',
    'user.emerg',
    'Chlorine leak',
  ])
  const events = await pager.events
  await nft('delete table inet raft')
  expect(events).toMatch(/Not yet stored.*Chlorine leak/)
})

test('an isolated standby leaves the address to the holder', async () => {
  const holder = await healthy()
  const standby = cluster.nodes.find((node) => node !== holder)!
  await using _ = await lab.cut(
    standby.host,
    lab.nodes.filter((host) => host !== standby.host),
  )
  const readiness = () => lab.run(hub, [...curl, join(lab.folder, 'ca.pem'), `${standby.url}/readyz`])
  await expect.poll(readiness, guard).toContain('readOnly')
  await expect.poll(() => shared.holders(), guard).toEqual([holder])
  await expect.poll(answeringNode, guard).toBe(holder.host)
})

test('the address returns after a network manager has removed it', async () => {
  const holder = await healthy()
  await lab.run(holder.host, ['ip', 'address', 'del', `${shared.address}/32`, 'dev', 'eth0'])
  const next = await shared.holder()
  await expect.poll(answeringNode, guard).toBe(next.host)
})

test('2 holders raise an alert', async () => {
  const holder = await healthy()
  const nft = (text: string) => lab.run(holder.host, ['nft', '-f', '-'], text)
  await nft(
    'table inet vrrp { chain out { type filter hook postrouting priority 0; meta l4proto 112 drop; }; chain in { type filter hook input priority 0; meta l4proto 112 drop; }; }',
  )
  await expect.poll(alertCodes, guard).toEqual(['shared-address'])
  expect((await show()).problems).toEqual([expect.stringContaining('at the same time. Allow VRRP')])
  await nft('delete table inet vrrp')
  await expect.poll(alertCodes, guard).toBeNull()
})

test('without a quorum the last node holds the address', async () => {
  const holder = await healthy()
  const [last, other] = cluster.nodes.filter((node) => node !== holder)
  await other!.kill()
  await holder.kill()
  await expect.poll(() => get('/readyz').catch(() => ''), guard).toContain('readOnly')
  expect(await shared.holder()).toBe(last)
  await Promise.all([holder.start(), other!.start()])
  await healthy()
})

test('a holder that outlives the other nodes never gives up the address', async () => {
  const holder = await healthy()
  const others = cluster.nodes.filter((node) => node !== holder)
  const pager = await subscribePager('survivor')
  const logged = holder.log.length
  await Promise.all(others.map((node) => node.kill()))
  // The holder closes its connections when it lowers its priority.
  await pager.ended
  const { probed } = addressFiles(appliancePaths(holder.machineRoot))
  const probes = new Set<string>()
  await expect.poll(() => probes.add(readFileSync(probed, 'utf8')).size, guard).toBeGreaterThan(3)
  expect(await shared.holders()).toEqual([holder])
  expect(holder.log.slice(logged)).not.toContain('no longer holds')
  await Promise.all(others.map((node) => node.start()))
  await healthy()
})

test('clearing removes the address', async () => {
  await cluster.command('cluster', 'shared-address', 'clear')
  await expect.poll(() => shared.holders(), guard).toEqual([])
  expect(await cluster.command('discovery', 'dns')).not.toContain(shared.address)
})
