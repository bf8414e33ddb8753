/**
 * A cluster of three real nodes is updated while people write: real bundles, real daemons that stop and start, the program
 * that root's unit runs. Only dpkg and systemd are stood in for.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { checkBundle } from '@holdfast/api/client/check-bundle'
import type { RolloutView } from '@holdfast/api/contract/updates'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { BundleWorkshop } from '../../src/machine/bundle/bundle-fixture.ts'
import { furnishMachine, setInstalled } from '../../src/machine/machine-fixture.ts'
import { debianArchitecture } from '../../src/machine/release.ts'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import { DebianMachine } from '../debian-machine.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, type TestNode } from '../harness.ts'
import { kb, patience, receives, staffAt, storedAt } from './site-update-steps.ts'

const minutes = (n: number) => n * 60_000
const pollMs = 50

let workshop: BundleWorkshop
let home: string
let cluster: TestNodes
let machines: DebianMachine[]

const rootOf = (name: string) => join(home, name)

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'holdfast-rollout-'))
  workshop = await BundleWorkshop.open()
  workshop.vendor('vendor')
  for (const version of ['0.2.0', '0.3.0', '0.4.0']) {
    const files = { [`holdfast_${version}_${debianArchitecture}.deb`]: version }
    workshop.bundle(version, { vendor: 'vendor', version, files })
  }
  const names = ['node1', 'node2', 'node3']
  for (const name of names) furnishMachine(rootOf(name), { kind: 'package' }, workshop.path('vendor-ca.pem'))
  cluster = await startCluster(3, (name) => ({ env: { HOLDFAST_MACHINE_ROOT: rootOf(name) } }))
  machines = cluster.nodes.map((node, n) => new DebianMachine(node, rootOf(names[n] ?? '')))
}, minutes(3))
afterAll(async () => {
  await Promise.all((machines ?? []).map((machine) => machine.stop()))
  await cluster?.[Symbol.asyncDispose]()
  await workshop?.[Symbol.asyncDispose]()
  rmSync(home, { recursive: true, force: true })
})

/** Uploads to one node, and has it checked. @returns the bundle's id, and what keeps it from being installed */
async function check(node: TestNode, version: string) {
  const { updates } = cluster.api(node)
  const whole = readFileSync(workshop.path(`${version}.raucb`))
  await node.upload(whole, { purpose: 'updates', token: cluster.ownerToken })
  const { id, findings } = await checkBundle(updates)
  return { id, stops: findings.filter(({ level }) => level === 'stop' || level === 'confirm') }
}

/** Uploads to one node, and asks for the update of all. */
async function begin(node: TestNode, version: string): Promise<void> {
  const { id, stops } = await check(node, version)
  expect(stops.map(({ found }) => found)).toEqual([])
  await cluster.api(node).updates.install.mutate({ id })
}

/** As any node that answers tells it. */
async function rollout(): Promise<RolloutView | null> {
  for (const node of cluster.nodes) {
    const status = await cluster
      .api(node)
      .updates.status.query()
      .catch(() => null)
    if (status !== null) return status.rollout
  }
  return null
}

/** The update to `version`; a node that has not heard of it yet still tells of the one before. */
async function ended(version: string): Promise<RolloutView> {
  return await eventually(`the update of the cluster to ${version} has ended`, async () => {
    for (const { failure } of machines) if (failure !== null) throw failure
    const now = await rollout()
    return now?.version === version && (now.state === 'done' || now.state === 'stopped') ? now : null
  })
}

/** Writes all the time, by whichever node answers. */
async function withWriter(work: () => Promise<void>): Promise<string[]> {
  const channel = await cluster.first.newChannel([cluster.first.owner])
  const urls = cluster.nodes.map(({ url }) => url)
  const client = cluster.first.sdk(cluster.first.owner, { urls })
  const output: string[] = []
  let goesOn = true
  const writing = (async () => {
    for (let n = 0; goesOn; n += 1) {
      await client.send(channel, `${n}`)
      output.push(`${n}`)
      await sleep(200)
    }
  })()
  try {
    await work()
  } finally {
    goesOn = false
    await writing
    client.close()
  }
  const bodies: string[] = []
  for (let after = 0; ;) {
    const { entries } = await cluster.api(cluster.first).messages.page.query({ channel, after, limit: 200 })
    if (entries.length === 0) break
    bodies.push(...entries.map(({ body }) => body))
    after = entries.at(-1)?.seq ?? 0
  }
  expect(bodies).toEqual(output)
  return output
}

test('a transfer to a site continues at another member, which has its own copy', {
  timeout: minutes(4),
}, async () => {
  const files = { [`holdfast_0.2.0_${debianArchitecture}.deb`]: '0.2.0', 'root.img': randomBytes(1500 * kb) }
  const bundle = workshop.bundle('site', { vendor: 'vendor', version: '0.2.0', files })
  const [first, second] = cluster.nodes as [TestNode, TestNode, TestNode]
  const paths = furnishMachine(rootOf('pier'), { kind: 'package' }, workshop.path('vendor-ca.pem'))
  await using edge = await startEdge(first, { env: { HOLDFAST_MACHINE_ROOT: rootOf('pier') } })
  const { id, node } = edge
  let api = cluster.api(first)
  const staff = staffAt(bundle, () => api)
  await staff.store(first, cluster.ownerToken)
  for (const member of cluster.nodes)
    await expect.poll(() => storedAt(member), patience).toEqual(storedAt(first))
  await staff.fileQuota(id, 500)
  await staff.send(id)
  await receives(node, 300 * kb)
  const followed = (await api.edges.list.query())[0]?.node
  const lost = cluster.nodes[Number(followed?.slice(-1)) - 1] as TestNode
  await lost.kill('SIGKILL')
  api = cluster.api(lost === first ? second : first)
  await receives(node, 600 * kb)
  await staff.fileQuota(id, null)
  await staff.reaches(id, 'ready')

  // Someone installs the version at the machine instead.
  setInstalled(paths, { kind: 'package' }, '0.2.0')
  await node.restart()
  await staff.reaches(id, 'updated')

  await api.edges.remove.mutate({ id })
  await lost.startAgain()
  await cluster.settled()
})

test(
  'all nodes are updated, one after the other, while people write and a leader is killed in the middle; nothing is lost',
  async () => {
    let mostAway = 0
    const output = await withWriter(async () => {
      await begin(cluster.first, '0.2.0')
      await eventually('the first node is asked', async () =>
        (await rollout())?.nodes.some(({ state }) => state !== 'waiting'),
      )
      // Any of the others may be restarting by now.
      const killed = await eventually('a leader', async () => {
        const views = await Promise.all(cluster.nodes.map((node) => cluster.view(node).catch(() => null)))
        return machines[views.findIndex((view) => view !== null && view.leader === view.nodeId)]
      })
      await killed.node.kill('SIGKILL')
      await killed.node.startAgain()
      const end = ended('0.2.0')
      void (async () => {
        for (let over = false; !over; await sleep(pollMs)) {
          const trials = machines.filter(({ paths }) => existsSync(paths.trial)).length
          mostAway = Math.max(mostAway, trials)
          over = await Promise.race([end.then(() => true), sleep(0).then(() => false)])
        }
      })()
      expect(await end).toMatchObject({ state: 'done', reason: null })
    })
    expect(output.length).toBeGreaterThan(10)
    expect(mostAway).toBe(1)
    for (const machine of machines) {
      expect(machine.version).toBe('0.2.0')
      expect(machine.phases).toEqual(['installed 0.2.0', 'trial 0.2.0', 'confirmed 0.2.0'])
    }
    await cluster.settled()
  },
  minutes(4),
)

test(
  'a node that does not get healthy goes back by itself and stops it; the audit log tells all of it',
  async () => {
    const sick = machines[1] as Machine
    sick.cannotRun = '0.3.0'
    await withWriter(async () => {
      await begin(cluster.nodes[2] as TestNode, '0.3.0')
      const end = await ended('0.3.0')
      expect(end).toMatchObject({ state: 'stopped', reason: expect.stringContaining('a table is missing') })
      expect(end.nodes.filter(({ state }) => state === 'failed')).toHaveLength(1)
    })
    expect(sick.version).toBe('0.2.0')
    expect(sick.phases.at(-1)).toBe('rolled-back 0.3.0')
    await cluster.settled()
    const actions = new Set<string>()
    await eventually('the audit log tells what every machine did', async () => {
      const { rows } = await cluster.api(cluster.first).audit.search.query({ action: 'update.', limit: 200 })
      for (const { action } of rows) actions.add(action)
      return actions.has('update.rolled-back') && actions.has('update.confirmed')
    })
    for (const action of ['begun', 'asked', 'updated', 'failed', 'done', 'stopped'])
      expect(actions).toContain(`update.rollout-${action}`)
  },
  minutes(3),
)

test(
  'a dead member stops an update before it begins; the two that are left go on with a pause that was confirmed',
  async () => {
    const [first, , third] = cluster.nodes as [TestNode, TestNode, TestNode]
    const { updates } = cluster.api(first)
    const before = await rollout()
    await third.stop()
    const nodeId = await cluster.missed(third)
    const dead = await check(first, '0.4.0')
    expect(dead.stops).toContainEqual({
      ...{ check: 'members', level: 'stop', found: 'node3 is not available.' },
      mend: 'Bring node3 back online, or remove it permanently: holdfast cluster remove node3.',
    })
    await expect(updates.install.mutate({ id: dead.id, allowPause: true })).rejects.toThrow(
      'node3 is not available',
    )
    expect(await rollout()).toEqual(before)

    await cluster.api(first).cluster.remove.mutate({ nodeId })
    await machines.pop()?.stop()
    cluster.nodes.pop()
    await cluster.settled()
    const two = await check(first, '0.4.0')
    expect(two.stops).toMatchObject([{ check: 'quorum', level: 'confirm' }])
    await expect(updates.install.mutate({ id: two.id })).rejects.toThrow(
      'is read-only while either node restarts',
    )
    await withWriter(async () => {
      await updates.install.mutate({ id: two.id, allowPause: true })
      expect(await ended('0.4.0')).toMatchObject({ state: 'done', reason: null })
    })
    expect(machines.map(({ version }) => version)).toEqual(['0.4.0', '0.4.0'])
    await cluster.settled()
  },
  minutes(4),
)
