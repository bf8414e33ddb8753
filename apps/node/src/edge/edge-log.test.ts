import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { clusterMigrations, migrate, openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { coreLinkState } from '../data/standing.ts'
import { FacilityTime } from '../log/facility-time.ts'
import { shuttingDown } from '../log/settle.ts'
import { Alerts } from '../platform/alerts.ts'
import { createLogger } from '../platform/logger.ts'
import { version } from '../platform/version.ts'
import { VersionGuard } from '../platform/version-window.ts'
import { createAuthority, createKeyPair, issueNodeCertificate } from '../trust/ca.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { edgeUnit } from '../trust/edge-mark.ts'
import { EdgeLog } from './edge-log.ts'
import { CoreLink } from './link/core-link.ts'

const nowMs = Date.now()
const guard = { timeout: 30_000 }
const nowhere = 'https://127.0.0.1:1'

/** A home that knows no edge node. */
async function startCore(subject: { unit?: string } = {}) {
  const authority = await createAuthority({ facility: 'Test', permitted: null, nowMs })
  const { publicKey, privateKey } = createKeyPair()
  const names = { nodeName: 'node1', hostnames: ['localhost'], ipAddresses: ['127.0.0.1'] }
  const { certificate } = await issueNodeCertificate(authority, { ...names, ...subject, publicKey, nowMs })
  const server = createServer({ cert: certificate, key: privateKey })
  const sockets = new WebSocketServer({ server })
  sockets.on('connection', (socket) => socket.close(closeCodes.revoked, 'this edge node was removed'))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, authority, server, sockets }
}

/** An edge node that has a copy, and follows the nodes at these addresses. */
async function site(folder: string, urls: string[], authorities = '') {
  const databaseFile = join(folder, 'cluster.db')
  const [clock, logger] = [new TestClock(), createLogger({ level: 'silent' })]
  const told = Promise.withResolvers<void>()
  const alerts = new Alerts(clock)
  const log = new EdgeLog({
    ...{ databaseFile, outboxFile: join(folder, 'outbox.db'), keepsEntries: true, logger },
    ...{ edgeId: 'e_1', version: '1', key: await deviceKeyOf(await generateKeyPair({ extractable: false })) },
    clock: new FacilityTime({ clock, logger }),
    versionGuard: new VersionGuard(version, alerts, logger),
    quota: { refusal: () => null, charge: () => {} },
    admitLookup: async () => new DisposableStack(),
    leaseMs: () => 0,
    urls: () => urls,
    authorities: () => authorities,
    onLine: () => told.resolve(),
    onFailure: () => {},
  })
  await log.start()
  const send = (id: string) =>
    new Promise<string>((resolve) => {
      try {
        log.propose(JSON.stringify([0, 1, 1, id, 'text', 0, null]), (error, stored) =>
          resolve(error?.message ?? JSON.stringify(stored)),
        )
      } catch (error) {
        resolve((error as HoldfastError).message)
      }
    })
  return { log, send, alerts, told: told.promise }
}

function folderWithCopy(index = 5, coreVersion = version): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-follow-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const db = openDatabase(join(folder, 'cluster.db'), { role: 'writer' })
  migrate(db, clusterMigrations)
  db.exec(
    `INSERT INTO applied (id, "index", chain, at, auditSeq, auditHash) VALUES (1, ${index}, x'', 5, 0, x'')`,
  )
  db.prepare("INSERT INTO setting (key, value, version, updatedAt) VALUES ('followed', ?, 1, 0)").run(
    JSON.stringify(coreVersion),
  )
  db.close()
  return folder
}

test('regression: an edge node does not take another one for home', async () => {
  const { url, authority, server } = await startCore({ unit: edgeUnit })
  const first = new Promise((resolve) => {
    server.once('upgrade', () => resolve('followed'))
    server.once('connection', (socket) => socket.once('close', () => resolve('left')))
  })
  const { log } = await site(folderWithCopy(), [url], authority.certificate)
  onTestFinished(() => log.stop())
  expect(await first).toBe('left')
})

test('regression: an edge node that cannot read what it has ends the line, not the process', async () => {
  const { url, authority, sockets } = await startCore()
  sockets.removeAllListeners('connection').on('connection', (socket) => socket.send('{"t":"known"}'))
  const cut = Promise.withResolvers<void>()
  const line = new CoreLink({
    ...{ edgeId: 'e_1', version: '1', key: await deviceKeyOf(await generateKeyPair({ extractable: false })) },
    ...{ urls: () => [url], authorities: () => authority.certificate },
    ...{ onState: () => {}, onTold: () => {}, onRefused: () => {}, onCut: cut.resolve },
    ...{ clock: new TestClock(), logger: createLogger({ level: 'silent' }) },
    versionGuard: { check: () => null, forget: () => {} },
    place: () => Promise.reject(shuttingDown()),
  })
  onTestFinished(() => line.stop())
  line.start()
  await cut.promise
})

test('regression: an edge node that home has removed takes nothing more, says why, and keeps what waits', async () => {
  const folder = folderWithCopy()
  const cut = await site(folder, [nowhere])
  expect(await cut.send('before')).toContain('pending')
  await cut.log.stop()
  const core = await startCore()
  const removed = await site(folder, [core.url], core.authority.certificate)
  await removed.told
  const reason = 'The core no longer accepts messages from this site: this edge node was removed.'
  expect(await removed.send('after')).toContain(reason)
  expect(() => removed.log.admit()).toThrow(reason)
  expect(coreLinkState(removed.log.state)).toMatchObject({
    waiting: 1,
    refused: expect.stringContaining(reason),
  })
  await removed.log.stop()
  // It knows that also where no line says so.
  const again = await site(folder, [nowhere])
  expect(await again.send('later')).toContain(reason)
  await again.log.stop()
})

test('an edge node does not follow a core that is too old, and queues messages until its update', async () => {
  const { url, authority, server, sockets } = await startCore()
  let coreVersion = '0.4.0'
  server.on('request', (_, response) =>
    response.end(JSON.stringify({ holdfast: coreVersion, node: { name: 'node1' } })),
  )
  const followed: string[] = []
  sockets.removeAllListeners('connection').on('connection', (socket) => {
    socket.once('message', () => followed.push(coreVersion))
    const stated = coreVersion === '0.4.0' ? {} : { version: coreVersion }
    socket.send(JSON.stringify({ t: 'hello', nonce: 'n', at: nowMs, ...stated }))
  })
  const { log, send, alerts } = await site(folderWithCopy(), [url], authority.certificate)
  onTestFinished(() => log.stop())
  await expect
    .poll(() => alerts.list(), guard)
    .toMatchObject([
      { code: 'version-gap', message: expect.stringContaining('node1 runs version 0.4.0, which is too old') },
    ])
  expect(await send('queued')).toContain('pending')

  coreVersion = '0.5.0'
  await expect.poll(() => followed, guard).toEqual(['0.5.0'])
  expect([alerts.list(), log.state.waiting]).toEqual([[], 1])
})

test.each([
  ['0.4.0', [], expect.stringContaining('The core runs version 0.4.0, which is too old')],
  ['0.5.0', ['say'], null],
])('a courier file for a core of %s has the frames %j', async (coreVersion, expected, refusal) => {
  const { log, send } = await site(folderWithCopy(5, coreVersion), [nowhere])
  onTestFinished(() => log.stop())
  await send('queued')
  const { frames, tooOld } = await log.carried.toCore('f_1')
  expect((await Array.fromAsync(frames)).map(({ t }) => t)).toEqual(['place', 'marks', ...expected])
  expect(tooOld).toEqual(refusal)
})

test('regression: an edge node that was getting all records again starts without a line', async () => {
  const { log, send } = await site(folderWithCopy(0), [nowhere])
  onTestFinished(() => log.stop())
  expect(await send('one')).toContain('pending')
})
