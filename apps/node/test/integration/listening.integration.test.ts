/** Each role opens only the sockets that `host` and `services` allow, as the kernel lists them for its whole process tree. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import { expect, test } from 'vitest'
import { type Service, services } from '../../src/config/config.ts'
import { newPorts, type Ports } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { freePort } from '../free-ports.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { Daemon } from '../node-process.ts'
import { openSockets } from '../open-sockets.ts'

const host = '127.0.0.1'
const without = (...names: Service[]) => services.filter((name) => !names.includes(name)).join()
/** Turned on, but silent on the network of the machine that runs the tests. */
const discovery = { ...defaultDiscoverySettings, interfaces: [] }
const tcp = (...ports: number[]) => ports.map((port) => `tcp ${host}:${port}`)

async function expectSockets({ pid }: { pid: number }, expected: string[]): Promise<void> {
  await expect.poll(() => openSockets(pid), { timeout: 20_000 }).toEqual(expected.toSorted())
}

const clusterEnv = ({ peer, etcd, raft }: Ports) => ({
  HOLDFAST_PEER_PORT: String(peer),
  HOLDFAST_ETCD_PORT: String(etcd),
  HOLDFAST_RAFT_PORT: String(raft),
})

async function createCluster({ owner }: TestNode): Promise<void> {
  expect(await owner.api.cluster.create.mutate({})).toEqual({ address: host })
  await eventually('the cluster is writable', async () => {
    const view = await owner.api.cluster.status.query().catch(() => null)
    return view?.mode === 'cluster' && view.writable
  })
}

test('a single node that becomes a member keeps to its host, and starts no discovery', async () => {
  const ports = await newPorts()
  const env = { ...clusterEnv(ports), HOLDFAST_HOST: host, HOLDFAST_SERVICES: without('discovery') }
  await using node = await startNode({ env, discovery })
  await expectSockets(node, tcp(node.port))
  await createCluster(node)
  await expectSockets(node, tcp(node.port, ports.peer, ports.etcd, ports.raft))
  await expect(node.owner.api.discovery.peers.query()).rejects.toThrow('does not serve discovery')
})

test('set-up mode, inputs, workers, edge nodes, relays and gateways do the same', {
  tags: ['full'],
}, async () => {
  const [beacon, syslog, snmp] = [await freePort(), await freePort(), await freePort()]
  const env = { HOLDFAST_HOST: host, HOLDFAST_BEACON_PORT: String(beacon) }
  const beacons = `udp ${host}:${beacon}`
  await using empty = await startNode({ setUp: false, env, discovery })
  await expectSockets(empty, [...tcp(empty.port), beacons])

  await using core = await startNode({
    flags: ['--syslog-port', String(syslog), '--snmp-port', String(snmp)],
    env: { ...env, HOLDFAST_SERVICES: without('discovery', 'files') },
    discovery,
  })
  await expectSockets(core, [...tcp(core.port, syslog), `udp ${host}:${syslog}`, `udp ${host}:${snmp}`])
  await expect(core.owner.api.cluster.create.mutate({})).rejects.toThrow('Add files to the setting services')

  for (const service of ['files', 'discovery']) {
    const worker = new Daemon(core.dataDir, ['--port', '0'], { env: { ...env, HOLDFAST_SERVICES: service } })
    await using _ = { [Symbol.asyncDispose]: async () => void (await worker.end('SIGKILL')) }
    await worker.started()
    await expectSockets(worker, [...tcp(worker.port), ...(service === 'discovery' ? [beacons] : [])])
  }
  for (const isRelay of [false, true]) {
    await using site = await startEdge(core, { name: isRelay ? 'gate' : 'pier', isRelay, env })
    await expectSockets(site.node, tcp(site.node.port))
  }
  const input = { name: 'gateway', channels: null, isNumbered: true }
  const { code } = await core.owner.api.grants.create.mutate({ call: { action: 'edges.invite', input } })
  const codeFile = join(core.dataDir, 'gateway-code')
  writeFileSync(codeFile, code, { mode: 0o600 })
  await using gateway = await startNode({
    setUp: false,
    env: { ...env, HOLDFAST_GATEWAY_CODE_FILE: codeFile, HOLDFAST_SERVICES: 'log,messaging,presence' },
    discovery,
  })
  await expectSockets(gateway, tcp(gateway.port))
})

test('a member stays reachable and complete with settings that exclude its cluster', {
  tags: ['full'],
}, async () => {
  const ports = await newPorts()
  const env = clusterEnv(ports)
  await using node = await startNode({ env: { ...env, HOLDFAST_HOST: host } })
  await createCluster(node)
  await node.stop()
  const flags = ['--port', String(node.port), '--host', '127.0.0.2', '--services', 'log']
  const member = new Daemon(node.dataDir, flags, { env })
  await using _ = { [Symbol.asyncDispose]: async () => void (await member.end('SIGKILL')) }
  await expectSockets(member, [
    ...tcp(ports.peer, ports.etcd, ports.raft),
    ...[node.port, ports.peer, ports.raft].map((port) => `tcp 127.0.0.2:${port}`),
  ])
  expect(member.log).toMatch(/"auth".*it also runs these services/)
})
