import { generateKeyPairSync } from 'node:crypto'
import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { expect, onTestFinished, test } from 'vitest'
import { FacilityTime } from '../../../../log/facility-time.ts'
import { createLogger } from '../../../../platform/logger.ts'
import { commandTypes } from '../../../../state/commands.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import { idOf, owner, TestMachine } from '../../../../state/machine-fixture.ts'
import { TestClock } from '../../../../trust/clock-fixture.ts'
import { DpopVerifier } from '../../../../trust/dpop.ts'
import { newSessionToken } from '../../../../trust/tokens.ts'
import { SessionGuard } from '../session-guard.ts'
import { BrowserFailover, failoverTokenMs } from './browser-failover.ts'

const [anna, sessionId, laptop] = [idOf('p', 2), idOf('s', 7), idOf('d', 5)]
const page = 'https://10.0.0.1:7443'
const remote = '10.0.0.99'
const newKey = async () => deviceKeyOf(await generateKeyPair({ extractable: false }))
const newCaKey = () =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .privateKey.export({ type: 'pkcs8', format: 'pem' })
    .toString()

/** A token that node 1 has issued, and node 2 to present it at. */
async function failedOver() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  machine.db.exec("UPDATE node SET address = '10.0.0.' || substr(id, 3), httpsPort = 7443, version = '0.4.0'")
  machine.restart()
  const clock = new TestClock()
  const session = {
    id: sessionId,
    personId: anna,
    tokenHash: newSessionToken().hash,
    deviceId: null,
    userAgent: '',
    remote,
    expiresAt: 1e15,
  }
  machine.apply([[commandTypes.control, 'session.create', owner, session]], clock.now())
  const { directory } = machine.machine
  const cluster = { caKey: newCaKey(), isIssuerAlive: true, audited: [] as string[] }
  const at = (nodeId: string) =>
    new BrowserFailover({
      directory,
      nodeId,
      clock,
      caKey: () => cluster.caKey,
      certificateOf: () => '',
      isAlive: () => cluster.isIssuerAlive,
    })
  const guard = new SessionGuard({
    directory,
    failover: at('n_2'),
    dpop: new DpopVerifier(clock, (thumbprint) => directory.devicesByThumbprint.get(thumbprint)?.id ?? null),
    security: { refused: (_who, what) => void cluster.audited.push(what) },
    clock: new FacilityTime({ clock, logger: createLogger({ level: 'silent' }) }),
  })
  const key = await newKey()
  const issue = (origin: string) =>
    at('n_1').issue({ thumbprint: key.thumbprint, origin }, { sessionId, remote })
  const { token = '', nodes } = issue(page) ?? {}
  const prove = (by: DeviceKey, path: string, nonce?: string) =>
    by.proof({
      htm: 'GET',
      htu: `https://10.0.0.2:7443${path}`,
      token,
      atMs: clock.now(),
      ...(nonce && { nonce }),
    })
  const path = '/trpc/auth.me'
  const call = async (changes: { proof?: string | null; pageOrigin?: string | undefined } = {}, by = key) =>
    guard.authenticate(
      {
        token,
        viaCookie: false,
        method: 'GET',
        path,
        pageOrigin: page,
        proof: await prove(by, path),
        ...changes,
      },
      { remote },
    )
  const connect = async (by = key) =>
    guard.authenticateSocket({
      token,
      nonce: 'n',
      remote,
      pageOrigin: page,
      proof: await prove(by, '/client/v1', 'n'),
    })
  return { machine, clock, cluster, key, nodes, issue, call, connect, prove: () => prove(key, path) }
}

const rejected = { code: 'proof-invalid' }

test('another member accepts the token with a proof of its key', async () => {
  const { call, connect, nodes } = await failedOver()
  expect(nodes).toMatchObject([{ name: 'node2', url: 'https://10.0.0.2:7443' }])
  expect(await call()).toMatchObject({ sessionId, personId: anna, deviceId: null })
  expect(await connect()).toMatchObject({ sessionId })
})

test('a copied token is useless without the key, and so is a copied proof', async () => {
  const { call, connect, prove, cluster } = await failedOver()
  await expect(call({ proof: null })).rejects.toMatchObject(rejected)
  await expect(call({}, await newKey())).rejects.toMatchObject(rejected)
  await expect(connect(await newKey())).rejects.toMatchObject(rejected)
  const proof = await prove()
  await call({ proof })
  await expect(call({ proof })).rejects.toThrow('already been used')
  expect(cluster.audited).toEqual(['proof', 'proof', 'proof', 'proof'])
})

test.each([
  undefined,
  'null',
  'https://evil.example',
  'http://10.0.0.1:7443',
  'https://10.0.0.1:8443',
  'https://10.0.0.1:7443/',
])('the origin %s neither gets nor uses a token', async (pageOrigin) => {
  const { call, issue } = await failedOver()
  expect(issue(pageOrigin ?? '')).toBeNull()
  await expect(call({ pageOrigin })).rejects.toMatchObject(rejected)
})

test('a token is valid only for its own origin and cluster', async () => {
  const { call, cluster } = await failedOver()
  await expect(call({ pageOrigin: 'https://10.0.0.2:7443' })).rejects.toMatchObject(rejected)
  cluster.caKey = newCaKey()
  await expect(call()).rejects.toMatchObject(rejected)
})

test.each([
  ['session.end', { id: sessionId, reason: '' }],
  ['person.suspend', { id: anna }],
  ['person.endSessions', { id: anna }],
])('%s ends the token', async (command, payload) => {
  const { machine, call, connect } = await failedOver()
  machine.control(command, payload)
  await expect(call()).rejects.toMatchObject({ code: 'session-ended' })
  await expect(connect()).rejects.toMatchObject({ code: 'session-ended' })
})

test('an old token is valid only while its issuer is down', async () => {
  const { call, clock, cluster } = await failedOver()
  clock.advance(failoverTokenMs + 1)
  await expect(call()).rejects.toThrow('expired')
  cluster.isIssuerAlive = false
  expect(await call()).toMatchObject({ sessionId })
})

test('where policy demands an approved device, its key signs the proof', async () => {
  const { machine, connect } = await failedOver()
  const key = await newKey()
  const device = {
    id: laptop,
    personId: anna,
    name: 'laptop',
    platform: '',
    publicKey: '{}',
    thumbprint: key.thumbprint,
  }
  machine.control('device.enrol', { ...device, certificate: null })
  await expect(connect(key)).rejects.toMatchObject(rejected)
  machine.control('device.approve', {
    id: laptop,
    certificate: { pem: 'pem', serial: '02', expiresAt: 1e15 },
  })
  machine.control('settings.update', {
    version: facilitySettings(machine.machine.directory).version,
    policy: { deviceRequired: true },
    facility: null,
  })
  await expect(connect()).rejects.toMatchObject({ code: 'device-required' })
  expect(await connect(key)).toMatchObject({ deviceId: laptop })
  machine.control('device.revoke', { id: laptop, reason: '' })
  await expect(connect(key)).rejects.toMatchObject({ code: 'device-revoked' })
})
