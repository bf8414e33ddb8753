/** Alarms at an edge node, from real senders: curl, the SDKs, logger, Net-SNMP, swaks and mosquitto_pub. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Ability } from '@holdfast/api/contract/policy'
import { connect } from '@holdfast/api/sdk/node'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { hashToken } from '../../src/trust/tokens.ts'
import { courierWith, cutLink, startEdge, type TestEdge } from '../edge-harness.ts'
import { ask } from '../file-client.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'

const run = promisify(execFile)
const here = '127.0.0.1'
const sdkFolder = join(import.meta.dirname, '../../../../packages/api/src/sdk')
const snmpPasswords = { auth: 'auth-secret-1', priv: 'priv-secret-2' }
let core: TestNode
let edge: TestEdge
let ann: Person
let [folder, ca, alarms, office, syslogPort, snmpPort, smtpPort, mqttPort] = ['', '', '', '', '', '', '', '']

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-alarms-'))
  ;[syslogPort = '', snmpPort = '', smtpPort = '', mqttPort = ''] = (await freePorts(4)).map(String)
  core = await startNode()
  ca = join(folder, 'ca.pem')
  writeFileSync(ca, core.ca)
  const { name } = await core.newPerson()
  const member = await core.signIn(name)
  ;[alarms, office] = [await core.newChannel([member]), await core.newChannel([member])]
  await newProgram('ups', { can: ['post', 'device'], networks: [here] })
  const auth = { protocol: 'sha', password: snmpPasswords.auth } as const
  const priv = { protocol: 'aes', password: snmpPasswords.priv } as const
  await core.owner.api.tokens.setSnmpUser.mutate({ program: 'ups', user: { name: 'monitor', auth, priv } })
  const flags = ['--syslog-port', syslogPort, '--snmp-port', snmpPort, '--smtp-port', smtpPort]
  edge = await startEdge(core, { channels: [alarms], flags })
  ann = await edge.node.signIn(name)
  await core.owner.api.nodeConfig.set.mutate({ node: 'pier', key: 'mqttPort', value: mqttPort })
})
afterEach(() => edge.line.repair())
afterAll(async () => {
  await edge?.[Symbol.asyncDispose]()
  await core?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true, force: true })
})

async function newProgram(
  name: string,
  more: { can?: Ability[]; networks?: string[]; channels?: string[] } = {},
) {
  return (await core.owner.api.tokens.create.mutate({ name, channels: [alarms], can: ['post'], ...more }))
    .token
}

const stored = async (node: TestNode, channel = alarms) =>
  (await node.api(ann.token).messages.page.query({ channel, limit: 200 })).entries
    .filter(({ kind }) => kind === 'text')
    .map(({ body }) => body)

/** Resolves when the link is up and the site has everything that the core has now. */
async function replicated(): Promise<void> {
  const client = await edge.node.connect(ann)
  const { id } = await core.owner.api.messages.post.mutate({ channel: alarms, text: 'sync' })
  await eventually('the site has it', async () =>
    (await client.history(alarms)).entries.some((entry) => entry.id === id),
  )
}

async function curl(path: string, token: string, body: object) {
  const { stdout } = await run('curl', [
    ...['-sS', '--noproxy', '*', '--cacert', ca, '-w', '\n%{http_code}', '--json', JSON.stringify(body)],
    ...['-H', `Authorization: Bearer ${token}`, `${edge.node.url}${path}`],
  ])
  const at = stdout.lastIndexOf('\n')
  const answer = JSON.parse(stdout.slice(0, at)) as { result?: object }
  return { status: Number(stdout.slice(at)), ...(answer.result ?? answer) }
}
const hook = (token: string, body: object, channel = alarms) => curl(`/hooks/${channel}`, token, body)
const syslog = (text: string) =>
  run('logger', [
    '--server',
    here,
    '--port',
    syslogPort,
    '--udp',
    '--rfc5424',
    '-p',
    'user.err',
    '-t',
    'ups',
    text,
  ])
const mqtt = (text: string) =>
  run('mosquitto_pub', ['-h', here, '-p', mqttPort, '-i', 'plc', '-t', 'pump', '-q', '1', '-m', text])
const snmp = (command: string, options: string[], header: string[], text: string) =>
  run(command, [...options, `${here}:${snmpPort}`, ...header, '1.3.6.1.4.1.99999.1', 's', text], {
    env: { ...process.env, SNMP_PERSISTENT_DIR: join(folder, 'snmp'), SNMPCONFPATH: folder, MIBS: '' },
  })
const onDisk = (text: string) =>
  readdirSync(edge.node.dataDir, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .some(({ name }) => readFileSync(join(edge.node.dataDir, name), 'latin1').includes(text))
const containing = (texts: string[]) => texts.map((text) => expect.stringContaining(text))

test('with the link up, the core stores an alarm before it is acknowledged, in any channel of its program', async () => {
  const token = await newProgram('both', { channels: [alarms, office] })
  const seq = expect.toSatisfy((value: number) => value > 0)
  expect(await hook(token, { text: 'hook' })).toMatchObject({ status: 200, seq })
  await mqtt('live')
  expect(await stored(core)).toEqual(containing(['hook', 'live']))
  await hook(token, { text: 'hook' }, office)
  await curl('/api/v1/messages.post', token, { channel: office, text: 'api' })
  await edge.node.api(token).messages.post.mutate({ channel: office, text: 'trpc' })
  expect(await stored(core, office)).toEqual(['hook', 'api', 'trpc'])
  const { inputs } = await core.owner.api.nodeConfig.inputs.query({ node: 'pier' })
  expect(inputs?.map(({ state }) => state)).toEqual(Array(4).fill('listening'))
})

test('during an outage, every input shows its alarm at the site, and the core stores it once after a crash', async () => {
  const [token, sdkToken] = [await newProgram('unused'), await newProgram('sdk')]
  await replicated()
  for (const secret of [hashToken(token), ...Object.values(snmpPasswords)]) expect(onDisk(secret)).toBe(false)
  const before = (await stored(core)).length
  const reader = await edge.node.connect(ann)
  const expected: string[] = []
  const shows = async (text: string, sent: Promise<unknown>) => {
    await sent
    expected.push(text)
    await eventually(`the site shows ${text}`, () => reader.all('pending').length >= expected.length)
  }
  const queued = (answer: Promise<unknown>) =>
    expect(answer).resolves.toMatchObject({ seq: 0, pending: true })

  edge.line.pull()
  await shows('first', queued(hook(token, { text: 'first', id: 'a1' })))
  // The answer did not wait until the silent link was given up.
  expect(edge.node.log).not.toContain('the link to the core is down')
  await cutLink(edge)
  expect(await hook(token, { text: 'first', id: 'a1' })).toMatchObject({
    status: 200,
    ok: true,
    pending: true,
  })
  expect(await hook(token, { text: 'not at the site' }, office)).toMatchObject({ status: 503 })
  expect(await curl('/api/v1/auth.me', token, {})).toMatchObject({ status: 200 })
  await shows('slack', queued(hook(token, { attachments: [{ text: 'slack' }] })))
  await shows('api', queued(curl('/api/v1/messages.post', token, { channel: alarms, text: 'api' })))
  await shows('trpc', queued(edge.node.api(token).messages.post.mutate({ channel: alarms, text: 'trpc' })))
  const script = `import holdfast, sys; holdfast.Client(sys.argv[1], sys.argv[2], ca=sys.argv[3]).send(sys.argv[4], "python")`
  await shows(
    'python',
    run('/usr/bin/python3', ['-Bc', script, edge.node.url, token, ca, alarms], { cwd: sdkFolder }),
  )
  const sdk = await connect({ url: edge.node.url, ca: core.ca, token: sdkToken })
  await shows('sdk', queued(sdk.send(alarms, 'sdk', { acceptQueued: true })))
  await sdk.close()

  await shows('syslog', syslog('syslog'))
  const trap = ['', '1.3.6.1.4.1.99999.0.1']
  // The source has an SNMPv3 user, so these are not posted.
  await snmp('snmptrap', ['-v1', '-cany'], ['1.3.6.1.4.1.99999', here, '6', '1', ''], 'v1')
  await snmp('snmptrap', ['-v2c', '-cany'], trap, 'v2c')
  const v3 = `-v3 -t10 -u monitor -l authPriv -a SHA -A ${snmpPasswords.auth} -x AES -X ${snmpPasswords.priv}`
  await shows('v3', snmp('snmpinform', v3.split(' '), trap, 'v3'))
  const mail = [
    '--server',
    `${here}:${smtpPort}`,
    '--from',
    'ups@site',
    '--to',
    'any@site',
    '--attach',
    `@${ca}`,
  ]
  await shows('The attachments follow', run('swaks', mail))
  await shows('Attachments of', Promise.resolve())
  const attachmentPath = `/files/${reader.all('pending').at(-1)?.files?.[0]?.id}`
  expect(String((await ask(edge.node, ann, attachmentPath))?.body)).toBe(core.ca)
  // A repeat is dropped, and a state that returns is not.
  await shows('hot', mqtt('hot'))
  await mqtt('hot')
  await shows('cold', mqtt('cold'))
  await shows('hot', mqtt('hot'))
  expect(reader.all('pending').map(({ body }) => body)).toEqual(containing(expected))

  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  await mqtt('cold')
  edge.line.repair()
  const all = async () => (await stored(core)).slice(before)
  await eventually('the core has them', async () => (await all()).length > expected.length)
  // Later texts overtake the attachments.
  const isText = (body: string) => !body.includes('Attachments of')
  expect((await all()).filter(isText)).toEqual(containing([...expected.filter(isText), 'cold']))
  expect(await all()).toHaveLength(expected.length + 1)
  expect(String((await ask(core, ann, attachmentPath))?.body)).toBe(core.ca)
})

test('a courier carries alarms; those of a revoked token are rejected, logged and audited', async () => {
  const token = await newProgram('restricted', { networks: [here] })
  const revoked = await newProgram('revoked')
  const unused = await newProgram('revoked-earlier')
  await replicated()
  await core.owner.api.tokens.revoke.mutate({ program: 'revoked-earlier' })
  await replicated()
  const before = (await stored(core)).length
  expect(await hook(unused, { text: 'never' })).toMatchObject({ status: 401 })
  edge.line.cut()
  expect(await hook(unused, { text: 'never' })).toMatchObject({ status: 503 })
  await core.owner.api.tokens.revoke.mutate({ program: 'revoked' })
  expect(await hook(revoked, { text: 'too late' })).toMatchObject({ pending: true })
  expect(await hook(token, { text: 'carried' })).toMatchObject({ pending: true })
  await mqtt('carried too')
  // A device is not affected by the rotation of its program's token.
  await core.owner.api.tokens.rotate.mutate({ program: 'ups', overlapMs: 0 })
  const courier = courierWith(join(folder, 'courier'))
  await courier('export', edge.node)
  expect(await courier('import', core)).toMatchObject({ entries: 3, refused: 1 })
  await courier('import', edge.node)
  expect((await stored(core)).slice(before)).toEqual(containing(['carried', 'carried too']))
  await eventually('the log names it', () => edge.node.log.includes("rejected a program's queued message"))
  expect(JSON.stringify(await core.owner.api.audit.search.query({}))).toContain('message.set-aside')
  expect(await hook(revoked, { text: 'later' })).toMatchObject({
    status: 503,
    message: expect.stringContaining('or token. Try again'),
  })
})

test('posts that an outage refuses raise alerts, also if their sender gives up first', async () => {
  const token = await newProgram('lost', { channels: [alarms, office] })
  await replicated()
  const post = { channel: office, text: 'Fire' }
  edge.line.pull()
  const url = `${edge.node.url}/hooks/${office}/${token}`
  const impatient = run('curl', ['--noproxy', '*', '--cacert', ca, '--max-time', '3', '-d', 'Fire', url])
  await expect(impatient).rejects.toMatchObject({ code: 28 })
  edge.line.cut()
  for (const each of [token, `${token.slice(0, -6)}AAAAAA`]) {
    expect(await hook(each, post, office)).toMatchObject({ status: 503 })
    expect(await curl('/api/v1/messages.post', each, post)).toMatchObject({ status: 503 })
    expect(await curl('/trpc/messages.post', each, post)).toMatchObject({ status: 503 })
  }
  edge.line.repair()
  const messageOf = async (wanted: string) =>
    (await core.owner.api.alerts.list.query()).alerts.find(({ code }) => code === wanted)?.message
  await eventually('the core shows the alerts', () => messageOf('webhook-outage:lost'))
  expect(await messageOf('webhook-outage:lost')).toContain('to the core: 4.')
  expect(await messageOf('webhook-outage')).toContain(here)
})

test("a device's input for an unreplicated channel raises an alert, and goes to no other channel", async () => {
  const { api } = core.owner
  const from = '127.0.0.3'
  const hq = await core.newChannel([ann])
  await newProgram('panel', { can: ['post', 'device'], networks: [from], channels: [alarms, hq] })
  await replicated()
  await api.channels.update.mutate({ id: hq, name: 'hq' })
  await replicated()
  const { name } = await api.channels.get.query({ id: alarms })
  const before = (await stored(core)).length
  const mail = (to: string, text: string) =>
    run('swaks', [
      '--server',
      `${here}:${smtpPort}`,
      '-li',
      from,
      '--from',
      'panel@site',
      '--to',
      to,
      '--body',
      text,
    ])
  const refusal = { stdout: expect.stringContaining('** 451') }

  await expect(mail('HQ@site', 'refused')).rejects.toMatchObject(refusal)
  await mail('any@site', 'unnamed')
  await mail(`${name}@site,hq@site`, 'both')
  await mail(`${name}@site`, 'replicated')
  await api.channels.archive.mutate({ id: hq })
  await replicated()
  await mail('any@site', 'archived')
  await expect(mail('hq@site', 'refused')).rejects.toMatchObject(refusal)
  await api.channels.unarchive.mutate({ id: hq })
  await api.channels.removeMembers.mutate({ id: hq, members: ['panel'] })
  await replicated()
  await mail('hq@site', 'unassigned')

  const texts = (await stored(core)).slice(before).filter((text) => text !== 'sync')
  expect(texts).toEqual(containing(['unnamed', 'both', 'replicated', 'archived', 'unassigned']))
  expect(await edge.node.metrics(core.owner)).toContain('{protocol="smtp",reason="not-stored"} 4\n')
  const alert = await eventually('the core shows the alert', async () =>
    (await api.alerts.list.query()).alerts.find(({ code }) => code === 'input-dropped:panel'),
  )
  expect(alert).toMatchObject({
    level: 'alert',
    message: expect.stringMatching(/in #hq, .*core node/),
  })
})

test('a relay logs that it does not open an input', async () => {
  await using relay = await startEdge(core, { name: 'gate', isRelay: true, flags: ['--mqtt-port', mqttPort] })
  expect(relay.node.log).toContain('a relay has no inputs')
})

test('a token that does not list the address of the edge node is refused at once', async () => {
  const token = await newProgram('elsewhere', { networks: ['127.0.0.2'] })
  await replicated()
  const url = `${edge.node.url}/hooks/${alarms}/${token}`
  const { stdout } = await run('curl', [
    '-sS',
    '--noproxy',
    '*',
    '--interface',
    '127.0.0.2',
    '--cacert',
    ca,
    '-d',
    'x',
    url,
  ])
  expect(JSON.parse(stdout)).toMatchObject({ code: 'forbidden', message: expect.stringContaining(here) })
})
