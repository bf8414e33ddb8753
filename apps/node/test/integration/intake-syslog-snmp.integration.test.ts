/** Syslog and SNMP from real senders: rsyslog, Python's SysLogHandler, logger, Network UPS Tools and Net-SNMP's commands. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { SnmpAuthProtocol, SnmpPrivProtocol } from '@holdfast/api/contract/snmp-users'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import { nextId } from '../raw-client.ts'
import { startUpsTools } from '../ups-tools.ts'

const run = promisify(execFile)
const here = '127.0.0.1'
const maker = '1.3.6.1.4.1.32473'
const passwords = { auth: 'auth-sécret', priv: 'priv-secret' }
let node: TestNode
let [syslogPort, snmpPort, channel, folder] = ['', '', '', '']
let seen = 0

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-senders-'))
  ;[syslogPort = '', snmpPort = ''] = (await freePorts(2)).map(String)
  node = await startNode({ flags: ['--syslog-port', syslogPort, '--snmp-port', snmpPort] })
  channel = await node.newChannel([])
  await addDevice('ups-2', here, channel)
})
afterAll(async () => {
  await node[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true, force: true })
})

const addDevice = (name: string, address: string, into: string) =>
  node.owner.api.tokens.create.mutate({
    name,
    channels: [into],
    can: ['post', 'device'],
    networks: [address],
  })

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content, { mode: 0o600 })
  return join(folder, name)
}

/** Waits for this many new messages, and returns them as `priority text`. */
async function posted(count: number): Promise<string[]> {
  const entries = await eventually(`${count} alarms`, async () => {
    const page = await node.owner.api.messages.page.query({ channel })
    const fresh = page.entries.filter(({ seq }) => seq > seen)
    return fresh.length >= count && fresh.toSorted((a, b) => a.seq - b.seq)
  })
  seen = Math.max(...entries.map(({ seq }) => seq))
  return entries.map(({ body, priority = 'normal' }) => `${priority} ${body}`)
}

test('rsyslog forwards over UDP, and over TCP with both framings', async () => {
  const routes = {
    udp: 'protocol="udp"',
    lines: 'protocol="tcp" template="RSYSLOG_ForwardFormat"',
    counted: 'protocol="tcp" TCP_Framing="octet-counted" template="RSYSLOG_SyslogProtocol23Format"',
  }
  const rules = Object.entries(routes).map(
    ([tag, options]) => `
      input(type="imfile" file="${file(tag, 'Kühlraum<12>is warm\nGate 4 is open\n')}" tag="${tag}:" severity="error")
      if $programname == "${tag}" then action(type="omfwd" target="${here}" port="${syslogPort}" ${options})`,
  )
  const global = `global(workDirectory="${folder}" localHostname="nas-1") module(load="imfile")`
  const config = file('rsyslog.conf', `${global}${rules.join('')}\n`)
  const rsyslog = spawn('/usr/sbin/rsyslogd', ['-n', '-iNONE', '-f', config], { stdio: 'ignore' })
  const exited = once(rsyslog, 'exit')
  onTestFinished(async () => {
    rsyslog.kill()
    await exited
  })
  expect((await posted(6)).toSorted()).toEqual(
    ['counted', 'lines', 'udp'].flatMap((tag) =>
      ['Gate 4 is open', 'Kühlraum<12>is warm'].map((text) =>
        expect.stringMatching(new RegExp(`^high .*nas-1 ${tag}: ${text}$`)),
      ),
    ),
  )
})

test.each([
  ['TCP with NUL', 'SOCK_STREAM', 'True'],
  ['TCP without framing', 'SOCK_STREAM', 'False'],
  ['UDP', 'SOCK_DGRAM', 'True'],
])("Python's SysLogHandler is heard while it stays connected: %s", async (name, type, nul) => {
  const script = `
import logging, logging.handlers, socket, sys
handler = logging.handlers.SysLogHandler(('${here}', ${syslogPort}), socktype=socket.${type})
handler.append_nul = ${nul}
logging.basicConfig(handlers=[handler], level=logging.INFO, format='${name}: %(message)s')
logging.info('started')
logging.error('Traceback\\n  line 7')
logging.critical('Gate 4 forced open')
sys.stdin.read()`
  const python = spawn('/usr/bin/python3', ['-c', script])
  onTestFinished(() => void python.stdin.end())
  expect(await posted(2)).toEqual([
    expect.stringMatching(new RegExp(`^high ${name}: Traceback\\s+line 7$`)),
    `urgent ${name}: Gate 4 forced open`,
  ])
})

test('logger sends structured data without a text', async () => {
  const data = ['--sd-id', 'port@32473', '--sd-param', 'name="ge-0/0/7"', '--msgid', 'LINK_DOWN']
  await run('logger', [
    '-n',
    here,
    '-P',
    syslogPort,
    '-T',
    '--rfc5424=nohost',
    '-puser.err',
    '-tmib2d',
    ...data,
    ' ',
  ])
  expect(await posted(1)).toEqual(['high mib2d: LINK_DOWN [port@32473 name="ge-0/0/7"]'])
})

test('an overlong line is posted in part, and its connection stays open', async () => {
  const socket = connect({ host: here, port: Number(syslogPort) })
  onTestFinished(() => void socket.destroy())
  socket.write(`<11>Report ${'x'.repeat(200_000)}\n`)
  expect(await posted(1)).toEqual([expect.stringMatching(/^high Report x{1000}/)])
  socket.write('<10>Fire in hall 2\n')
  expect(await posted(1)).toEqual(['urgent Fire in hall 2'])
})

test('Network UPS Tools reports lost communication and a whole power cut', async () => {
  const { api } = node.owner
  const power = await node.newChannel([])
  const [source, address] = ['ups-tools', '127.0.0.3']
  await addDevice(source, address, power)
  const ack = { withinMs: 600_000, from: 'any' } as const
  await api.tokens.setAlarmRule.mutate({ program: source, alarmRule: { ack, keepsPriority: true } })
  await api.equipment.setRules.mutate({ source, presets: ['nut'], isLog: true })
  const alarms = async () => (await api.alarms.list.query({ channel: power, state: 'all' })).alarms
  /** Waits until these are all alarms that are not over, as `STATE PRIORITY HOST FAULT`. */
  const active = (...expected: string[]) =>
    expect
      .poll(
        async () =>
          (await alarms())
            .filter(({ state }) => state === 'ringing' || state === 'taken')
            .map(({ state, priority, text, alarmKey = '' }) => {
              const fault = /^nut .* (\w+)\n/.exec(alarmKey)?.[1] ?? text.split(' ').at(-1)
              return `${state} ${priority} ${text.split(' ')[0]} ${fault}`
            })
            .toSorted(),
        { timeout: 60_000, interval: 100 },
      )
      .toEqual(expected)
  const client = await node.connect(node.owner)
  const acknowledgeAll = async () => {
    for (const { seq, state } of await alarms())
      if (state === 'ringing') client.send({ t: 'acknowledge', channel: power, id: nextId(), seq })
  }

  const ups = await startUpsTools({ address, port: syslogPort })
  await eventually('both hosts have lost the UPS', async () => {
    const { entries } = await api.messages.page.query({ channel: power, after: 0 })
    return entries.filter(({ body }) => body.endsWith(' lost')).length === 2
  })
  await active('ringing high desk communication', 'ringing high nas communication')
  await acknowledgeAll()
  await active('taken high desk communication', 'taken high nas communication')
  const repeats = ups.logged(/is unavailable/)
  await eventually('upsmon repeats the fault', async () => ups.logged(/is unavailable/) > repeats)
  ups.startDriver()
  await active()

  ups.setStatus('OB')
  await active('ringing high desk power', 'ringing high nas power')
  await acknowledgeAll()
  await active('taken high desk power', 'taken high nas power')
  ups.setStatus('OB LB')
  await active('ringing urgent desk power', 'ringing urgent nas power', 'ringing urgent nas shutdown')
  await eventually('the shutdown command has run', async () => ups.hasShutDown())
  await eventually('desk has seen the forced shutdown', async () => ups.logged(/forced shutdown/) > 0)
  // Only desk is still running, and its recovery does not speak for nas.
  ups.setStatus('OL')
  await active('ringing urgent nas power', 'ringing urgent nas shutdown')
  // Each host rang for the communication, the power cut and the low battery, and nas for its shutdown. No repeat rang.
  expect(await alarms()).toHaveLength(7)
})

/** Runs a Net-SNMP command without the machine's configuration. */
const send = (command: 'snmptrap' | 'snmpinform', options: string[], ...variables: string[]) =>
  run(command, [...options, `${here}:${snmpPort}`, '', `${maker}.0.1`, ...variables], {
    env: { ...process.env, SNMP_PERSISTENT_DIR: join(folder, 'snmp'), SNMPCONFPATH: folder, MIBS: '' },
  })
const saying = (text: string) => [`${maker}.1`, 's', text]
const trapOf = (text: string) => `normal Trap ${maker}.0.1: ${text}`
const senderEngine = ['-e', '0x8000000001020304']
const v3 = (
  auth: string,
  priv?: string,
  { user = 'monitor', ...secret } = { ...passwords, user: 'monitor' },
) => [
  ...['-v3', '-u', user, '-a', auth.toUpperCase(), '-A', secret.auth],
  ...(priv === undefined
    ? ['-l', 'authNoPriv']
    : ['-l', 'authPriv', '-x', priv.toUpperCase(), '-X', secret.priv]),
]

test('a trap keeps its numbers, and its texts are read in the encoding of its source', async () => {
  const setEncoding = (encoding: string) =>
    node.owner.api.equipment.setRules.mutate({ source: 'ups-2', encoding })
  await expect(setEncoding('ansi')).rejects.toThrow('name of an encoding')
  await setEncoding('latin1')
  const values = ['s', 'Rack 2', 'i', '-41', 'C', '16706', 'x', '54fc72206f6666656e00', 'F', '21.3']
  const variables = values.flatMap((each, at) => (at % 2 === 0 ? [`${maker}.${at / 2}`, each] : [each]))
  await send('snmptrap', ['-v2c', '-cany'], ...variables)
  expect(await posted(1)).toEqual([
    trapOf(`Rack 2, ${maker}.1 = -41, ${maker}.2 = 16706, Tür offen, ${maker}.4 = 21.3`),
  ])
  await setEncoding('utf-8')
})

test('an inform that cannot be stored is not acknowledged', async () => {
  const archived = await node.newChannel([])
  await addDevice('switch-2', '127.0.0.2', archived)
  await node.owner.api.channels.archive.mutate({ id: archived })
  const options = ['-v2c', '-cany', '--clientaddr=127.0.0.2', '-r0', '-t1']
  await expect(send('snmpinform', options)).rejects.toMatchObject({
    stderr: expect.stringContaining('Timeout'),
  })
})

test.each<[SnmpAuthProtocol, SnmpPrivProtocol | undefined]>([
  ['md5', undefined],
  ['md5', 'des'],
  ['sha', 'aes'],
  ['sha', 'aes-256'],
  ['md5', 'aes-256-c'],
  ['sha', 'aes-192-c'],
  ['sha-224', 'aes-192'],
  ['sha-256', 'aes'],
  ['sha-384', 'aes-256'],
  ['sha-512', 'des'],
])('SNMPv3 traps and informs arrive with %s and %s', async (auth, priv) => {
  const user = {
    name: 'monitor',
    auth: { protocol: auth, password: passwords.auth },
    priv: priv && { protocol: priv, password: passwords.priv },
  }
  await node.owner.api.tokens.setSnmpUser.mutate({ program: 'ups-2', user })
  const [trap, inform] = [`trap ${auth} ${priv}`, `inform ${auth} ${priv}`]
  await send('snmptrap', [...v3(auth, priv), ...senderEngine], ...saying(trap))
  await send('snmpinform', [...v3(auth, priv), '-t10'], ...saying(inform))
  expect(await posted(2)).toEqual([trapOf(trap), trapOf(inform)])
})

test('the command sets a user, whose passwords stay secret and survive a restart; wrong ones are logged', async () => {
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
  const own = ['--password-file', file('password', testPassword)]
  await holdfast('login', '--url', node.url, '--user', ownerName, '--ca', file('ca.pem', node.ca), ...own)
  const set = await holdfast(
    ...['token', 'snmp-user', 'ups-2', 'monitor', '--auth', 'SHA', '--priv', 'aes', '--json', ...own],
    ...['--auth-password-file', file('auth', `${passwords.auth}\n`)],
    ...['--priv-password-file', file('priv', passwords.priv)],
  )
  expect(JSON.parse(set.out).snmpUser).toEqual({ name: 'monitor', auth: 'sha', priv: 'aes' })
  await node.restart()

  const right = { ...passwords, user: 'monitor' }
  const refusals: [options: string[], error: string][] = [
    [v3('sha', 'aes', { ...right, auth: 'wrong-secret' }), 'Authentication failure'],
    [v3('sha', 'aes', { ...right, priv: 'wrong-secret' }), 'Decryption error'],
    [v3('sha', 'aes', { ...right, user: 'nobody' }), 'Unknown user name'],
    [['-v3', '-u', 'monitor', '-l', 'noAuthNoPriv'], 'Unsupported security level'],
    [['-v3', '-u', 'anyone', '-l', 'noAuthNoPriv'], 'Unknown user name'],
  ]
  for (const [options, error] of refusals)
    await expect(send('snmpinform', [...options, '-t10'])).rejects.toMatchObject({
      stderr: expect.stringContaining(error),
    })
  await eventually('the log names the cause', () => node.log.includes('wrong authentication password'))
  await send('snmptrap', ['-v2c', '-cany'], ...saying('forged'))
  const accepted = {
    discovered: v3('sha', 'aes'),
    configured: [...v3('sha', 'aes'), '-e', '0x8000000004686f6c6466617374'],
  }
  for (const [text, options] of Object.entries(accepted))
    await send('snmpinform', [...options, '-t10'], ...saying(text))
  expect(await posted(2)).toEqual(Object.keys(accepted).map(trapOf))
  expect((await node.owner.api.alerts.list.query()).alerts).toContainEqual(
    expect.objectContaining({ level: 'alert', code: 'input-dropped:ups-2' }),
  )

  expect(await holdfast('token', 'snmp-user', 'ups-2', '--remove', ...own)).toMatchObject({ code: 0 })
  await expect(send('snmpinform', [...v3('sha', 'aes'), '-t10'])).rejects.toThrow('Unknown user name')
  await send('snmpinform', ['-v3', '-u', 'anyone', '-l', 'noAuthNoPriv', '-t10'], ...saying('noAuthNoPriv'))
  expect(await posted(1)).toEqual([trapOf('noAuthNoPriv')])
  await node.stop()
  const stored = readdirSync(node.dataDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
  expect(stored.some((content) => content.includes('token.snmp-user-set'))).toBe(true)
  expect([set.out, node.log, ...stored].some((content) => content.includes(passwords.priv))).toBe(false)
})
