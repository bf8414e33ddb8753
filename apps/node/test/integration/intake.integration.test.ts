/** Devices that know no tokens, each played by a program of Debian that speaks as they do. */
import { execFile, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { generate } from 'mqtt-packet'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { hostnamesOf } from '../../src/trust/certificates.ts'
import { trustPaths } from '../../src/trust/files.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, startNode } from '../harness.ts'

const run = promisify(execFile)
const here = '127.0.0.1'
/** Comes to this machine too, and no device has it. */
const elsewhere = '127.0.0.2'
let node: Awaited<ReturnType<typeof startNode>>
let ports: Record<'syslog' | 'snmp' | 'smtp' | 'mqtt', string>
let channel: string
/** File with the facility's CA. */
let ca: string

beforeAll(async () => {
  const [syslog = '', snmp = '', smtp = '', mqtt = ''] = (await freePorts(4)).map(String)
  ports = { syslog, snmp, smtp, mqtt }
  node = await startNode({ flags: Object.entries(ports).flatMap(([name, port]) => [`--${name}-port`, port]) })
  channel = await node.newChannel([])
  const device = { name: 'ups-2', channels: [channel], can: ['post' as const, 'device' as const] }
  const { create } = node.owner.api.tokens
  await expect(create.mutate(device)).rejects.toMatchObject({ code: 'bad-request' })
  await create.mutate({ ...device, networks: [here] })
  ca = join(node.dataDir, 'facility-ca.pem')
  writeFileSync(ca, node.ca)
})
afterAll(() => node[Symbol.asyncDispose]())

/** Another device, in a channel of its own: what the channel has. */
async function deviceAt(address: string): Promise<() => Promise<string[]>> {
  const own = await node.newChannel([])
  const name = `device-${address.replaceAll('.', '-')}`
  await node.owner.api.tokens.create.mutate({
    ...{ name, channels: [own], can: ['post', 'device'], networks: [address] },
  })
  return async () =>
    (await node.owner.api.messages.page.query({ channel: own, limit: 200 })).entries.map(({ body }) => body)
}

/** What the channel has got since `before`, once there are so many. */
async function posted(count: number): Promise<[body: string, priority: string][]> {
  const since = seen
  const entries = await eventually(`${count} alarms`, async () => {
    const page = await node.owner.api.messages.page.query({ channel })
    const fresh = page.entries.filter(({ seq }) => seq > since)
    return fresh.length >= count && fresh
  })
  seen = Math.max(...entries.map(({ seq }) => seq))
  return entries.map(({ body, priority = 'normal' }): [string, string] => [body, priority]).toSorted()
}
let seen = 0

test('warnings and errors are posted once, by syslog over UDP and TCP, in old and new form', async () => {
  const log = (priority: string, ...more: string[]) =>
    run('logger', ['--server', here, '--port', ports.syslog, '--priority', priority, '--tag', 'ups', ...more])
  await log('user.err', '--udp', '--rfc5424', 'On battery')
  await log('user.err', '--udp', '--rfc5424', 'On battery')
  await log('user.info', '--udp', '--rfc5424', 'all is well')
  await log('user.crit', '--tcp', '--rfc3164', 'Battery low')
  // Two in one connection, each behind its length.
  const both = spawn('logger', [
    ...['--server', here, '--port', ports.syslog, '--priority', 'user.warning', '--tag', 'ups'],
    ...['--tcp', '--octet-count'],
  ])
  both.stdin.end('Fan 1 is loud\nFan 2 is loud: größer\n')
  await once(both, 'exit')
  const told = (await posted(4)).map(([body, priority]) => [body.replace(/^.*?ups[^:]*: /, ''), priority])
  expect(told.toSorted()).toEqual([
    ['Battery low', 'urgent'],
    ['Fan 1 is loud', 'normal'],
    ['Fan 2 is loud: größer', 'normal'],
    ['On battery', 'high'],
  ])
})

test('regression: device ports present the certificate for the node’s domain name', async () => {
  const [name = ''] = hostnamesOf(readFileSync(trustPaths(node.dataDir).domain, 'utf8'))
  const verify = ['-CAfile', ca, '-verify_return_error', '-servername', name, '-verify_hostname', name]
  for (const [port, ...more] of [[ports.mqtt], [ports.syslog], [ports.smtp, '-starttls', 'smtp']]) {
    const client = run('openssl', ['s_client', '-connect', `${here}:${port}`, ...verify, ...more])
    client.child.stdin?.end()
    expect((await client).stdout).toContain(`Verified peername: ${name}`)
  }
})

test('devices may use TLS on the same ports, also 1.2, and garbage ends only its own connection', async () => {
  const tls = ['-connect', `${here}:${ports.syslog}`, '-CAfile', ca, '-verify_return_error', '-quiet']
  const device = spawn('openssl', ['s_client', ...tls, '-tls1_2', '-no_ign_eof'], {
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  device.stdin.end('<11>ups: Inverter is hot\n')
  expect(await once(device, 'exit')).toEqual([0, null])
  const garbage = connect({ host: here, port: Number(ports.syslog) })
  garbage.end('\u0016 this is no TLS')
  await once(garbage.resume(), 'close')
  const broker = ['-h', here, '-p', ports.mqtt, '--cafile', ca]
  await run('mosquitto_pub', [...broker, '-t', 'ups', '-q', '1', '-m', 'Inverter is cool'])
  expect(await posted(2)).toEqual([
    ['ups: Inverter is cool', 'normal'],
    ['ups: Inverter is hot', 'high'],
  ])
})

test('traps of SNMP say what they can in words', async () => {
  const trap = (...values: string[]) => run('snmptrap', values)
  const to = `${here}:${ports.snmp}`
  await trap('-v2c', '-cpublic', to, '', '1.3.6.1.6.3.1.1.5.3', '1.3.6.1.2.1.2.2.1.2.3', 's', 'eth3')
  await trap(
    '-v1',
    '-cany',
    to,
    '1.3.6.1.4.1.318',
    '10.0.0.1',
    '6',
    '5',
    '1',
    '1.3.6.1.4.1.318.2',
    's',
    'Hot',
  )
  // An inform waits for its answer.
  await trap('-Ci', '-v2c', '-cpublic', to, '', '1.3.6.1.4.1.9.1', '1.3.6.1.2.1.2.2.1.1.3', 'i', '7')
  expect(await posted(3)).toEqual([
    ['Trap 1.3.6.1.4.1.318.0.5: Hot', 'normal'],
    ['Trap 1.3.6.1.4.1.9.1: 1.3.6.1.2.1.2.2.1.1.3 = 7', 'normal'],
    ['link down: eth3', 'normal'],
  ])
})

test('a mail is accepted once it is stored; strangers and large ones are told so', async () => {
  const mail = (...more: string[]) =>
    run('swaks', [
      '--suppress-data',
      ...['--server', here, '--port', ports.smtp, '--from', 'ups@port.internal', '--to', 'x@port.internal'],
      ...more,
    ])
  await mail(
    '--header',
    'Subject: On battery',
    '--body',
    'Since 12:00\\nin hall 4',
    '--h-X-Priority',
    '1 (Highest)',
  )
  expect(await posted(1)).toEqual([['On battery: Since 12:00\nin hall 4', 'high']])
  await expect(mail('--local-interface', elsewhere)).rejects.toMatchObject({
    stdout: expect.stringContaining('No device with this address'),
  })

  // Others than swaks, which has no TLS on each machine.
  const post = (file: string) =>
    run('curl', [
      ...['--silent', '--show-error', '--ssl-reqd', '--tls-max', '1.2', '--cacert', ca],
      ...['--mail-from', 'gate@port.internal', '--mail-rcpt', 'x@port.internal'],
      ...['--upload-file', file, `smtp://${here}:${ports.smtp}`],
    ])
  const file = join(node.dataDir, 'mail')
  const picture = `${'a'.repeat(76)}\n`.repeat(20_000)
  writeFileSync(
    file,
    `Subject: Gate 4\nContent-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: text/html\n\n<p>is <b>open</b></p>\n--b\nContent-Type: image/jpeg\nContent-Transfer-Encoding: base64\n\n${picture}--b--\n`,
  )
  await post(file)
  expect(await posted(1)).toEqual([['[gate@port.internal] Gate 4: is open', 'normal']])
  truncateSync(file, 26 * 1024 * 1024)
  await expect(post(file)).rejects.toMatchObject({ stderr: expect.stringContaining('552') })
})

test('what devices publish by MQTT is confirmed once it is stored, in each version, and none disturbs the others', async () => {
  const broker = ['-h', here, '-p', ports.mqtt]
  const publish = (id: string, ...more: string[]) =>
    run('mosquitto_pub', [...broker, '-i', id, '-t', 'pumps/3', '-q', '1', ...more])
  const versions = ['31', '311', '5']
  for (const version of versions)
    for (const qos of ['0', '1', '2'])
      await publish('plc', '-V', version, '-q', qos, '-m', `hot ${version} ${qos}`)
  expect((await posted(9)).map(([body]) => body)).toEqual(
    versions.flatMap((version) => ['0', '1', '2'].map((qos) => `pumps/3: hot ${version} ${qos}`)),
  )
  await publish('plc', '-m', '{"text":"very hot","priority":"urgent"}')
  expect(await posted(1)).toEqual([['pumps/3: very hot', 'urgent']])

  const first = connect({ host: here, port: Number(ports.mqtt) })
  const wish = { topic: 'pumps/4', payload: 'lost', qos: 0, retain: false } as const
  first.write(generate({ cmd: 'connect', clientId: 'twin', protocolVersion: 5, will: wish }))
  await once(first, 'data')
  const told = once(first, 'data')
  await publish('twin', '-m', 'I am the second')
  // DISCONNECT, because its session was taken over (MQTT 5, section 3.14).
  expect(await told).toEqual([Buffer.from('e0028e00', 'hex')])
  expect(await posted(1)).toEqual([['pumps/3: I am the second', 'normal']])
  const will = ['--will-topic', 'pumps/4', '--will-payload', 'lost']
  const lost = spawn('mosquitto_pub', [...broker, ...will, '-t', 'a', '-l'])
  lost.stdin.write('still here\n')
  await posted(1)
  lost.kill('SIGKILL')
  expect(await posted(1)).toEqual([['pumps/4: lost', 'normal']])

  await expect(publish('stranger', '-A', elsewhere, '-m', 'let me in')).rejects.toThrow('connection was lost')
  await publish('long', '-m', 'x'.repeat(120_000))
  expect((await posted(1))[0]?.[0]).toMatch(/^pumps\/3: x{32000,}\n\[Truncated: .*\]$/)
  // A client of version 5 is told the limit, and does not send such a packet.
  const endless = spawn('mosquitto_pub', [...broker, '-V', '311', '-t', 'endless', '-q', '1', '-s'])
  endless.stdin.on('error', () => {}).end('x'.repeat(10_000_000))
  expect(await once(endless, 'exit')).not.toEqual([0, null])
  expect(await node.metrics()).toMatch(
    /^holdfast_alarms_dropped_total\{protocol="mqtt",reason="too-large"\} 1$/m,
  )
  for (const version of ['311', '5']) {
    await expect(
      run('mosquitto_sub', [...broker, '-V', version, '-t', '#', '-W', '5']),
    ).resolves.toMatchObject({ stderr: expect.stringContaining('denied') })
  }
})

test('whatever a device sends, the node hears the next one', async () => {
  const address = '127.0.0.3'
  await deviceAt(address)
  const properties = { userProperties: { a: 'b' } }
  const will = { topic: 'w', payload: 'x' }
  const mqtt = Buffer.concat([
    generate({ cmd: 'connect', clientId: 'x', protocolVersion: 5, properties, will }),
    ...[1, 2].map((qos) =>
      generate(
        {
          ...{
            cmd: 'publish',
            topic: 't',
            payload: 'p',
            messageId: 1,
            qos: qos as 1,
            dup: false,
            retain: false,
          },
          properties,
        },
        { protocolVersion: 5 },
      ),
    ),
    generate(
      { cmd: 'subscribe', messageId: 3, subscriptions: [{ topic: '#', qos: 0 }] },
      { protocolVersion: 5 },
    ),
  ])
  const trap = createSocket('udp4')
  trap.bind(0, here)
  await once(trap, 'listening')
  const capture = async (...args: string[]) => {
    const [[data]] = await Promise.all([
      once(trap, 'message') as Promise<[Buffer]>,
      run('snmptrap', [...args, `${here}:${trap.address().port}`, '', '1.3.6.1.6.3.1.1.5.3']),
    ])
    return data
  }
  const secret = ['-a', 'SHA', '-A', 'password12', '-x', 'AES', '-X', 'password12']
  const traps = [
    await capture('-v2c', '-cpublic'),
    await capture('-v3', '-e', '0x8000000001020304', '-u', 'x', '-l', 'authPriv', ...secret),
    await capture('-v3', '-e', '0x8000000001020304', '-u', 'x', '-l', 'noAuthNoPriv'),
  ]
  trap.close()
  const broken = (data: Buffer) =>
    [...data.keys()].flatMap((at) =>
      [0, 1, 0x80, 0xff].map((value) => {
        const copy = Buffer.from(data)
        copy[at] = value
        return copy
      }),
    )
  const udp = createSocket('udp4')
  udp.bind(0, address)
  await once(udp, 'listening')
  for (const data of traps.flatMap(broken))
    await new Promise((done) => udp.send(data, Number(ports.snmp), here, done))
  udp.close()
  for (const port of [ports.mqtt, ports.syslog, ports.smtp])
    await Promise.all(
      broken(mqtt).map(
        (data) =>
          new Promise((done) => {
            const socket = connect({ host: here, port: Number(port), localAddress: address })
            socket.on('error', () => {}).on('close', done)
            socket.resume().end(data)
          }),
      ),
    )
  await run('mosquitto_pub', ['-h', here, '-p', ports.mqtt, '-t', 'pumps/5', '-q', '1', '-m', 'hot'])
  expect(await posted(1)).toEqual([['pumps/5: hot', 'normal']])
})

test('a flood of one device keeps no other alarm out', async () => {
  const [loud, calm] = ['127.0.0.4', '127.0.0.5']
  const [fromLoud, fromCalm] = [await deviceAt(loud), await deviceAt(calm)]
  const idle = Array.from({ length: 300 }, () =>
    connect({ host: here, port: Number(ports.mqtt), localAddress: loud }).on('error', () => {}),
  )
  await Promise.all(idle.map((socket) => once(socket, 'connect')))
  const udp = createSocket('udp4')
  udp.bind(0, loud)
  await once(udp, 'listening')
  const say = (text: string) =>
    new Promise((done) => udp.send(`<11>${text}`, Number(ports.syslog), here, done))
  for (let n = 0; n < 3000; n++) await say(`flood ${n}`)
  const publish = (from: string, text: string) =>
    run('mosquitto_pub', ['-h', here, '-p', ports.mqtt, '-A', from, '-t', 'a', '-q', '1', '-m', text])
  await publish(calm, 'calm')
  expect(await fromCalm()).toEqual(['a: calm'])
  // Its newest connection counts, whatever it has left open.
  await publish(loud, 'over')
  await eventually('its next alarm', async () =>
    (await fromLoud()).some((text) => text.startsWith('a: over')),
  )
  for (const socket of idle) socket.destroy()
  udp.close()
})
