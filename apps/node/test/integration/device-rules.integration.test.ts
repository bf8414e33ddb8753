/** Alarm rules of devices and ntfy publishing, at an edge node during an outage, with Net-SNMP, logger and mosquitto_pub. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { createNodeFetch } from '@holdfast/api/client/node'
import { expect, onTestFinished, test } from 'vitest'
import { addEdge, cutLink } from '../edge-harness.ts'
import { freePorts } from '../free-ports.ts'
import { eventually } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { tempFolder, terminal } from '../terminal.ts'

const run = promisify(execFile)
const here = '127.0.0.1'
const shared = sharedFacility()

test('a rule opens and clears alarms at a site, and the core stores their outcome', async () => {
  const { node: core } = shared
  const { api } = core.owner
  const ann = await core.newPerson()
  const [channel, office] = [await core.newChannel([ann]), await core.newChannel([ann])]
  const [program, tool] = [uniqueName('switch'), uniqueName('tool')]
  const holdfast = await terminal(core, core.owner.name, '--no-device')
  const device = ['--channels', channel, '--can', 'post,device', '--from', here]
  await holdfast('token', 'create', program, ...device, '--require-ack', '10m', '--min-priority', 'high')
  // Another test may give its device the same address.
  onTestFinished(async () => void (await api.tokens.setNetworks.mutate({ program, networks: ['127.2.0.1'] })))
  const { token } = await api.tokens.create.mutate({
    name: tool,
    channels: [channel, office],
    can: ['post'],
  })
  const [syslogPort = '', snmpPort = '', mqttPort = ''] = (await freePorts(3)).map(String)
  const flags = ['--syslog-port', syslogPort, '--snmp-port', snmpPort, '--mqtt-port', mqttPort]
  const edge = await addEdge(core, { channels: [channel], flags })
  const annAtSite = await edge.node.signIn(ann.name)

  const folder = tempFolder()
  const env = { ...process.env, SNMP_PERSISTENT_DIR: folder, SNMPCONFPATH: folder, MIBS: '' }
  const inform = (...trap: string[]) =>
    run('snmpinform', ['-v2c', '-cany', '-t10', `${here}:${snmpPort}`, '', ...trap], { env })
  const link = (state: 'down' | 'up', port: string) =>
    inform(`1.3.6.1.6.3.1.1.5.${state === 'down' ? 3 : 4}`, `1.3.6.1.2.1.2.2.1.1.${port}`, 'i', port)
  const mqtt = (payload: object) =>
    run('mosquitto_pub', ['-h', here, '-p', mqttPort, '-t', 'pump', '-q', '1', '-m', JSON.stringify(payload)])
  const publish = async (body: object) => {
    const init = { method: 'POST', headers: { authorization: `Bearer ${token}` }, body: JSON.stringify(body) }
    return (await createNodeFetch({ ca: core.ca })(`${edge.node.url}/`, init)).status
  }
  const alarms = async () =>
    (await api.alarms.list.query({ channel, state: 'all' })).alarms
      .map(({ text, closed }) => [text, closed?.reason])
      .reverse()

  await link('down', '9')
  await inform('1.3.6.1.2.1.33.2.1')
  await inform('1.3.6.1.2.1.33.2.4', '1.3.6.1.2.1.33.1.6.2.1.2.1', 'o', '1.3.6.1.2.1.33.1.6.3.2')
  expect(await alarms()).toEqual([['UPS on battery', 'all-clear']])

  expect(await holdfast('token', 'alarm-rule', program, '--require-ack', '5m')).toContain('5m, from any')
  // The edge node receives the rule before this message.
  expect(await publish({ topic: office, message: 'forwarded to the core' })).toBe(200)
  const { id } = await api.messages.post.mutate({ channel, text: 'sync' })
  const reader = await edge.node.connect(annAtSite)
  await eventually('the rule', async () =>
    (await reader.history(channel)).entries.some((entry) => entry.id === id),
  )
  const atSite = await terminal(edge.node, ann.name)
  await cutLink(edge)

  await link('down', '1')
  await link('down', '2')
  await link('up', '1')
  await mqtt({ text: 'hot', key: 'p3' })
  await mqtt({ text: 'cool', key: 'p3', clear: true })
  expect(await publish({ topic: channel, message: 'ntfy', ack: '10m' })).toBe(200)
  await run('logger', [
    '--server',
    here,
    '--port',
    syslogPort,
    '--rfc5424',
    '-p',
    'user.err',
    '-t',
    'fan',
    'stopped',
  ])
  const queued = await eventually('the syslog alarm', () =>
    reader.all('pending').find(({ body }) => body.includes('stopped')),
  )
  expect(await atSite('ack', channel, queued.id)).toContain('Queued at this site')

  edge.line.repair()
  await eventually('the acknowledgement', async () => (await alarms()).at(-1)?.[1] === 'acknowledged')
  expect((await alarms()).slice(1)).toEqual([
    ['link down: ifIndex.1 = 1', 'all-clear'],
    ['link down: ifIndex.2 = 2', undefined],
    ['pump: hot (key=p3)', 'all-clear'],
    ['ntfy', undefined],
    [expect.stringContaining('stopped'), 'acknowledged'],
  ])
  await holdfast('token', 'alarm-rule', program, '--remove')
  const programs = (await api.tokens.list.query()).filter(({ name }) => name === program || name === tool)
  expect(programs).toMatchObject([{ alarmRule: null }, { alarmRule: null }])
})
