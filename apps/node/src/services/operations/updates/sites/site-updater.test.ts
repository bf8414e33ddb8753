/** The site's end on an appliance: real bundle, files and updater; RAUC, GRUB and the link are simulated. */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { readBundle } from '../../../../machine/bundle/bundle.ts'
import { BundleWorkshop } from '../../../../machine/bundle/bundle-fixture.ts'
import { Machine } from '../../../../machine/update/appliance-fixture.ts'
import { hasRequest, requestFile, serveRequest } from '../../../../machine/update/update-request.ts'
import { SiteUpdater } from './site-updater.ts'
import type { SiteOrder } from './sync-call.ts'

let workshop: BundleWorkshop
let content: Buffer
let order: SiteOrder
let machine: Machine
let site: SiteUpdater
let offsets: number[]
let freeBytes: number
/** The core's reply to a stream. */
let reply: (stream: PassThrough, offset: number) => void

beforeAll(async () => {
  workshop = await BundleWorkshop.open()
  const root = workshop.vendor('vendor')
  const file = workshop.bundle('next', {
    vendor: 'vendor',
    version: '0.2.0',
    files: { 'root.img': randomBytes(50_000) },
  })
  content = readFileSync(file)
  const { id: bundle } = await readBundle(file, root)
  order = {
    id: 'up_1',
    action: 'fetch',
    bundle,
    bytes: content.length,
    version: '0.2.0',
    by: 'olga',
    again: false,
  }
})
afterAll(() => workshop[Symbol.asyncDispose]())

function restart(): void {
  site = new SiteUpdater({
    paths: machine.paths,
    isOpen: () => true,
    clock: { now: () => 1000 },
    freeBytes: () => freeBytes,
    openStream: ({ bundle }) => {
      const stream = new PassThrough()
      offsets.push(bundle?.offset ?? -1)
      reply(stream, bundle?.offset ?? 0)
      return stream
    },
  })
}

beforeEach(() => {
  machine = new Machine(mkdtempSync(workshop.path('root-')), workshop.path('vendor-ca.pem'))
  offsets = []
  freeBytes = 2 ** 32
  reply = (stream, offset) => stream.end(content.subarray(offset))
  restart()
})

const progress = async (change: Partial<SiteOrder> = {}) =>
  (await site.sync({ ...order, ...change })).progress
const reaches = (expected: object, change: Partial<SiteOrder> = {}) =>
  expect.poll(() => progress(change), { timeout: 30_000 }).toMatchObject(expected)
const hasCopy = () => existsSync(join(machine.paths.uploads, 'from-core/upload.raucb'))

test('installs only on request, once, and reports success only after the trial', async () => {
  await reaches({ phase: 'ready' })
  expect(hasRequest(machine.paths)).toBe(false)
  expect(await progress({ action: 'install' })).toMatchObject({ phase: 'installing' })
  await serveRequest(machine.paths, machine.updater('0.2.0'))
  expect(await progress({ action: 'install' })).toMatchObject({ phase: 'installing' })
  expect(hasRequest(machine.paths)).toBe(false)
  machine.boot()
  await machine.prepare()
  restart()
  expect(await progress({ action: 'install' })).toMatchObject({ phase: 'installing' })
  await machine.judge()
  expect(await site.sync({ ...order, action: 'delete' })).toMatchObject({
    machine: { version: '0.2.0', kind: 'appliance', installs: 'image', target: 'holdfast-x86_64' },
    progress: { phase: 'updated' },
  })
  expect(hasCopy()).toBe(false)
})

test('ignores an installation request that has expired on the way', async () => {
  await reaches({ phase: 'ready' })
  expect(await progress({ action: 'install', expiresAt: 1000 })).toMatchObject({ phase: 'ready' })
  expect(await progress({ action: 'install', expiresAt: 1001 })).toMatchObject({ phase: 'installing' })
})

test('reports a rollback with its reason, and retries without a second transfer', async () => {
  await reaches({ phase: 'ready' })
  await progress({ action: 'install' })
  machine.newIsHealthy = false
  await serveRequest(machine.paths, machine.updater('0.2.0'))
  await machine.start()
  await machine.start()
  restart()
  expect(await progress()).toMatchObject({ phase: 'rolled-back', reason: 'a table is missing' })
  await reaches({ phase: 'ready', wasRolledBack: true }, { id: 'up_2' })
  expect(offsets).toEqual([0])
})

test('resumes at the length of its file after a restart', async () => {
  reply = (stream) => stream.write(content.subarray(0, 20_000))
  await reaches({ phase: 'receiving', receivedBytes: 20_000 })
  site.stop()
  reply = (stream, offset) => stream.end(content.subarray(offset))
  restart()
  await reaches({ phase: 'ready' })
  expect(offsets).toEqual([0, 20_000])
})

test('a cancellation ends the transfer and deletes the partial file', async () => {
  reply = (stream) => stream.write(content.subarray(0, 20_000))
  await reaches({ receivedBytes: 20_000 })
  expect(await progress({ action: 'delete' })).toMatchObject({ phase: 'absent' })
  expect(hasCopy()).toBe(false)
})

test('stops before the disk is full, and continues when it is sent again', async () => {
  reply = (stream) => stream.write(content.subarray(0, 20_000))
  await reaches({ receivedBytes: 20_000 })
  site.stop()
  restart()
  freeBytes = 200 * 1024 * 1024
  await reaches({
    phase: 'failed',
    receivedBytes: 20_000,
    reason: expect.stringContaining('too little space'),
  })
  freeBytes = 2 ** 32
  reply = (stream, offset) => stream.end(content.subarray(offset))
  await reaches({ phase: 'ready' }, { id: 'up_2' })
  expect(offsets.at(-1)).toBe(20_000)
})

test.each([0, 10_000, -200, -1])(
  'deletes a bundle that is damaged at offset %i, and does not fetch it again',
  async (at) => {
    const damaged = Buffer.from(content)
    const index = at < 0 ? content.length + at : at
    damaged.writeUInt8(damaged.readUInt8(index) ^ 0xff, index)
    reply = (stream) => stream.end(damaged)
    await reaches({ phase: 'failed', reason: expect.stringContaining('arrived damaged') })
    expect(await progress({ action: 'install' })).toMatchObject({ phase: 'failed' })
    expect([hasCopy(), hasRequest(machine.paths), offsets]).toEqual([false, false, [0]])
  },
)

test('rejects a signed bundle other than the announced one', async () => {
  await reaches({ phase: 'failed' }, { bundle: 'a'.repeat(64) })
  expect(hasCopy()).toBe(false)
})

test('reports an installation that ended without a record', async () => {
  await reaches({ phase: 'ready' })
  await progress({ action: 'install' })
  rmSync(join(machine.paths.uploads, requestFile))
  utimesSync(join(machine.paths.uploads, 'rollout.json'), 0, 0)
  expect(await progress()).toMatchObject({ phase: 'failed', reason: expect.stringContaining('interrupted') })
})
