/** Node settings, inputs and the metrics token on a running node. */
import { execFile } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { inputKeys } from '@holdfast/api/contract/node-config'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { configKeys } from '../../src/config/config.ts'
import { runCommand } from '../command.ts'
import { freePort } from '../free-ports.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import { restart } from './restart-steps.ts'

const here = '127.0.0.1'
let node: TestNode

beforeAll(async () => {
  node = await startNode({ env: { HOLDFAST_PUBLIC_PORT: '8443' } })
})
afterAll(() => node[Symbol.asyncDispose]())

const api = () => node.owner.api.nodeConfig
const set = (key: string, value: string | number | null, expected?: string) =>
  api().set.mutate({ key, value: value === null ? null : String(value), expected })
const setting = async (key: string) => (await api().get.query()).settings.find((each) => each.key === key)
const input = async (key: string) => (await api().inputs.query()).inputs?.find((each) => each.key === key)
const path = () => join(node.dataDir, 'holdfast.json')
const file = () => readFileSync(path(), 'utf8')
const syslog = (port: number, text: string) =>
  promisify(execFile)('logger', ['--server', here, '--port', String(port), '--udp', '-p', 'user.err', text])

async function occupy(port: number): Promise<void> {
  const server = createServer().listen(port)
  await once(server, 'listening')
  onTestFinished(() => void server.close())
}

async function bindsUdp(port: number): Promise<void> {
  const socket = createSocket('udp4').bind(port)
  await once(socket, 'listening')
  socket.close()
}

test('the command line lists every setting with its source, and changes one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-node-config-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
  const [ca, password] = [join(folder, 'ca'), join(folder, 'password')]
  writeFileSync(ca, node.ca)
  writeFileSync(password, testPassword, { mode: 0o600 })
  await holdfast('login', '--url', node.url, '--user', ownerName, '--ca', ca, '--password-file', password)

  expect((await holdfast('node', 'set', 'hstsSeconds', '60')).out).toContain('after a restart')
  const { out } = await holdfast('node', 'settings', '--node', 'node1', '--json')
  const rows = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  expect(rows.map(({ key }) => key)).toEqual(configKeys)
  expect(Object.fromEntries(rows.map((row) => [row.key, row]))).toMatchObject({
    port: { source: 'flag', locked: true },
    publicPort: { value: 8443, source: 'variable', locked: true },
    hstsSeconds: { value: null, configured: 60, source: 'file', restartPending: true },
    maxConnectionsPerAddress: { source: 'default', locked: false },
  })
  expect(rows.filter(({ restartPending }) => restartPending)).toHaveLength(1)

  await holdfast('node', 'unset', 'hstsSeconds')
  expect(await setting('hstsSeconds')).toMatchObject({
    value: null,
    source: 'default',
    restartPending: false,
  })
  const audit = JSON.stringify(await node.owner.api.audit.search.query({ action: 'settings.node-changed' }))
  expect(audit).toMatch(/hstsSeconds.{1,20}(before\W+null\W+after\W+60|after\W+60\W+before\W+null)/)

  await set('requestTimeoutMs', 55_000)
  expect((await holdfast('node', 'restart')).err).toContain('confirmed the new settings: requestTimeoutMs')
  expect((await api().get.query()).trial).toBeNull()
  await set('requestTimeoutMs', null)
  await restart(node.owner.api, 'node1')
  expect(await setting('requestTimeoutMs')).toMatchObject({ value: 60_000 })
  await api().revert.mutate({})
  await eventually('the previous value', async () => {
    const row = await setting('requestTimeoutMs').catch(() => null)
    return row?.value === 55_000
  })
})

test.each([
  ['publicPort', '1', 'HOLDFAST_PUBLIC_PORT'],
  ['port', '8000', '--port'],
  ['etcdPath', '/bin/sh', 'runs this program'],
  ['uiDir', '/', 'locked'],
  ['__proto__', '1', 'no setting'],
  ['syslogPort', '70000', 'invalid'],
  ['logLevel', 'loud', 'invalid'],
  ['raftElectionMs', '100', 'at least 5 times'],
  ['requestTimeoutMs', '1000', 'must not exceed'],
  ['host', '192.0.2.1', 'does not have the address'],
  ['maxConnections', '1', 'lock you out'],
  ['maxConnectionsPerAddress', '1', 'lock you out'],
  ['mqttPort', '7444', 'peerPort'],
])('%s = %s is rejected and the file stays', async (key, value, message) => {
  await set('headersTimeoutMs', 9000)
  const before = file()
  await expect(set(key, value)).rejects.toThrow(message)
  expect(file()).toBe(before)
})

test('of 2 concurrent edits of a setting one is rejected; edits of different settings are both kept', async () => {
  const results = await Promise.allSettled([
    set('maxConnectionsPerAddress', 500, '1000'),
    set('maxConnectionsPerAddress', 600, '1000'),
    set('requestTimeoutMs', 50_000, '55000'),
  ])
  const rejected = results.filter((result) => result.status === 'rejected')
  expect(rejected.map(({ reason }) => reason.message)).toEqual([
    expect.stringContaining('Someone else changed'),
  ])
  expect(JSON.parse(file())).toMatchObject({
    maxConnectionsPerAddress: results[0].status === 'fulfilled' ? 500 : 600,
    requestTimeoutMs: 50_000,
  })
})

test('an invalid file is reported and not overwritten', async () => {
  const before = file()
  onTestFinished(() => writeFileSync(path(), before))
  writeFileSync(path(), '{"port": ')
  expect((await api().get.query()).fileError).toContain('not valid JSON')
  await expect(set('logFormat', 'json')).rejects.toThrow('not valid JSON')
  expect(file()).toBe('{"port": ')
})

test('only an owner changes trustedProxies, and a member reads nothing', async () => {
  const { nodeConfig } = (await node.newPerson({ role: 'installer' })).api
  await expect(nodeConfig.set.mutate({ key: 'trustedProxies', value: '10.0.0.1' })).rejects.toThrow(
    'Only an owner',
  )
  expect((await set('trustedProxies', '10.0.0.1, 10.1.0.0/16')).configured).toEqual([
    '10.0.0.1',
    '10.1.0.0/16',
  ])
  await expect((await node.newPerson()).api.nodeConfig.get.query()).rejects.toThrow('does not permit')
})

test('syslog is turned on, shows its senders, keeps its port if the new one is in use, and is turned off', async () => {
  const [port, taken] = [await freePort(), await freePort()]
  expect(await set('syslogPort', port)).toMatchObject({ value: port, restartPending: false })
  await syslog(port, 'Too early')
  const refused = await eventually('a refusal', async () => (await input('syslogPort'))?.refused[0] ?? false)
  expect(refused).toMatchObject({ address: here, reason: 'unknown-sender', count: 1 })

  await occupy(taken)
  await expect(set('syslogPort', taken)).rejects.toThrow(`Port ${taken} is already in use`)
  await bindsUdp(taken)

  const channel = await node.newChannel([])
  await node.owner.api.tokens.create.mutate({
    name: 'ups',
    channels: [channel],
    can: ['post', 'device'],
    networks: [here],
  })
  await syslog(port, 'On battery')
  await eventually('the alarm', async () =>
    (await node.owner.api.messages.page.query({ channel })).entries.some(({ body }) =>
      body?.includes('On battery'),
    ),
  )
  const shown = await input('syslogPort')
  expect(shown).toMatchObject({ state: 'listening', port, lastReceived: { address: here, program: 'ups' } })
  expect(JSON.stringify(shown)).not.toContain('battery')

  await set('syslogPort', 0)
  await expect(once(connect(port, here), 'connect')).rejects.toThrow('ECONNREFUSED')
})

test.each(inputKeys)('%s releases its port and opens it again', async (key) => {
  const port = await freePort()
  for (const value of [port, 0, port, null]) {
    await set(key, value)
    expect((await input(key))?.state).toBe(value ? 'listening' : 'off')
  }
})

test('a restart applies pending settings, and an input port that is in use raises an alert', async () => {
  const port = await freePort()
  await set('smtpPort', port)
  await set('hstsSeconds', 60)
  await node.stop()
  await occupy(port)
  await node.startAgain()
  expect(await setting('hstsSeconds')).toMatchObject({ value: 60, restartPending: false })
  await set('hstsSeconds', null)
  expect(await setting('hstsSeconds')).toMatchObject({ value: 60, source: 'default', restartPending: true })
  const alerts = async () => (await node.status()).alerts.map(({ code }) => code)
  expect(await input('smtpPort')).toMatchObject({ state: 'failed', error: expect.stringContaining('in use') })
  expect(await alerts()).toContain('input-port')
  await set('smtpPort', await freePort())
  expect(await alerts()).not.toContain('input-port')
})

test('logLevel applies immediately', async () => {
  const port = await freePort()
  await set('snmpPort', port)
  const refusalOf = async (from: string) => {
    const socket = createSocket('udp4').bind(0, from)
    socket.send('x', port, here, () => socket.close())
    await eventually('a refusal', async () => (await input('snmpPort'))?.refused[0]?.address === from)
  }
  await set('logLevel', 'error')
  await refusalOf('127.0.0.201')
  await set('logLevel', 'warn')
  await refusalOf('127.0.0.202')
  await eventually('the log line', async () => node.log.includes('127.0.0.202'))
  expect(node.log).not.toContain('127.0.0.201')
})

test('a generated metrics token works until it is replaced or revoked, and is not audited', async () => {
  const statusWith = async (token: string) =>
    (await node.http().call('/metrics', { headers: { authorization: `Bearer ${token}` } })).status
  const first = (await api().createMetricsToken.mutate({})).token
  expect(await statusWith(first)).toBe(200)
  const second = (await api().createMetricsToken.mutate({})).token
  expect([await statusWith(first), await statusWith(second)]).toEqual([401, 200])
  await api().revokeMetricsToken.mutate({})
  expect(await statusWith(second)).toBe(401)
  const audit = JSON.stringify(await node.owner.api.audit.search.query({ action: 'settings.node-changed' }))
  expect(audit).toContain('revoked')
  expect(audit).not.toContain(second)
})
