/**
 * The containers of services.yaml as processes of this machine: the same settings, HAProxy with the same configuration, loopback in the
 * place of the networks. services.packages.test.ts runs the containers themselves.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { createApi } from '@holdfast/api/client/api'
import { connectNode } from '@holdfast/api/client/node'
import { afterAll, beforeAll, expect, onTestFailed, test } from 'vitest'
import { parse } from 'yaml'
import { decodeGrantCode } from '../../apps/node/src/cluster/join/join-code.ts'
import { ask, upload } from '../../apps/node/test/file-client.ts'
import { freePort, freePorts } from '../../apps/node/test/free-ports.ts'
import {
  eventually,
  ownerName,
  type Person,
  startNode,
  type TestNode,
  testPassword,
} from '../../apps/node/test/harness.ts'
import { httpsCaller } from '../../apps/node/test/https-caller.ts'
import { Daemon, initialize, keepQuiet } from '../../apps/node/test/node-process.ts'
import { needs } from '../test/programs.ts'

const source = (name: string) => readFileSync(join(import.meta.dirname, name), 'utf8')
const publicName = 'chat.example.lan'
interface Container {
  environment: Record<string, string>
  secrets?: string[]
}
const containers: Record<string, Container> = parse(
  source('services.yaml')
    .replaceAll(/\$\{HOLDFAST_PUBLIC_NAMES[^}]*\}/g, `${publicName},log`)
    .replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1'),
  { merge: true },
).services
const isGateway = (name: string) => name.startsWith('gateway-')
const workers = Object.keys(containers).filter((name) => name !== 'log' && !isGateway(name))

const haproxyProgram = '/usr/sbin/haproxy'
const root = mkdtempSync(join(tmpdir(), 'holdfast-services-'))
const codeFile = join(root, 'gateway-code')
const ui = join(root, 'ui')
const onLoopback: Record<string, string> = {
  HOLDFAST_TRUSTED_PROXIES: '127.0.0.1',
  HOLDFAST_CLUSTER_ADDRESS: '127.0.0.1',
  HOLDFAST_GATEWAY_CODE_FILE: codeFile,
}
const settingsOf = (name: string): Record<string, string> => {
  const { environment = {} } = containers[name] ?? {}
  const moved = Object.entries(environment).map(([key, value]) => [key, onLoopback[key] ?? value])
  return { ...Object.fromEntries(moved), ...(name === 'ui' && { HOLDFAST_UI_DIR: ui }) }
}

let core: TestNode
let owner: Person
let haproxy: ChildProcess
let port = 0
const services = new Map<string, Daemon>()
const gateways = new Map<string, { dataDir: string; port: number; daemon: Daemon }>()

const startGateway = async (name: string) => {
  const gateway = gateways.get(name)!
  gateway.daemon = new Daemon(gateway.dataDir, ['--port', String(gateway.port)], { env: settingsOf(name) })
  await gateway.daemon.started()
}
const startHaproxy = async () => {
  const [own = 0] = await freePorts(1)
  port = own
  let text = source('haproxy.cfg')
    .replaceAll(/^ +(chroot|user|group) .*\n/gm, '')
    .replace('maxconn 20000', 'maxconn 1000')
    .replace('bind :443', `bind 127.0.0.1:${port}`)
    .replaceAll('/run/haproxy/admin.sock', join(root, 'haproxy.sock'))
  for (const [name, gateway] of gateways)
    text = text.replaceAll(new RegExp(`(server ${name}\\S*) \\S+`, 'g'), `$1 127.0.0.1:${gateway.port}`)
  writeFileSync(join(root, 'haproxy.cfg'), text)
  haproxy = spawn(haproxyProgram, ['-db', '-f', join(root, 'haproxy.cfg')], { stdio: 'ignore' })
  await eventually('HAProxy hands on to a gateway', async () => {
    const answer = await caller()
      .call('/readyz')
      .catch(() => null)
    return answer?.status === 200
  })
}
const tellHaproxy = async (line: string): Promise<void> => {
  const socket = connect(join(root, 'haproxy.sock'))
  socket.end(`${line}\n`)
  await once(socket.resume(), 'close')
}

beforeAll(async () => {
  needs(haproxyProgram, 'haproxy')
  const dataDir = join(root, 'data')
  mkdirSync(ui)
  writeFileSync(join(ui, 'index.html'), '<!doctype html><title>The pages</title>')
  // They wait for the process that has the log, as containers start in any order.
  for (const name of workers)
    services.set(name, new Daemon(dataDir, ['--port', String(await freePort())], { env: settingsOf(name) }))
  const names = { facility: 'Test', nodeName: 'node1', admin: ownerName, password: testPassword }
  await initialize({ dataDir, ...names }, { env: settingsOf('log') })
  core = await startNode({ dataDir, setUp: false, env: settingsOf('log') })
  await Promise.all([...services.values()].map((daemon) => daemon.started()))
  owner = await core.signIn(ownerName)
  const { code } = await owner.api.grants.create.mutate({
    call: { action: 'edges.invite', input: { name: 'gateway', isNumbered: true } },
    uses: 10,
  })
  writeFileSync(codeFile, `${code}\n`, { mode: 0o600 })
  const all = Object.keys(containers).filter(isGateway)
  const ports = await freePorts(all.length)
  for (const [i, name] of all.entries()) {
    const gateway = { dataDir: join(root, name), port: ports[i] ?? 0 }
    mkdirSync(gateway.dataDir)
    keepQuiet(gateway.dataDir)
    gateways.set(name, gateway as never)
  }
  await Promise.all(all.map(startGateway))
  await startHaproxy()
})
afterAll(async () => {
  haproxy?.kill('SIGKILL')
  for (const { daemon } of gateways.values()) await daemon?.end('SIGKILL')
  await core?.[Symbol.asyncDispose]()
  for (const daemon of services.values()) await daemon.end('SIGKILL')
  rmSync(root, { recursive: true, force: true })
})

/** The facility as clients see it: HAProxy, and nothing behind it. */
const outside = () => ({ port, ca: core.ca }) as TestNode
let callers = 0
/** Each has an address of its own. */
function caller() {
  callers += 1
  return httpsCaller({ port: () => port, ca: () => core.ca, localAddress: `127.1.9.${callers}` })
}
const apiOf = (token?: string) =>
  createApi({
    urls: [`https://127.0.0.1:${port}`],
    fetch: caller().fetch,
    prove: async () => ({ kind: 'password', password: testPassword }),
    ...(token !== undefined && { token }),
  })
async function signIn(name: string): Promise<Person> {
  const login = await apiOf().auth.login.mutate({ name, password: testPassword })
  const { token = '', sessionId, person } = login
  return { id: person.id, name, password: testPassword, token, sessionId, api: apiOf(token) }
}

test('every service answers from its own process, also through a gateway', async () => {
  const { api } = await signIn(ownerName)
  const { id } = await api.people.add.mutate({
    name: 'anna',
    role: 'member',
    password: testPassword,
  })
  const anna = await signIn('anna')
  const { id: channel } = await api.channels.create.mutate({ name: 'harbour', kind: 'group', members: [id] })
  expect(await anna.api.messages.post.mutate({ channel, text: 'hello' })).toMatchObject({ seq: 1 })
  expect((await anna.api.messages.page.query({ channel })).entries).toHaveLength(1)
  const file = await upload(outside(), anna, Buffer.from('a chart'), { name: 'chart.txt' })
  expect((await ask(outside(), anna, `/files/${file}`))?.body.toString()).toBe('a chart')
  expect((await api.devices.list.query({})).rows).toEqual([])
  expect((await api.presence.list.query()).map(({ person }) => person)).toContain(id)
  const { rows } = await api.audit.search.query({})
  expect(rows.map(({ action }) => action)).toContain('person.added')
  // The owner signed in at the node itself, which handed that on: not for itself.
  expect(rows.map(({ remote }) => remote)).toContainEqual(expect.stringMatching(/^127\.1\./))
  expect(await api.discovery.dns.query()).toBeDefined()
  expect((await caller().call('/')).body).toContain('The pages')
  const asked = workers.filter((name) => !services.get(name)?.log.includes('"level":50'))
  expect(asked).toEqual(workers)
})

test('regression: a batch is answered by its service, and refused as a whole when it is for several', async () => {
  const batch = (calls: string) =>
    caller().call(`/trpc/${calls}?batch=1&input=${encodeURIComponent('{"0":{},"1":{}}')}`, {
      headers: { authorization: `Bearer ${owner.token}` },
    })
  expect((await batch('people.list,groups.list')).status).toBe(200)
  for (const calls of ['people.list,devices.list', 'overview.status%2Cdevices.list'])
    expect(await batch(calls)).toMatchObject({
      status: 400,
      body: expect.stringContaining('Send them separately'),
    })
})

test('regression: gateways have the public names of their node, and passkeys work there', async () => {
  const socket = connectTls({ port, host: '127.0.0.1', servername: publicName, ca: core.ca })
  await once(socket, 'secureConnect')
  socket.destroy()
  expect(await apiOf().factors.passkeyRequest.mutate({ host: publicName })).toMatchObject({
    rpId: publicName,
  })
  expect(await apiOf().terminals.ask.mutate()).toMatchObject({ host: publicName })
})

test('regression: a grant is carried out although another process has its service', async () => {
  const { id } = await owner.api.people.add.mutate({ name: 'dora', role: 'member', password: testPassword })
  const { code } = await owner.api.grants.create.mutate({
    call: { action: 'people.setRole', input: { id, role: 'auditor' } },
  })
  await apiOf().grants.use.mutate({ secret: decodeGrantCode(code).secret })
  expect(await owner.api.people.get.query({ id })).toMatchObject({ role: 'auditor' })
})

test('regression: who is locked out by one process is shown so by another, until they are let in again', async () => {
  const { id } = await owner.api.people.add.mutate({ name: 'emil', role: 'member', password: testPassword })
  const { auth } = apiOf()
  const guess = () => auth.login.mutate({ name: 'emil', password: 'wrong' }).catch(({ code }) => code)
  await eventually('the account is locked', async () => (await guess()) === 'locked-out')
  const lockedUntil = async () => (await owner.api.people.get.query({ id })).lockedUntil
  await expect.poll(lockedUntil).toEqual(expect.any(Number))
  await owner.api.people.unlock.mutate({ id })
  expect(await lockedUntil()).toBeNull()
})

test('regression: the overview counts what the other processes and the gateways do', async () => {
  const status = () => owner.api.overview.status.query()
  expect((await status()).auditEvents).toBeGreaterThan(0)
  const clients = [core.url, `https://127.0.0.1:${port}`].map((url) => core.sdk(owner, { urls: [url] }))
  await eventually('both are counted', async () => (await status()).sample.connections === 2)
  for (const client of clients) client.close()
})

test('a service whose process ends is missed, its clients are told so, and it answers again when it is back', async () => {
  await services.get('messaging')?.end('SIGKILL')
  const alerts = async () => (await owner.api.overview.status.query()).alerts.map(({ message }) => message)
  await eventually('it is missed', async () => (await alerts()).some((each) => each.includes('messaging')))
  const { id: channel } = await owner.api.channels.direct.mutate({ person: ownerName })
  const away = 'the messaging service is not running'
  await expect(owner.api.messages.page.query({ channel })).rejects.toThrow(away)
  await expect(core.sdk(owner, { firstAttempts: 3 }).live()).rejects.toThrow(away)
  const again = new Daemon(core.dataDir, ['--port', String(await freePort())], {
    env: settingsOf('messaging'),
  })
  services.set('messaging', again)
  await again.started()
  expect(await owner.api.messages.post.mutate({ channel, text: 'back' })).toMatchObject({ seq: 1 })
  expect((await alerts()).filter((each) => each.includes('messaging'))).toEqual([])
})

test('while messages are sent, one gateway is drained and the other killed: none is lost or doubled', async () => {
  const people: Person[] = []
  for (const name of ['ben', 'carla']) {
    await owner.api.people.add.mutate({ name, role: 'member', password: testPassword })
    people.push(await signIn(name))
  }
  const { id: channel } = await owner.api.channels.create.mutate({
    name: 'pumps',
    kind: 'group',
    members: people.map(({ id }) => id),
  })
  const clients = people.map((person) =>
    connectNode({
      urls: [`https://127.0.0.1:${port}`],
      ca: core.ca,
      token: person.token,
      backoff: { baseMs: 50, maxMs: 500 },
    }),
  )
  const heard = clients.map(() => new Map<string, number>())
  for (const [i, client] of clients.entries())
    client.on('entry', ({ body, seq }) => void heard[i]?.set(body, seq))
  // A client begins with what comes from now on, and its gateway may not have heard of the channel yet.
  await eventually('both have the channel', async () =>
    clients.every(({ channels }) => channels.has(channel)),
  )
  let isOver = false
  const sent: string[] = []
  const talking = clients.map(async (client, i) => {
    for (let n = 0; !isOver; n++) {
      const body = `${i}-${n}`
      await client.send(channel, body)
      sent.push(body)
      await sleep(5)
    }
  })
  const talks = async () => {
    const before = sent.length
    await eventually('both go on', async () => sent.length > before + 40)
  }
  await talks()
  await tellHaproxy('set server gateways/gateway-1 state drain')
  expect(await gateways.get('gateway-1')?.daemon.end('SIGTERM')).toBe(0)
  await talks()
  await startGateway('gateway-1')
  await tellHaproxy('set server gateways/gateway-1 state ready')
  await gateways.get('gateway-2')?.daemon.end('SIGKILL')
  await talks()
  isOver = true
  await Promise.all(talking)
  const missing = () => heard.map((got) => sent.filter((body) => !got.has(body)))
  await expect.poll(missing).toEqual([[], []])
  // Each has one place, the same for both.
  expect(new Set(heard[0]?.values()).size).toBe(sent.length)
  expect(heard[1]).toEqual(new Map([...(heard[1] ?? [])].map(([body]) => [body, heard[0]?.get(body)])))
  const head = (await owner.api.channels.get.query({ id: channel })).head
  expect(head).toBe(sent.length)
  for (const client of clients) client.close()
})

test('while the process with the log restarts, gateways take nothing, clients keep it, and the other processes begin again', async () => {
  const anna = await signIn('anna')
  const { id: channel } = await owner.api.channels.direct.mutate({ person: 'anna' })
  const client = connectNode({
    ...{ urls: [`https://127.0.0.1:${port}`], ca: core.ca, token: anna.token },
    backoff: { baseMs: 50, maxMs: 500 },
  })
  await client.send(channel, 'before')
  await core.stop()
  const kept = client.send(channel, 'meanwhile')
  // The balancer may have another one for it.
  await eventually('its gateway lets the client go', async () => client.state === 'waiting')
  await core.startAgain()
  expect(await kept).toMatchObject({ seq: 2 })
  onTestFailed(() => {
    for (const [name, { hasEnded, log }] of services)
      console.error(`${name} ${hasEnded ? 'exited' : 'is running'}:\n${log.slice(-2000)}`)
  })
  await eventually('every service is back', async () => {
    const { alerts } = await owner.api.overview.status.query()
    return alerts.every(({ code }) => code !== 'services')
  })
  expect((await owner.api.messages.page.query({ channel })).entries).toHaveLength(2)
  client.close()
})

test('regression: a new CA still permits the name of a container', async () => {
  const { publicNames } = await owner.api.ca.replace.mutate({
    domain: 'test.internal',
    publicNames: [publicName],
  })
  expect(publicNames).toEqual(expect.arrayContaining([publicName, 'log']))
})
