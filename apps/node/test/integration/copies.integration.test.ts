/** What happens when the data folder of a node is copied, and when a copy is put back. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import type { Entry } from '@holdfast/api/contract/frames'
import { expect, onTestFinished, test } from 'vitest'
import { services } from '../../src/config/config.ts'
import { discover } from '../../src/services/network/discovery/discover.ts'
import { newPorts, portFlags, startCluster } from '../cluster-harness.ts'
import { freePort, freePorts } from '../free-ports.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { Daemon, holdfast } from '../node-process.ts'
import { onceThere, startLater } from './copy-steps.ts'

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'holdfast-copies-'))
  onTestFinished(() => rmSync(path, { recursive: true, force: true }))
  return path
}

test('a data folder that is put back: clients miss nothing that is there, and are told what is gone', async () => {
  await using node = await startNode()
  const channel = await node.newChannel([])
  const sender = node.sdk(node.owner)
  const send = async (texts: string[]) => {
    for (const text of texts) await sender.send(channel, text)
  }
  await send(['1', '2', '3'])
  const reader = node.sdk(node.owner, { begin: 'oldest' })
  const seen: Pick<Entry, 'seq' | 'body'>[] = []
  const undone: unknown[] = []
  reader.on('entry', ({ seq, body }) => void seen.push({ seq, body }))
  reader.on('branch', (change) => void undone.push(...change.undone))

  await node.stop()
  const copy = join(folder(), 'copy')
  cpSync(node.dataDir, copy, { recursive: true })
  await node.startAgain()
  await send(['4', '5', '6', '7', '8'])
  await eventually('all are read', async () => seen.length === 8)
  // An ordinary restart takes nothing back.
  expect(undone).toEqual([])
  reader.close()
  const { branch: timeline } = reader
  const since = reader.positions()

  await node.stop()
  rmSync(node.dataDir, { recursive: true })
  cpSync(copy, node.dataDir, { recursive: true })
  await node.startAgain()
  // More than were lost: nothing of the places themselves looks wrong when the reader comes back.
  await send(['four', 'five', 'six', 'seven', 'eight', 'nine'])
  const again = node.sdk(node.owner, { since, ...(timeline !== null && { branch: timeline }) })
  const told: unknown[] = []
  const after: string[] = []
  again.on('branch', (change) => void told.push(...change.undone))
  again.on('entry', ({ body }) => void after.push(body))
  await eventually('what is there now', async () => after.length === 6)
  expect(after).toEqual(['four', 'five', 'six', 'seven', 'eight', 'nine'])
  expect(told).toEqual([{ channel, from: 4, to: 8 }])

  const alert = await eventually('the alert', async () =>
    (await node.status()).alerts.find(({ code }) => code === 'state-went-back'),
  )
  expect(alert.message).toContain('4 to 8')
  // The alert and the clients do not wait for the event.
  const audited = (events: number) =>
    eventually('it is audited', async () => {
      const { rows } = await node.owner.api.audit.search.query({ action: 'state.went-back' })
      return rows.length >= events && rows
    })
  expect(await audited(1)).toMatchObject([{ detail: { channels: [{ id: channel, from: 4, to: 8 }] } }])

  // As when its machine says that it was set back with its memory.
  expect(await node.kill('SIGUSR2')).toBe(75)
  await node.startAgain()
  await eventually('the reader has gone back', async () => told.length === 2)
  await audited(2)
})

test('two running copies: one takes no changes until a person decides, and can become a node of its own', async () => {
  await using node = await startNode()
  const channel = await node.newChannel([])
  await node.sdk(node.owner).send(channel, 'in both')
  await node.stop()
  const dataDir = join(folder(), 'copy')
  cpSync(node.dataDir, dataDir, { recursive: true })
  await node.startAgain()
  await using copy = await startLater({ dataDir })
  const at = (each: TestNode) => each.api(node.owner.token)
  const alertOf = async (each: TestNode) =>
    (await at(each).overview.status.query()).alerts.find(({ code }) => code === 'copy')?.message ?? ''
  const rename = (each: TestNode, name: string) =>
    at(each).channels.update.mutate({ id: channel, topic: name })

  // As a beacon would: it only says where to look.
  const asks = { ask: 'x'.repeat(20), nodeId: '', port: copy.port }
  await node.http().call(`/trpc/copies.facts?input=${encodeURIComponent(JSON.stringify(asks))}`)
  await eventually('the copy gives way', async () => (await at(copy).copies.get.query())?.held === true)
  await eventually('both say so', async () => (await alertOf(node)).includes('this node stays active'))
  expect(await alertOf(copy)).toContain('read-only until you choose which copy to keep')
  await rename(node, 'goes on')
  await expect(rename(copy, 'is refused')).rejects.toThrow('Another copy of this node')
  expect((await copy.http().call('/readyz')).status).toBe(503)
  // Who looks at the machine itself is told so too, whether the node runs or not.
  const doctor = async () =>
    (await holdfast(['doctor', '--data', dataDir, '--port', String(copy.port)])).stdout
  expect(await doctor()).toMatch(/^FAIL {3}node: Another copy of this node/m)
  await copy.stop()
  expect(await doctor()).toMatch(/^FAIL {3}node: The node is read-only\. Another copy of this node/m)
  await copy.startAgain()

  // Also somebody who was never there before can decide it.
  await (await copy.signIn(node.owner.name)).api.copies.keep.mutate()
  await rename(copy, 'is the real one')
  await eventually('the other one gives way', async () => (await at(node).copies.get.query())?.held === true)
  await expect(rename(node, 'is refused')).rejects.toThrow('Another copy of this node')

  const before = (await at(node).overview.status.query()).nodeId
  await at(node).copies.renew.mutate()
  // Regression: when the two met once more before the restart, one of them gave way for good.
  const meets = JSON.stringify({ ...asks, claim: 99 })
  await node
    .http()
    .call(`/trpc/copies.facts?input=${encodeURIComponent(meets)}`)
    .catch(() => null)
  const owner = await eventually('it is another node', async () => {
    const person = await node.signIn(node.owner.name).catch(() => null)
    // It may stop between the two questions.
    const status = await person?.api.overview.status.query().catch(() => undefined)
    return status !== undefined && status.nodeId !== before ? person : null
  })
  await owner.api.channels.update.mutate({ id: channel, topic: 'a node of its own' })
  await expect(at(node).auth.me.query()).rejects.toThrow()
  expect(await owner.api.audit.verify.mutate()).toMatchObject({ ok: true, faults: [] })
  const { rows } = await owner.api.audit.search.query({ action: 'copy.renewed' })
  expect(rows).toMatchObject([{ detail: { copyOf: before, by: node.owner.name } }])
  await eventually('the real one is alone', async () => (await at(copy).copies.get.query()) === null)
  expect(await alertOf(copy)).toBe('')
})

test('a second running copy of a member leaves the cluster to the first, and has to join again', {
  tags: 'full',
}, async () => {
  await using cluster = await startCluster(1)
  const { first } = cluster
  await first.stop()
  const dataDir = join(folder(), 'copy')
  cpSync(first.dataDir, dataDir, { recursive: true })
  await first.startAgain()
  const isWritable = async (node: TestNode) => (await cluster.view(node).catch(() => null))?.writable
  await eventually('the member writes', async () => (await isWritable(first)) === true)
  const ports = await newPorts()
  await using copy = await startLater({ dataDir, port: ports.https, flags: portFlags(ports) })
  const asks = { ask: 'x'.repeat(20), nodeId: '', port: copy.port }
  await first.http().call(`/trpc/copies.facts?input=${encodeURIComponent(JSON.stringify(asks))}`)
  const found = () => cluster.api(copy).copies.get.query()
  await eventually('the copy gives way', async () => {
    const view = await found().catch(() => null)
    return view?.held === true && (await isWritable(copy)) === false
  })
  expect(await isWritable(first)).toBe(true)
  await onceThere(() => cluster.api(copy).copies.renew.mutate())
  await eventually('it is out', async () => {
    const answer = await copy
      .http()
      .call('/readyz')
      .catch(() => null)
    return answer?.status === 503 && answer.body.includes('run holdfast cluster join')
  })
  expect(await isWritable(first)).toBe(true)
  // It takes its place beside the other one, with the folder that it has.
  await copy.stop()
  await cluster.joinAgain(copy, ports)
  await eventually('both vote', async () => (await cluster.view(first)).reachableVoters === 2)
})

test('where discovery is a process of its own, copies are noticed too, and the one that gives way is found by nobody', {
  tags: 'full',
}, async () => {
  const [beacon = 0] = await freePorts(1)
  const discovery = { ...defaultDiscoverySettings, mdns: false, interfaces: ['lo'] }
  const settings = { HOLDFAST_BEACON_PORT: String(beacon) }
  const others = services.filter((name) => name !== 'discovery')
  const env = { ...settings, HOLDFAST_SERVICES: others.join() }
  const announcer = async ({ dataDir, port }: TestNode) => {
    const own = { HOLDFAST_SERVICES: 'discovery', HOLDFAST_PUBLIC_PORT: String(port) }
    const daemon = new Daemon(dataDir, ['--port', String(await freePort())], { env: { ...settings, ...own } })
    onTestFinished(async () => void (await daemon.end('SIGKILL')))
    await daemon.started()
    return daemon
  }
  /** HTTPS ports of the nodes that answer who asks on their network. */
  const found = async () => {
    const ports = { beacon }
    const until = (peers: readonly unknown[]) => peers.length > 0
    return (await discover({ interfaces: ['lo'], mdns: false, ports, until })).map(({ port }) => port)
  }
  await using node = await startNode({ env, discovery })
  await node.stop()
  const dataDir = join(folder(), 'copy')
  cpSync(node.dataDir, dataDir, { recursive: true })
  await node.startAgain()
  const first = await announcer(node)
  await eventually('it is announced', async () => (await found()).includes(node.port))
  await using copy = await startLater({ dataDir, env, discovery })
  const api = copy.api(node.owner.token)
  await announcer(copy)
  await eventually('the copy gives way', async () => (await api.copies.get.query())?.held === true)
  await first.end('SIGTERM')
  await eventually('the copy is silent', async () => (await found()).length === 0)
  await (await copy.signIn(node.owner.name)).api.copies.keep.mutate()
  await eventually('it is announced again', async () => (await found()).includes(copy.port))
  await api.settings.updateNode.mutate({ discovery: { ...discovery, enabled: false } })
  await eventually('it is announced no more', async () => (await found()).length === 0)
})
