/** Pagers, chats and equipment at a node that cannot deliver: directly, and through a relay, a gateway, an edge node and HAProxy. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Api, createApi } from '@holdfast/api/client/api'
import { createNodeFetch } from '@holdfast/api/client/node'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest'
import { always } from '../guarantees/duty/plans.ts'
import { eventually } from '../harness.ts'
import { Daemon, holdfast } from '../node-process.ts'
import { type Credential, type EventLog, type NtfyEvent, Phone, visibleAfter } from '../pager-client.ts'
import { RawClient } from '../raw-client.ts'
import { openDoor } from './door.ts'
import { hub, Lab } from './lab.ts'
import { LabCluster } from './lab-cluster.ts'
import type { LabNode } from './lab-node.ts'

const syslogPort = 5514
const ack = { withinMs: 600_000, from: 'all' } as const
const noticeTitle = 'Alarms may not reach this phone'
const hubPorts = { relay: 8001, gateway: 8002, edge: 8003, haproxy: 8004 }

let lab: Lab
let cluster: LabCluster
let ca: string
let token: string
let channel: string
const users = {
  ana: { id: '', token: '' },
  outsider: { id: '', token: '' },
  ben: { id: '', token: '' },
  cara: { id: '', token: '' },
  dora: { id: '', token: '' },
}
/** By host or by the name of a program in the hub. */
const doors = new Map<string, number>()
const daemons = new Map<string, Daemon>()

const urlOf = (door: string) => `https://127.0.0.1:${doors.get(door)}`
const apiAt = (door: string, as = token): Api =>
  createApi({
    ...{ urls: [urlOf(door)], fetch: createNodeFetch({ ca }), ...(as && { token: as }) },
    prove: async () => ({ kind: 'password', password: cluster.admin.password }),
  })
const signIn = (name: string) =>
  apiAt('hf1', '').auth.login.mutate({ name, password: cluster.admin.password })
const phoneAt = (door: string, pager: Credential) => new Phone({ url: urlOf(door), ca }, pager)
const get = (door: string, path: string) => phoneAt(door, { topic: '', user: '', password: '' }).get(path, {})
const othersThan = (node: LabNode) => cluster.nodes.filter((each) => each !== node).map(({ host }) => host)
const syslog = (host: string, port: number, text: string) =>
  lab.run(hub, [
    'logger',
    '--server',
    host,
    '--port',
    String(port),
    '--tcp',
    '-p',
    'user.crit',
    '-t',
    'ups',
    text,
  ])

async function addPager(user: keyof typeof users): Promise<Credential> {
  const pager = await apiAt('hf1', users[user].token).pagers.add.mutate({ name: `Phone ${++pagers}` })
  await apiAt('hf1').devices.approve.mutate({ id: pager.id })
  await cluster.settled()
  return pager
}
let pagers = 0

/** Reconnects with its cursor, as the app does. */
async function follow(phone: Phone, how: 'stream' | 'socket' = 'stream') {
  const streams: EventLog[] = [await eventually('the pager connects', () => phone[how]().catch(() => null))]
  const events = () =>
    streams.flatMap((each) => each.events).filter(({ event }) => event.startsWith('message'))
  let isConnecting = false
  const timer = setInterval(async () => {
    if (isConnecting || !streams.at(-1)?.isClosed) return
    isConnecting = true
    const next = await phone[how](events().at(-1)?.id).catch(() => null)
    if (next) streams.push(next)
    isConnecting = false
  }, 200)
  onTestFinished(() => clearInterval(timer))
  const until = (matches: (event: NtfyEvent) => boolean) =>
    eventually(`the event ${matches}`, async () => events().find(matches))
  await until(({ title }) => title === 'Holdfast')
  return { streams, events, until, visible: () => visibleAfter(events()) }
}

async function chatAt(door: string, user: keyof typeof users): Promise<RawClient> {
  const client = await RawClient.open(doors.get(door) ?? 0, ca)
  onTestFinished(() => client.terminate())
  await client.authenticate(users[user].token)
  return client
}

/** Posts an alarm at a healthy node, and cancels it after the test. */
async function raise(door: string, text: string): Promise<number> {
  const post = () => apiAt(door).messages.post.mutate({ channel, text, ack, id: text.replaceAll(/\W/g, '-') })
  const { seq } = await eventually('the others store an alarm', () => post().catch(() => null))
  onTestFinished(async () => void (await cluster.command('acks', 'ops', String(seq), '--cancel')))
  return seq
}

async function blockRaft(...nodes: LabNode[]): Promise<() => Promise<unknown>> {
  const rules = `table inet raft {
    chain input { type filter hook input priority 0; tcp dport 7446 drop; tcp sport 7446 drop; }
  }`
  await Promise.all(nodes.map(({ host }) => lab.run(host, ['nft', '-f', '-'], rules)))
  const heal = () =>
    Promise.allSettled(nodes.map(({ host }) => lab.run(host, ['nft', 'delete table inet raft'])))
  healers.push(heal)
  return heal
}
const healers: (() => unknown)[] = []

async function startInHub(name: 'relay' | 'gateway' | 'edge'): Promise<void> {
  const [api, dataDir, within] = [apiAt('hf1'), join(lab.folder, name), lab.within(hub)]
  const env: Record<string, string> = {}
  if (name === 'gateway') {
    const input = { name, channels: null, isNumbered: true }
    const { code } = await api.grants.create.mutate({ call: { action: 'edges.invite', input } })
    env.HOLDFAST_GATEWAY_CODE_FILE = join(lab.folder, 'gateway-code')
    writeFileSync(env.HOLDFAST_GATEWAY_CODE_FILE, code, { mode: 0o600 })
  } else {
    const { code } = await api.edges.invite.mutate({
      name,
      channels: name === 'edge' ? [channel] : null,
      isRelay: name === 'relay',
    })
    const joined = await holdfast(['edge', 'join', code, '--data', dataDir, '--node', name], { within })
    expect(joined.code, joined.stderr).toBe(0)
  }
  await startDaemon(name, env)
}

async function startDaemon(name: keyof typeof hubPorts, env: Record<string, string> = {}): Promise<void> {
  const daemon = new Daemon(join(lab.folder, name), ['--port', String(hubPorts[name])], {
    within: lab.within(hub),
    env,
  })
  daemons.set(name, daemon)
  await daemon.started()
}

function startHaproxy(): void {
  const config = readFileSync(
    join(import.meta.dirname, '../../../../appliance/compose/haproxy-cluster.cfg'),
    'utf8',
  )
    .replaceAll(/^ +(chroot|user|group) .*\n/gm, '')
    .replace('maxconn 20000', 'maxconn 200')
    .replace('bind :443', `bind :${hubPorts.haproxy}`)
    .replaceAll(/192\.0\.2\.(\d)/g, (_, n) => lab.address(`hf${n}`))
  writeFileSync(join(lab.folder, 'haproxy.cfg'), config)
  lab.spawn(hub, ['/usr/sbin/haproxy', '-db', '-f', join(lab.folder, 'haproxy.cfg')], { stdio: 'ignore' })
}

beforeAll(async () => {
  lab = await Lab.create({ nodes: 3 })
  const flags = ['--syslog-port', String(syslogPort), '--trusted-proxies', lab.address(hub)]
  cluster = await LabCluster.create(lab, { flags })
  ca = cluster.nodes[0]?.ca ?? ''
  for (const host of lab.nodes) doors.set(host, await openDoor(lab, lab.address(host), 7443))
  for (const [name, port] of Object.entries(hubPorts)) doors.set(name, await openDoor(lab, '127.0.0.1', port))
  const { password } = cluster.admin
  token = (await signIn(cluster.admin.name)).token ?? ''
  const api = apiAt('hf1')
  for (const name of ['ana', 'outsider', 'ben', 'cara', 'dora'] as const) {
    await api.people.add.mutate({ name, role: 'member', kind: 'person', password })
    const session = await signIn(name)
    users[name] = { id: session.person.id, token: session.token ?? '' }
  }
  channel = (await api.channels.create.mutate({ name: 'ops', kind: 'group', members: [users.ana.id] })).id
  const unreplicated = await api.channels.create.mutate({
    name: 'plant',
    kind: 'group',
    members: [users.ben.id],
  })
  await api.tokens.create.mutate({
    ...{
      name: 'ups',
      channels: [channel, unreplicated.id],
      can: ['post', 'device'],
      networks: [lab.address(hub)],
    },
  })
  await Promise.all((['relay', 'gateway', 'edge'] as const).map(startInHub))
  startHaproxy()
}, 600_000)

afterEach(async () => {
  for (const heal of healers.splice(0)) await heal()
  await lab.healAll()
  await cluster.agreed()
})

afterAll(async () => {
  for (const daemon of daemons.values()) await daemon.end('SIGKILL')
  await lab?.[Symbol.asyncDispose]()
})

test('a node without Raft releases its pagers, tells those that return once, and does not count them as reachable', async () => {
  const [isolated] = cluster.nodes as [LabNode]
  const [pager, socketPager] = [await addPager('ana'), await addPager('ana')]
  const phone = await follow(phoneAt('hf1', pager))
  const socket = await follow(phoneAt('hf1', socketPager), 'socket')
  const reachable = async () => {
    const { recipients } = await apiAt('hf2').alarms.recipients.query({ channel, seq })
    return recipients[0]?.reachable
  }
  const seq = await raise('hf2', 'Smoke')
  await expect.poll(reachable).toBe('pager')
  const heal = await blockRaft(isolated)
  await raise('hf2', 'Fire')
  for (const each of [phone, socket]) await each.until(({ title }) => title === noticeTitle)
  expect([(await get('hf1', '/readyz')).status, (await get('hf1', '/readyz/writable')).status]).toEqual([
    200, 503,
  ])
  await expect.poll(reachable).toBeNull()

  // The app tries the next address of a name only if it gets no response.
  const headers = { host: 'localhost', 'user-agent': 'ntfy/1.25.0 (fdroid; Android 14; SDK 34)' }
  const appAt = (door: string) => new Phone({ url: urlOf(door), ca, headers }, pager)
  const [app, smoke] = [appAt('hf1'), await phone.until(({ message }) => message === 'Smoke')]
  const welcome = await phone.until(({ title }) => title === 'Holdfast')
  for (const request of [
    () => app.stream(smoke.id),
    () => app.socket(welcome.id),
    () => app.poll(smoke.id),
    () => app.press(smoke),
  ])
    await expect(request()).rejects.toMatchObject({ code: 'ECONNRESET' })
  expect(await appAt('hf2').poll(smoke.id)).toContainEqual(expect.objectContaining({ message: 'Fire' }))

  // The peer link still works, so an alarm that only the isolated node has received rings elsewhere.
  const elsewhere = await chatAt('hf2', 'ana')
  await syslog(lab.address('hf1'), syslogPort, 'Only here')
  await elsewhere.next('unstored', ({ alarms }) => alarms.length === 1)
  await syslog(lab.address('hf2'), syslogPort, 'Only here')
  await elsewhere.next('unstored', ({ alarms }) => alarms.length === 0)

  for (const each of [phone, socket]) {
    await eventually('a second release', async () => each.streams[2]?.events.length)
    expect(each.events().filter(({ title }) => title === noticeTitle)).toHaveLength(1)
  }
  const returned = await eventually('an app without another node is accepted', () =>
    app.stream(smoke.id).catch(() => null),
  )
  await returned.until(({ title }) => title === noticeTitle)
  const earlier = phone.events()
  const moved = await phoneAt('hf2', pager).stream(earlier.at(-1)?.id)
  await moved.until('Fire')
  const titles = () =>
    visibleAfter([...earlier, ...moved.events])
      .map(({ title }) => title)
      .join()
  expect(titles()).not.toContain(noticeTitle)
  // Unstored alarms stay on the phone while their node is unreachable.
  await heal()
  await eventually('the unstored alarm is cleared', async () => !titles().includes('Not yet stored'))
})

test('a brief fault rings a colleague only if the packets to the holder’s pagers are dropped', async () => {
  const api = apiAt('hf1')
  // These addresses lead to the first node and to the relay, so their packets can be dropped alone.
  const lossy = [lab.address('hf1').replace(/\d+$/, '101'), '127.0.0.2'] as const
  await lab.run('hf1', ['ip', 'addr', 'add', `${lossy[0]}/24`, 'dev', 'eth0'])
  doors.set('lossy', await openDoor(lab, lossy[0], 7443))
  doors.set('lossy relay', await openDoor(lab, lossy[1], hubPorts.relay))
  // Ana still has connected pagers from the previous test.
  const holders = ['ben', 'cara', 'dora'] as const
  for (const holder of holders) {
    const members = [holder, 'outsider']
    const { id } = await api.channels.create.mutate({ name: `gas-${holder}`, kind: 'group', members })
    const role = await api.duty.create.mutate({ name: `duty-${holder}`, channel: id, timeZone: 'UTC' })
    await api.duty.update.mutate({ role: role.id, shifts: always(holder) })
    onTestFinished(async () => void (await api.channels.archive.mutate({ id })))
  }
  await follow(phoneAt('hf1', await addPager('ben')))
  await follow(phoneAt('relay', await addPager('cara')))
  await follow(phoneAt('lossy', await addPager('dora')))
  await follow(phoneAt('lossy', await addPager('dora')), 'socket')
  await follow(phoneAt('lossy relay', await addPager('dora')))
  const colleague = await follow(phoneAt('hf2', await addPager('outsider')))
  const rules = `table inet lossy { chain input { type filter hook input priority 0; ip saddr { ${lossy} } drop; }; }`
  await lab.run(hub, ['nft', '-f', '-'], rules)
  healers.push(() => lab.run(hub, ['nft', 'delete table inet lossy']))

  const targets = []
  for (const holder of holders) {
    const fault = { channel: `gas-${holder}`, alarmKey: 'gas' }
    const alarm = { ...fault, text: `Gas for ${holder}`, ack: { ...ack, from: 'any' } } as const
    targets.push({ channel: fault.channel, seq: (await api.messages.post.mutate(alarm)).seq })
    if (holder === 'dora') await api.messages.post.mutate({ ...fault, text: 'Gas normal', allClear: true })
  }
  const rung = () => colleague.events().flatMap(({ priority = 0, message }) => (priority > 3 ? message : []))
  await expect.poll(rung, { timeout: 120_000 }).toEqual(['Gas for dora'])
  const receivers = async (target: { channel: string; seq: number }) => {
    const { events, people } = await api.alarms.timeline.query(target)
    return events.flatMap((each) =>
      each.event === 'delivered' ? each.people.map((n) => people[n]?.name) : [],
    )
  }
  await expect.poll(() => Promise.all(targets.map(receivers))).toEqual([['ben'], ['cara'], ['outsider']])
})

const faults = {
  partition: (node: LabNode) => lab.cut(node.host, othersThan(node)),
  'power loss': (node: LabNode) => lab.cut(node.host, [...othersThan(node), hub]),
  freeze: ({ pid }: LabNode) => {
    process.kill(pid, 'SIGSTOP')
    healers.push(() => process.kill(pid, 'SIGCONT'))
  },
}

/** The core node that has the only pager behind a relay or HAProxy, or the link of a gateway or edge node. */
async function coreNodeOf(door: string): Promise<LabNode | undefined> {
  if (door === 'edge' || door === 'gateway') {
    const line = daemons
      .get(door)
      ?.log.split('\n')
      .findLast((each) => each.includes('replicating from the core'))
    return cluster.nodes.find(({ url }) => line?.includes(url))
  }
  const people = await apiAt('hf1').presence.list.query()
  const devices = people.find(({ person }) => person === users.ana.id)?.devices
  const name = devices?.find((device) => device.name === `Phone ${pagers}`)?.node
  return cluster.nodes.find(({ host }) => host === name)
}

test.each([
  ['relay', 'partition'],
  ['relay', 'power loss'],
  ['gateway', 'partition'],
  ['gateway', 'freeze'],
  ['edge', 'power loss'],
  ['haproxy', 'power loss'],
] as const)('a pager behind the %s misses nothing after a %s of its core node', async (door, fault) => {
  const phone = await follow(phoneAt(door, await addPager('ana')))
  const node = await eventually('its core node is known', () => coreNodeOf(door))
  await faults[fault](node)
  const text = `Alarm ${door} ${fault}`
  await raise(othersThan(node)[0] ?? '', text)
  await phone.until(({ message }) => message === text)
  await eventually('it is writable', async () => (await get(door, '/readyz/writable')).status === 200)
})

test('without any quorum, a spooled alarm rings the readers of its channel until it is stored', async () => {
  const [outsiderPager, latePager] = [await addPager('outsider'), await addPager('ana')]
  const phones = [await follow(phoneAt('gateway', await addPager('ana')))]
  const outsiderPhone = await follow(phoneAt('hf1', outsiderPager))
  const [chat, outsider] = [await chatAt('hf1', 'ana'), await chatAt('hf1', 'outsider')]
  const [siteChat, siteOutsider] = [await chatAt('edge', 'ana'), await chatAt('edge', 'outsider')]
  const sitePhone = await follow(phoneAt('edge', await addPager('ana')))
  const forwardedPhone = await follow(phoneAt('edge', await addPager('ben')))
  const outsiderSitePhone = await follow(phoneAt('edge', outsiderPager))
  const newAtGateway = await addPager('ana')
  const heal = await blockRaft(...cluster.nodes)
  const notice = await chat.next('notice', ({ code, level }) => code === 'quorum' && level === 'alert')
  expect(notice.message).toContain('Alarms ring only the people whom this node can reach')
  for (const door of ['gateway', 'relay', 'haproxy'])
    await eventually(`${door} is read-only`, async () => {
      const answer = await get(door, '/readyz/writable').catch(() => null)
      return answer?.status === 503 && JSON.parse(answer.body).ready
    })
  await outsiderPhone.until(({ title }) => title === noticeTitle)
  await syslog(lab.address(hub), syslogPort, 'Ammonia >5 mg')
  const { alarms } = await chat.next('unstored')
  expect(alarms).toMatchObject([
    { channel, sender: 'ups', text: expect.stringContaining('Ammonia >5 mg'), rings: true },
  ])
  expect(await apiAt('hf1', users.ana.token).alarms.unstored.query()).toEqual({ alarms, omitted: 0 })
  expect(await apiAt('hf1', users.outsider.token).alarms.unstored.query()).toEqual({ alarms: [], omitted: 0 })

  for (const door of ['hf2', 'hf3', 'relay', 'gateway'])
    expect((await (await chatAt(door, 'ana')).next('unstored')).alarms).toEqual(alarms)
  expect((await siteChat.next('unstored')).alarms).toEqual(alarms)
  phones.push(await follow(phoneAt('gateway', newAtGateway)))
  const late = phoneAt('haproxy', latePager)
  phones.push(await follow(late))
  const isUnstored = ({ title }: NtfyEvent) => title === 'Not yet stored: Alarm from ups in #ops'
  for (const phone of phones) {
    await phone.until(({ title }) => title === noticeTitle)
    expect(await phone.until(isUnstored)).toMatchObject({
      priority: 5,
      message: expect.stringContaining('Ammonia >5 mg'),
    })
  }
  await sitePhone.until(isUnstored)
  await forwardedPhone.until(({ title }) => title === 'Not yet stored: Alarm from ups in #plant')
  const direct = phoneAt('hf1', latePager)
  const polled = (await direct.poll()).find(isUnstored) as NtfyEvent
  expect(await direct.press(polled)).toMatchObject({ status: 200 })
  expect((await direct.poll()).filter(isUnstored)).toEqual([])

  // A gateway has no spool, and an ordinary message waits before the alarm. The client sends both again, as the chat does.
  const nurse = await chatAt('gateway', 'ana')
  const call = { t: 'send', channel, id: 'arrest', body: 'Cardiac arrest', ack }
  await eventually('the gateway says that the alarm rings', async () => {
    nurse.send({ t: 'send', channel, id: 'before', body: 'Coffee?' })
    return (await nurse.refused(call)).spooled
  })
  const colleague = await RawClient.open(doors.get('hf2') ?? 0, ca)
  onTestFinished(() => colleague.terminate())
  await colleague.authenticate(token)
  await colleague.next('unstored', ({ alarms }) =>
    alarms.some(({ text, rings }) => text === call.body && rings),
  )

  await heal()
  await chat.next('entry', ({ id }) => id === call.id)
  for (const each of [chat, siteChat]) {
    await each.next('entry', ({ body }) => body.includes('Ammonia'))
    await each.next('unstored', (frame) => frame.alarms.length === 0)
  }
  for (const phone of [...phones, sitePhone, forwardedPhone])
    await expect
      .poll(() =>
        phone.visible().filter((event) => event.title === noticeTitle || event.message?.includes('Ammonia')),
      )
      .toMatchObject([
        { title: expect.not.stringMatching(/^Not yet stored/), message: expect.stringContaining('Ammonia') },
      ])
  expect(
    JSON.stringify([
      outsider.frames,
      outsiderPhone.events(),
      siteOutsider.frames,
      outsiderSitePhone.events(),
    ]),
  ).not.toContain('Ammonia')

  // The core records afterwards that the gateway has seen these credentials.
  const gateway = (await apiAt('hf1').edges.list.query()).find(({ isGateway }) => isGateway)
  await apiAt('hf1').edges.remove.mutate({ id: gateway?.id ?? '', isLost: true })
  await expect
    .poll(() => apiAt('hf1', users.ana.token).auth.me.query().catch(String))
    .toMatch('session has ended')
  users.ana.token = (await signIn('ana')).token ?? ''
})

test('a site learns of a revocation before an unstored alarm, and leaves a read-only node for a writable one', {
  tags: 'full',
}, async () => {
  const membership = { id: channel, members: [users.outsider.id] }
  await apiAt('hf1').channels.addMembers.mutate(membership)
  for (const user of ['ana', 'outsider'] as const)
    await eventually('the site has the session and the membership', async () => {
      const client = await chatAt('edge', user).catch(() => null)
      return client?.all('ready')[0]?.channels.some(({ id }) => id === channel)
    })
  await daemons.get('edge')?.end('SIGKILL')
  await apiAt('hf1').channels.removeMembers.mutate(membership)
  await cluster.settled()
  // The site must pass 2 silent nodes to find the third.
  await blockRaft(cluster.nodes[2] as LabNode)
  for (const host of ['hf1', 'hf2']) await lab.cut(host, [hub])
  await syslog(lab.address('hf3'), syslogPort, 'Chlorine')
  await (await chatAt('hf3', 'ana')).next('unstored')
  await startDaemon('edge')
  const [removed, chat] = [await chatAt('edge', 'outsider'), await chatAt('edge', 'ana')]
  await chat.next('unstored', ({ alarms }) => alarms.length === 1)
  await removed.ping()
  expect(JSON.stringify(removed.frames)).not.toContain('Chlorine')

  await lab.healAll()
  await eventually('the site follows a writable node', () => coreNodeOf('edge'))
  await syslog(lab.address('hf3'), syslogPort, 'Methane')
  await chat.next('unstored', ({ alarms }) => alarms.length === 2)
})
