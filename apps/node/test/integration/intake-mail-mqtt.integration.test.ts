/** Mail and MQTT from swaks and mosquitto_pub to a cluster of 2: content, repeats across nodes, and the counts of refusals. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { generate, parser } from 'mqtt-packet'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import { ask } from '../file-client.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, type TestNode } from '../harness.ts'

const run = promisify(execFile)
const here = '127.0.0.1'
let cluster: TestNodes
let node: TestNode
const ports: { smtp: string; mqtt: string }[] = []

beforeAll(async () => {
  const free = (await freePorts(4)).map(String)
  const byName = new Map<string, (typeof ports)[number]>()
  cluster = await startCluster(2, (name) => {
    const own = byName.get(name) ?? { smtp: free.pop() ?? '', mqtt: free.pop() ?? '' }
    if (!byName.has(name)) ports.push(own)
    byName.set(name, own)
    return { env: { HOLDFAST_SMTP_PORT: own.smtp, HOLDFAST_MQTT_PORT: own.mqtt } }
  })
  node = cluster.nodes[0] as TestNode
})
afterAll(() => cluster[Symbol.asyncDispose]())

/** A program with a channel of its own. */
async function deviceAt(address: string, networks = [address]) {
  const channel = await node.newChannel([])
  const name = `device-${address.replaceAll('.', '-')}`
  await node.owner.api.tokens.create.mutate({ name, channels: [channel], can: ['post', 'device'], networks })
  await cluster.settled()
  const entries = async () => {
    await cluster.settled()
    return (await node.owner.api.messages.page.query({ channel })).entries
  }
  return {
    channel,
    entries,
    texts: async () => (await entries()).map(({ body }) => body),
    mail: (...more: string[]) =>
      run('swaks', [
        ...['--suppress-data', '--server', `${here}:${ports[0]?.smtp}`, '--local-interface', address],
        ...['--from', 'ups2', '--to', 'alarms', ...more],
      ]),
    publish: (nodeIndex: number, ...more: string[]) =>
      run('mosquitto_pub', [
        '-h',
        here,
        '-p',
        ports[nodeIndex]?.mqtt ?? '',
        '-A',
        address,
        '-q',
        '1',
        ...more,
      ]),
  }
}

function fileWith(name: string, content: string | Buffer): string {
  const path = join(node.dataDir, name)
  writeFileSync(path, content)
  return path
}

async function dropped(protocol: string, reason: string): Promise<number> {
  const series = `holdfast_alarms_dropped_total{protocol="${protocol}",reason="${reason}"} `
  return Number.parseInt((await node.metrics()).split(series)[1] ?? '', 10)
}

test('attachments and the whole of a long text become files of the message', async () => {
  const { mail, entries } = await deviceAt('127.0.0.11')
  const [photo, icon] = [randomBytes(700_000), randomBytes(100)]
  const report = `${'Reading is within its range.\n'.repeat(2000)}RESULT: FAILED`
  await mail(
    ...['--header', 'Subject: Self test', '--body', `@${fileWith('report', report)}`],
    ...['--attach', `@${fileWith('photo.jpg', photo)}`, '--attach', `@${fileWith('icon.png', icon)}`],
  )
  const [{ body = '', files = [] } = {}] = await entries()
  expect(body).toMatch(/^Self test: Reading is within its range\.\nReading.*\n\[Truncated: [^\n]*\]$/s)
  expect(files.map(({ name }) => name)).toEqual(['photo.jpg', 'icon.png', 'full-text.txt'])
  const contents = [photo, icon, Buffer.from(`Self test: ${report}`)]
  for (const [index, { id }] of files.entries()) {
    const answer = await ask(node, node.owner, `/files/${id}`)
    expect(answer?.body.equals(contents[index] as Buffer)).toBe(true)
  }
})

test('an attachment that the facility refuses leaves a note', async () => {
  const { mail, texts } = await deviceAt('127.0.0.12')
  const { version } = await node.owner.api.settings.get.query()
  await node.owner.api.settings.update.mutate({ version, refusedFileTypes: 'exe' })
  await mail('--header', 'Subject: Update', '--body', 'ready', '--attach', `@${fileWith('a.exe', 'MZ')}`)
  expect(await texts()).toEqual([
    expect.stringMatching(/^Update: ready\n\[Attachment a\.exe was not stored\. /),
  ])
  expect(await dropped('smtp', 'attachment')).toBe(1)
})

test('any login is accepted, and a mail that is not stored is refused and counted', async () => {
  const { mail, texts, channel } = await deviceAt('127.0.0.13')
  const logins = ['LOGIN', 'PLAIN', 'CRAM-MD5']
  for (const method of logins)
    await mail(...['--helo', 'Main UPS', '--auth', method, '-au', 'u', '-ap', 'p', '--data', `\\n${method}`])
  const nested = Array.from(
    { length: 300 },
    (_, n) => `Content-Type: multipart/mixed; boundary=b${n}x\n\n--b${n}x\n`,
  )
  const refusal = (code: number) => ({ stdout: expect.stringContaining(`<** ${code} `) })
  await expect(mail('--data', `@${fileWith('nested', nested.join(''))}`)).rejects.toMatchObject(refusal(554))
  await expect(mail('--local-interface', '127.0.0.2')).rejects.toMatchObject(refusal(554))
  expect(await texts()).toEqual(logins)
  await node.owner.api.channels.archive.mutate({ id: channel })
  await expect(mail()).rejects.toMatchObject(refusal(451))
  for (const reason of ['malformed', 'unknown-sender', 'not-stored'])
    expect(await dropped('smtp', reason)).toBe(1)
  expect(await dropped('smtp', 'refused-envelope')).toBe(0)
})

test('a state returns whichever node receives it, and 2 devices stay apart', async () => {
  const [first, second] = ['127.0.0.14', '127.0.0.15']
  const { publish, texts } = await deviceAt(first, [first, second])
  const states = ['OPEN', 'OPEN', 'CLOSED', 'CLOSED', 'OPEN', 'CLOSED', 'OPEN']
  for (const [index, state] of states.entries())
    await publish(index % 2, '-i', 'plc', '-t', 'gate', '-m', state)
  await publish(0, '-i', 'plc', '-A', second, '-t', 'gate', '-m', 'OPEN')
  await publish(0, '-i', 'plc', '-t', 'gate', '-r', '-n')
  expect(await texts()).toEqual([
    ...['OPEN', 'CLOSED', 'OPEN', 'CLOSED', 'OPEN'].map((state) => `[${first} plc] gate: ${state}`),
    `[${second} plc] gate: OPEN`,
  ])
  expect(await dropped('mqtt', 'empty')).toBe(1)
})

test('an all-clear closes the fault that another node received, and its retry leaves the next one open', async () => {
  const { channel, publish, entries } = await deviceAt('127.0.0.24')
  const { api } = node.owner
  const rule = { ack: { withinMs: 600_000, from: 'any' }, minPriority: 'normal' } as const
  await api.tokens.setAlarmRule.mutate({ program: 'device-127-0-0-24', alarmRule: rule })
  for (const [nodeIndex, clear] of [
    [0, false],
    [1, true],
    [1, false],
    [0, true],
  ] as const) {
    await cluster.settled()
    const text = clear ? 'cool' : `hot ${nodeIndex}`
    await publish(nodeIndex, '-i', 'plc', '-t', 'pump', '-m', JSON.stringify({ text, key: 'p3', clear }))
  }
  const [fault, allClear] = await entries()
  expect(allClear?.data?.intake).toEqual({ receivedAt: expect.any(Number), clearsUntil: fault?.at })
  const { alarms } = await api.alarms.list.query({ channel, state: 'all' })
  expect(alarms.map(({ closed }) => closed?.reason)).toEqual([undefined, 'all-clear'])
})

test('MQTT announces its size limit, posts the will after a protocol error, and counts a failed handshake', async () => {
  const localAddress = '127.0.0.16'
  const { texts } = await deviceAt(localAddress)
  const open = () => connect({ host: here, port: Number(ports[0]?.mqtt), localAddress }).on('error', () => {})
  const socket = open()
  const packets = parser({ protocolVersion: 5 })
  socket.on('data', (chunk: Buffer) => packets.parse(chunk))
  const hello = generate({
    cmd: 'connect',
    clientId: 'a',
    protocolVersion: 5,
    will: { topic: 'a', payload: 'lost' },
  })
  socket.write(hello)
  expect(await once(packets, 'packet')).toMatchObject([{ properties: { maximumPacketSize: 256 * 1024 } }])
  socket.write(hello)
  await eventually('the will', async () => (await texts()).includes('a: lost'))
  expect(await dropped('mqtt', 'malformed')).toBe(1)
  open().resume().end('\u0016 this is no TLS')
  await eventually('the handshake is counted', async () => (await dropped('mqtt', 'malformed')) === 2)
})

test('alarms that arrive without a quorum survive a kill, and are posted in order and once', async () => {
  const { mail, publish, entries } = await deviceAt('127.0.0.17')
  const other = cluster.nodes[1] as TestNode
  await other.kill('SIGKILL')
  const states = ['OPEN', 'CLOSED', 'OPEN']
  for (const state of states) await publish(0, '-i', 'plc', '-t', 'gate', '-m', state)
  await mail('--header', 'Subject: Motion', '--body', 'yard', '--attach', `@${fileWith('a.jpg', 'photo')}`)
  await node.kill('SIGKILL')
  await Promise.all([node, other].map((each) => each.startAgain()))
  await eventually('the attachment', async () => (await entries()).some(({ files }) => files?.length === 1))
  await publish(0, '-i', 'plc', '-t', 'gate', '-m', 'END')
  // The spool retries each device separately, so the mail can be stored while END is still queued behind the states.
  const posted = async () => (await entries()).flatMap(({ body }) => /^gate: (\w+)/.exec(body)?.[1] ?? [])
  await eventually('the last state', async () => (await posted()).includes('END'))
  expect(await posted()).toEqual([...states, 'END'])
})
