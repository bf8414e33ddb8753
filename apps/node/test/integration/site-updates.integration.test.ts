/** A real core updates real edge nodes and relays, with real bundles and the real updater. dpkg and systemd are simulated. */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkBundle } from '@holdfast/api/client/check-bundle'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { BundleWorkshop } from '../../src/machine/bundle/bundle-fixture.ts'
import { furnishMachine } from '../../src/machine/machine-fixture.ts'
import { debianArchitecture } from '../../src/machine/release.ts'
import { bytesOf } from '../../src/platform/partial-file.ts'
import { DebianMachine } from '../debian-machine.ts'
import { bodiesAt, startEdge } from '../edge-harness.ts'
import { ownerName, startNode } from '../harness.ts'
import { terminal } from '../terminal.ts'
import { copyAt, kb, patience, receives, staffAt, storedAt } from './site-update-steps.ts'

const guardMs = 400_000

let workshop: BundleWorkshop
let home: string
let bundle: string

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'holdfast-site-updates-'))
  workshop = await BundleWorkshop.open()
  workshop.vendor('vendor')
  const files = { [`holdfast_0.2.0_${debianArchitecture}.deb`]: '0.2.0', 'root.img': randomBytes(3000 * kb) }
  // An unknown migration makes the updater copy the databases, and restore them in a rollback.
  const contents = { migrations: { cluster: ['9999_next'] } }
  bundle = workshop.bundle('0.2.0', { vendor: 'vendor', version: '0.2.0', files, contents })
})
afterAll(async () => {
  await workshop[Symbol.asyncDispose]()
  rmSync(home, { recursive: true, force: true })
})

/** A machine with version 0.1.0 of the Debian package, or of the container image. */
function newMachine(kind: 'package' | 'container' = 'package') {
  const root = mkdtempSync(join(home, 'root-'))
  const paths = furnishMachine(root, { kind: 'package' }, workshop.path('vendor-ca.pem'))
  if (kind === 'container')
    writeFileSync(paths.release, JSON.stringify({ version: '0.1.0', date: '2026', kind }))
  return { root, paths, env: { HOLDFAST_MACHINE_ROOT: root } }
}

test('the core installs first, then updates an edge node and a relay from the command line', {
  timeout: guardMs,
}, async () => {
  await using stack = new AsyncDisposableStack()
  const [atCore, atEdge, atRelay] = [newMachine(), newMachine(), newMachine()]
  const core = stack.use(await startNode({ env: atCore.env }))
  const edge = stack.use(await startEdge(core, { env: atEdge.env }))
  const relay = stack.use(await startEdge(core, { name: 'gate', isRelay: true, env: atRelay.env }))
  const container = stack.use(await startEdge(core, { name: 'dock', env: newMachine('container').env }))
  const machines = [
    new DebianMachine(core, atCore.root),
    new DebianMachine(edge.node, atEdge.root),
    new DebianMachine(relay.node, atRelay.root),
  ]
  for (const machine of machines) stack.defer(() => machine.stop())
  const staff = staffAt(bundle, () => core.owner.api)
  const { updates } = core.owner.api
  await core.upload(readFileSync(bundle), { purpose: 'updates' })
  await updates.install.mutate({ id: (await checkBundle(updates)).id })
  await expect.poll(() => machines[0]?.phases.at(-1), patience).toBe('confirmed 0.2.0')
  for (const { id } of [edge, relay])
    await expect.poll(() => staff.site(id), patience).toMatchObject({ isConnected: true, whyNotSend: null })
  await expect.poll(() => staff.site(container.id), patience).toMatchObject({ kind: 'container' })

  const { result: run } = await terminal(core, ownerName)
  const sent = await run('update', 'sites', 'send', '--all', '--wait')
  expect(sent).toMatchObject({ code: 0, err: expect.stringContaining('Skipped dock: A container cannot') })
  expect(machines.map(({ version }) => version)).toEqual(['0.2.0', '0.1.0', '0.1.0'])
  const installed = await run('update', 'sites', 'install', 'pier', 'gate', '--wait', '--json')
  const updated = { version: '0.2.0', update: { state: 'updated', by: ownerName } }
  expect(installed.code).toBe(0)
  expect(JSON.parse(installed.out).sites).toMatchObject([updated, updated])
  for (const { phases } of machines)
    expect(phases).toEqual(['installed 0.2.0', 'trial 0.2.0', 'confirmed 0.2.0'])
  await expect
    .poll(() => [edge, relay].map(({ node }) => existsSync(copyAt(node))), patience)
    .toEqual([false, false])
  await expect.poll(() => storedAt(core), patience).toEqual([])
  expect((await run('update', 'sites', 'list')).out).toMatch(/gate +relay +up +0\.2\.0 +0\.2\.0 updated/)
  expect(await run('update', 'sites', 'upload', bundle)).toMatchObject({
    err: expect.stringContaining(
      'No edge node or relay that the core can update runs a version before 0.2.0',
    ),
  })
})

test.each([
  ['an edge node', false],
  ['a relay', true],
])(
  'a transfer to %s yields to urgent messages, keeps the quota and resumes',
  { timeout: guardMs },
  async (_, isRelay) => {
    await using core = await startNode({ env: newMachine('container').env })
    const anna = await core.newPerson({ name: 'anna' })
    const channel = await core.newChannel([anna])
    await using site = await startEdge(core, { isRelay, env: newMachine().env })
    const { id, node, line } = site
    const staff = staffAt(bundle, () => core.owner.api)
    const [writer, reader] = [await core.connect(anna), await node.connect(await node.signIn('anna'))]
    await staff.store(core)
    await staff.fileQuota(id, 1000)
    line.bytesPerSecond = 8000
    await staff.send(id)
    await receives(node, 30 * kb)
    const before = bytesOf(copyAt(node))
    writer.send({ t: 'send', channel, id: 'fire', body: 'Fire', priority: 'urgent' })
    await reader.next('entry', ({ body }) => body === 'Fire')
    // The stream's own flow control would let 256 KB queue in front of it.
    expect(bytesOf(copyAt(node)) - before).toBeLessThan(128 * kb)

    line.bytesPerSecond = Number.POSITIVE_INFINITY
    await receives(node, 750 * kb)
    // Reports lag behind. Wait for one that leaves less than 3 hours at 80 % of the quota.
    await expect
      .poll(async () => (await staff.site(id))?.update?.receivedBytes, patience)
      .toBeGreaterThan(bytesOf(bundle) - 3 * 800 * kb)
    await node.restart()
    await staff.reaches(id, 'sending')
    // 80 % of the quota, and 1 frame in flight.
    expect(bytesOf(copyAt(node))).toBeLessThanOrEqual(864 * kb)
    expect((await staff.site(id))?.update?.minHoursLeft).toBe(2)

    const [received, carried] = [bytesOf(copyAt(node)), line.bytes]
    await core.restart()
    await receives(node, 1500 * kb)
    line.cutAfter(300 * kb)
    await staff.fileQuota(id, null)
    await expect.poll(() => line.isCut, patience).toBe(true)
    line.repair()
    await staff.reaches(id, 'ready')
    expect(line.bytes - carried).toBeLessThan(bytesOf(bundle) - received + 500 * kb)

    await core.owner.api.siteUpdates.cancel.mutate({ sites: [id] })
    await expect.poll(() => existsSync(copyAt(node)), patience).toBe(false)
  },
)

test('a damaged transfer and a rollback raise an alert, and queued messages survive', {
  timeout: guardMs,
}, async () => {
  await using stack = new AsyncDisposableStack()
  const atEdge = newMachine()
  const core = stack.use(await startNode({ env: newMachine().env }))
  const anna = await core.newPerson({ name: 'anna' })
  const channel = await core.newChannel([anna])
  const { id, node, line } = stack.use(await startEdge(core, { env: atEdge.env }))
  const machine = new DebianMachine(node, atEdge.root)
  stack.defer(() => machine.stop())
  const { api } = core.owner
  const staff = staffAt(bundle, () => api)
  const install = (again: boolean) => api.siteUpdates.install.mutate({ sites: [id], again })
  const alertWith = (text: string) =>
    expect.poll(staff.alerts, patience).toMatchObject([{ message: expect.stringContaining(text) }])

  await staff.store(core)
  await expect(install(false)).rejects.toThrow('pier: It has no bundle that is ready to install.')
  const stored = join(core.dataDir, 'updates/for-sites', storedAt(core)[0] ?? '')
  writeFileSync(stored, readFileSync(stored).fill(0, 100_000, 100_100))
  await staff.send(id)
  const atSite = (await node.signIn(ownerName)).api
  expect(await atSite.siteUpdates.list.query()).toMatchObject({ bundle: { version: '0.2.0' } })
  await alertWith('The update of pier to 0.2.0 failed: The bundle arrived damaged')
  await staff.store(core)
  await staff.send(id)
  await staff.reaches(id, 'ready')
  await expect.poll(staff.alerts, patience).toEqual([])

  // The link fails when the installation has begun, and stays down during the trial.
  const client = await node.connect(await node.signIn('anna'))
  machine.cannotRun = '0.2.0'
  machine.onRequest = async () => {
    line.cut()
    await client.next('notice', ({ code }) => code === 'home')
    client.send({ t: 'send', channel, id: 'q', body: 'queued' })
    await client.next('pending', (frame) => frame.id === 'q')
  }
  await install(false)
  await expect.poll(() => machine.phases.at(-1), patience).toBe('rolled-back 0.2.0')
  line.repair()
  await alertWith('The update of pier to 0.2.0 was rolled back: a table is missing')
  await expect.poll(() => bodiesAt(core, anna, channel), patience).toEqual(['1 queued'])

  const carried = line.bytes
  await staff.send(id)
  await staff.reaches(id, 'ready')
  expect(line.bytes - carried).toBeLessThan(100 * kb)
  await expect(install(false)).rejects.toThrow('--again')
  machine.cannotRun = ''
  machine.onRequest = async () => line.cut()
  await install(true)
  await expect.poll(() => machine.phases.at(-1), patience).toBe('confirmed 0.2.0')
  line.repair()
  await staff.reaches(id, 'updated')
  await expect.poll(staff.alerts, patience).toEqual([])
  await expect
    .poll(async () => {
      const { rows } = await api.audit.search.query({ action: 'update.' })
      return rows.flatMap(({ action, outcome }) => (outcome === 'refused' ? [action] : [])).sort()
    }, patience)
    .toEqual(['update.site-failed', 'update.site-rolled-back'])
})
