/**
 * A facility in three networks, with a firewall between them that lets through what the product says, and nothing else:
 *
 *   clients  10.20.0.0/24  client .10, gate .5 (relay)
 *   core     10.10.0.0/24  home .2
 *   site     10.30.0.0/24  pier .2 (edge node), and behind it desk 10.31.0.10
 *
 * The router has .1 in each. Everything runs in network namespaces of its own.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import type { TopologyView } from '@holdfast/api/contract/topology'
import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { requireTools, TestLan } from '../../src/services/network/discovery/lan-fixture.ts'
import { eventually, testPassword } from '../harness.ts'
import { Daemon, holdfast, initialize, keepQuiet } from '../node-process.ts'

/** Notes who opens connections, and every datagram and other packet; answers need no note. */
const capture = (family: 'bridge' | 'inet') => `table ${family} seen {
  set packets { type ipv4_addr . ipv4_addr . inet_proto . inet_service; flags dynamic; size 1000; }
  chain arriving {
    type filter hook prerouting priority -300;
    tcp flags & (syn | ack) == syn add @packets { ip saddr . ip daddr . meta l4proto . tcp dport }
    meta l4proto udp add @packets { ip saddr . ip daddr . meta l4proto . udp dport }
    meta l4proto != { tcp, udp } add @packets { ip saddr . ip daddr . meta l4proto . 0 }
  }
}
`

class Site implements AsyncDisposable {
  readonly lan = new TestLan()
  readonly #daemons = new Map<string, Daemon>()

  folder(host: string): string {
    return join(this.lan.folder, host)
  }

  /** Runs a command of `holdfast` in the host, and gives the JSON that it prints. */
  async run<Value>(host: string, args: readonly string[]): Promise<Value> {
    const done = await holdfast([...args, '--json'], {
      within: this.lan.within(host),
      env: { XDG_CONFIG_HOME: join(this.lan.folder, `${host}.config`) },
    })
    expect(done, args.join(' ')).toMatchObject({ code: 0 })
    return JSON.parse(done.stdout) as Value
  }

  /** In the networks of the router nothing may be broadcast: home is the one other node that is known there. */
  async serve(host: string): Promise<void> {
    const staticPeers = host === 'home' ? [] : ['10.10.0.2:7443']
    const interfaces = host === 'pier' ? ['lan1'] : []
    keepQuiet(this.folder(host), { ...defaultDiscoverySettings, interfaces, staticPeers })
    const daemon = new Daemon(this.folder(host), [], { within: this.lan.within(host) })
    this.#daemons.set(host, daemon)
    await daemon.started()
  }

  async restart(host: string): Promise<void> {
    await this.#daemons.get(host)?.end('SIGTERM')
    await this.serve(host)
  }

  nft(host: string, text: string): Promise<string> {
    const file = join(this.lan.folder, 'rules.nft')
    writeFileSync(file, text)
    return this.lan.run(host, ['nft', '-f', file])
  }

  /** Whom the packets since `capture` were for, without those that the router has for itself. */
  async seen(host: string, family: 'bridge' | 'inet'): Promise<string[]> {
    const text = await this.lan.run(host, ['nft', '-j', 'list', 'set', family, 'seen', 'packets'])
    const { nftables } = JSON.parse(text) as { nftables: { set?: { elem?: { concat: unknown[] }[] } }[] }
    const all = nftables.flatMap(({ set }) => set?.elem ?? [])
    return all.map(({ concat: [from, to, protocol, port] }) => `${from} ${to} ${protocol} ${port}`).toSorted()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#daemons.values()].map((daemon) => daemon.end('SIGKILL')))
    await this.lan[Symbol.asyncDispose]()
  }
}

test('clients use home through a relay and an edge node, past a firewall that has the printed rules alone', async () => {
  requireTools({ ip: 'iproute2', nft: 'nftables', nsenter: 'util-linux' })
  await using site = new Site()
  const { lan } = site
  lan.addHost('client', '10.20.0.10/24')
  lan.addHost('gate', '10.20.0.5/24')
  lan.addHost('router', '10.20.0.1/24')
  const cable = (a: string, aDevice: string, aCidr: string, b: string, bCidr: string) =>
    lan.connect({ host: a, device: aDevice, cidr: aCidr }, { host: b, device: 'lan0', cidr: bCidr })
  cable('router', 'core0', '10.10.0.1/24', 'home', '10.10.0.2/24')
  cable('router', 'site0', '10.30.0.1/24', 'pier', '10.30.0.2/24')
  cable('pier', 'lan1', '10.31.0.2/24', 'desk', '10.31.0.10/24')
  const routers = { client: '10.20.0.1', gate: '10.20.0.1', home: '10.10.0.1', pier: '10.30.0.1' }
  for (const [host, router] of Object.entries(routers)) {
    lan.ip(host, `route add default via ${router}`)
    // The kernel's own search for routers and neighbours.
    await lan.run(host, ['sysctl', '-qw', 'net.ipv6.conf.all.disable_ipv6=1'])
  }
  await lan.run('router', ['sysctl', '-qw', 'net.ipv4.ip_forward=1'])

  const names = { facility: 'Kaldvik', nodeName: 'home', admin: 'olga', password: testPassword }
  mkdirSync(site.folder('home'))
  await initialize({ dataDir: site.folder('home'), ...names }, { within: lan.within('home') })
  await site.serve('home')
  const [password, ca] = [join(lan.folder, 'password'), join(lan.folder, 'ca.pem')]
  writeFileSync(password, testPassword, { mode: 0o600 })
  const [certificate = ''] =
    /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n/.exec(
      readFileSync(join(site.folder('home'), 'secrets', 'ca.pem'), 'utf8'),
    ) ?? []
  writeFileSync(ca, certificate)
  const signIn = (host: string, url: string) =>
    site.run(host, [
      ...['login', '--url', url, '--user', 'olga', '--password-file', password, '--ca', ca],
      '--no-device',
    ])
  await signIn('home', 'https://10.10.0.2:7443')
  await site.run('home', ['channel', 'create', 'ops'])
  for (const [host, ...flags] of [
    ['gate', '--relay'],
    ['pier', '--channels', 'ops', '--days', '30'],
  ] as const) {
    const { code } = await site.run<{ code: string }>('home', ['edge', 'invite', host, ...flags])
    await site.run(host, ['edge', 'join', code, '--data', site.folder(host), '--node', host])
    await site.serve(host)
  }

  const { nftables, paths } = await site.run<TopologyView>('home', ['edge', 'paths'])
  expect(paths.map(({ state }) => state)).toEqual(['open', 'open'])
  const rules = nftables.join('\n')
  await site.nft(
    'router',
    `table inet firewall {\nchain forward {\ntype filter hook forward priority 0; policy drop;\n${rules}\n}\n}\n`,
  )
  await site.nft('router', capture('inet'))
  await site.nft('switch', capture('bridge'))
  // Its line was there before the firewall, and carries all that it asks of home.
  await site.restart('pier')

  await signIn('client', 'https://10.20.0.5:7443')
  await signIn('desk', 'https://10.31.0.2:7443')
  expect(await site.run('client', ['send', 'ops', 'through the relay'])).toMatchObject({ seq: 1 })
  expect(await site.run('desk', ['send', 'ops', 'through the edge node'])).toMatchObject({ seq: 2 })
  expect(await site.run('home', ['edge', 'status', 'pier'])).toMatchObject({
    state: 'connected',
    channels: ['ops'],
    days: 30,
  })
  // Home knows whose connections the relay hands on.
  const db = openDatabase(join(site.folder('home'), 'cluster.db'), { role: 'reader' })
  const remotes = db.prepare('SELECT remote FROM session').pluck().all()
  db.close()
  expect(remotes).toContain('10.20.0.10')
  // A client has no way to home but the relay.
  const direct = `timeout 1 bash -c 'exec 3<>/dev/tcp/10.10.0.2/7443' && echo open || echo closed`
  expect(await lan.run('client', ['bash', '-c', direct])).toBe('closed\n')

  // Behind the edge node clients find both, by what it announces.
  await eventually('both are announced', async () => {
    const { code, stdout } = await holdfast(['discover', '--json'], { within: lan.within('desk') })
    return code === 0 && stdout.includes('10.10.0.2') && stdout.includes('10.31.0.2')
  })

  const toCore = ['10.20.0.5 10.10.0.2 tcp 7443', '10.30.0.2 10.10.0.2 tcp 7443']
  const beacons = ['10.30.0.2 10.10.0.2 udp 7447']
  const tried = '10.20.0.10 10.10.0.2 tcp 7443'
  const listed = new Set([...toCore, ...beacons, tried, '10.20.0.10 10.20.0.5 tcp 7443'])
  const seen = [...(await site.seen('router', 'inet')), ...(await site.seen('switch', 'bridge'))]
  expect(seen).toEqual(expect.arrayContaining(toCore))
  expect(seen.filter((packet) => !listed.has(packet))).toEqual([])
})
