/**
 * Three networks around a router that lets through what `holdfast edge paths` prints, and nothing else:
 *
 *   clients  10.1.0.0/24  the edge node gate, and a desk
 *   core     10.2.0.0/24  home
 *   site     10.3.0.0/24  the edge node pier, behind 64 kbit/s that lose packets
 */
import { X509Certificate } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TopologyView } from '@holdfast/api/contract/topology'
import { expect, onTestFinished, test } from 'vitest'
import { requireTools, TestLan } from '../../src/services/discovery/lan-fixture.ts'
import { eventually, ownerName, testPassword } from '../harness.ts'
import { Daemon, holdfast, initialize } from '../node-process.ts'

const address = { gate: '10.1.0.2', desk: '10.1.0.3', core: '10.2.0.2', pier: '10.3.0.2' }
type Host = keyof typeof address

/** Every host has a way to everywhere. The router notes each connection that is begun through it or to it, before any rule. */
async function wire(lan: TestLan): Promise<void> {
  lan.addHost('router', '10.1.0.1/24')
  for (const [host, own] of Object.entries(address)) {
    const router = own.replace(/\d+$/, '1')
    if (own.startsWith('10.1.')) lan.addHost(host, `${own}/24`)
    else
      lan.connect(
        { host: 'router', device: host, cidr: `${router}/24` },
        { host, device: 'lan0', cidr: `${own}/24` },
      )
    lan.ip(host, `route add default via ${router}`)
  }
  await lan.run('router', ['sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward'])
  const rules = `table inet watch {
    set begun { type ipv4_addr . ipv4_addr . inet_service; size 1000; flags dynamic; }
    chain arriving {
      type filter hook prerouting priority 0;
      meta pkttype host ct state new add @begun { ip saddr . ip daddr . th dport }
    }
  }`
  await lan.run('router', ['nft', rules])
}

test('people in three networks talk through a firewall with the documented ports, and no node tries anything else', async () => {
  requireTools({ ip: 'iproute2', tc: 'iproute2', nft: 'nftables', nsenter: 'util-linux' })
  await using lan = new TestLan()
  await wire(lan)
  const path = (name: string) => join(lan.folder, name)
  const run = async (host: Host, ...words: string[]) => {
    const done = await holdfast(words, {
      within: lan.within(host),
      env: { XDG_CONFIG_HOME: path(`${host}.config`) },
    })
    expect(done, words.join(' ')).toMatchObject({ code: 0 })
    return done.stdout
  }
  const serve = async (host: Host) => {
    const daemon = new Daemon(path(host), ['--port', '7443'], { within: lan.within(host) })
    onTestFinished(async () => void (await daemon.end('SIGKILL')))
    await daemon.started()
  }
  const who = [
    '--user',
    ownerName,
    '--password-file',
    path('password'),
    '--ca',
    path('ca.pem'),
    '--no-device',
  ]
  const login = (host: Host, node: Host) =>
    run(host, 'login', '--url', `https://${address[node]}:7443`, ...who)
  const names = { facility: 'Testbed', nodeName: 'core', admin: ownerName, password: testPassword }
  await initialize({ dataDir: path('core'), ...names }, { within: lan.within('core') })
  await serve('core')
  writeFileSync(path('password'), testPassword, { mode: 0o600 })
  writeFileSync(path('ca.pem'), new X509Certificate(readFileSync(path('core/secrets/ca.pem'))).toString())
  await login('core', 'core')
  await run('core', 'channel', 'create', 'radio', '--kind', 'group')
  for (const edge of ['gate', 'pier'] as const) {
    const { code } = JSON.parse(
      await run('core', 'edge', 'invite', edge, '--channels', 'radio', '--days', '30', '--json'),
    )
    await run(edge, 'edge', 'join', code, '--data', path(edge), '--node', edge)
    await serve(edge)
  }

  const { nftables } = JSON.parse(await run('core', 'edge', 'paths', '--json')) as TopologyView
  const loss = ['iifname', 'oifname'].map((way) => `${way} pier numgen inc mod 50 0 drop`)
  // Only answers pass by themselves, so the lines that are open need the rules too.
  const rules = [
    'type filter hook forward priority 0; policy drop;',
    ...loss,
    'ct direction reply accept',
    ...nftables,
  ]
  await lan.run('router', ['nft', `table inet wall {\nchain forward {\n${rules.join('\n')}\n}\n}`])
  const narrow = (device: string) =>
    `tc qdisc add dev ${device} root tbf rate 64kbit burst 4kb latency 2s`.split(' ')
  await Promise.all([lan.run('router', narrow('pier')), lan.run('pier', narrow('lan0'))])

  await Promise.all([login('desk', 'gate'), login('pier', 'pier')])
  await run('desk', 'send', 'radio', 'from the desk')
  await run('pier', 'send', 'radio', 'from the pier')
  for (const host of ['desk', 'pier'] as const)
    await eventually(`${host} has both`, async () =>
      /the desk.*the pier/s.test(await run(host, 'tail', 'radio', '--no-follow')),
    )
  expect(JSON.parse(await run('core', 'edge', 'status', 'pier', '--json'))).toMatchObject({
    state: 'connected',
  })
  expect(await run('core', 'edge', 'list')).toMatch(/gate +connected.*pier +connected/s)

  const begun = await lan.run('router', ['nft', 'list set inet watch begun'])
  expect(begun.match(/[\d.]+ \. [\d.]+ \. \d+/g)?.toSorted()).toEqual(
    [address.gate, address.pier].map((edge) => `${edge} . ${address.core} . 7443`),
  )
})
