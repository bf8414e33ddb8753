/** Duty roles, maintenance silences and follow-through from the command line and both SDKs. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { caFile, terminal } from '../terminal.ts'
import { receiveWebhook } from '../webhook-receiver.ts'

const shared = sharedNode()
const fault = { ack: '1h', ackFrom: 'any', alarmKey: 'pump-3' } as const

/** A channel with a manager, a member and the program `CHANNEL-plc`. */
async function crew(name: string, managerName: string, member: string) {
  const { node } = shared
  const { api } = node.owner
  const manager = await node.newPerson({ name: managerName })
  await node.newPerson({ name: member })
  const { id } = await api.channels.create.mutate({ name, kind: 'group', members: [managerName, member] })
  await api.channels.setMemberRole.mutate({ id, person: manager.id, role: 'manager' })
  const { token } = await api.tokens.create.mutate({
    name: `${name}-plc`,
    channels: [id],
    can: ['read', 'post'],
  })
  const program = await connect({ url: node.url, ca: node.ca, token })
  onTestFinished(() => program.close())
  return { node, manager, program }
}

test('the commands plan a role at the core, and take, silence and clear at a site during an outage', async () => {
  const { node, program } = await crew('pumps', 'mara', 'bo')
  const run = await terminal(node, 'mara', '--no-device')
  const role = 'Duty electrician'
  expect(await run('duty', 'create', role, '--channel=pumps', '--time-zone=Asia/Tokyo')).toContain(
    'Asia/Tokyo',
  )
  expect(await run('duty', 'plan', role, '--shift=daily 06:00-06:00 bo')).toContain('On duty now: bo.')
  await expect(run('duty', 'plan', role, '--shift=mon 06:00-14:00 zed')).rejects.toThrow('zed')
  const day = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10)
  const [override] = await run.json(
    'duty',
    'override',
    role,
    'mara',
    `--from=${day} 08:00`,
    `--until=${day} 12:00`,
  )
  expect(await run('duty', 'show', role)).toMatch(/08:00-12:00 +mara \(override\).*daily 06:00-06:00 bo/s)
  await run('duty', 'override', role, '--remove', override.id)

  const escalation = ['channel', 'escalation', 'pumps']
  expect(
    await run(...escalation, '--step=@mara,%duty-electrician', '--repeat=2', '--clear-within=30m'),
  ).toMatch(/%duty-electrician.*2 times, 5m after.*30m/s)
  expect(await run.json(...escalation)).toMatchObject([{ step: 1 }])
  expect(await run.json(...escalation, '--no-repeat', '--rules')).toMatchObject([
    { ringFirst: [{ name: role }], repeat: null, clearWithinMs: 1_800_000 },
  ])
  expect((await run.result('send', 'pumps', 'Muster', '--require-ack=1h')).err).toContain('--ack-from any')
  await node.connect(await node.signIn('bo'))
  const seq = String((await program.send('pumps', 'Pump 3 is hot', fault)).seq)
  expect(await run('alarms')).toMatch(/standby .*Pump 3 is hot/)
  await run('ack', 'pumps', seq)
  await program.send('pumps', 'Pump 4 is dry', { ...fault, alarmKey: 'pump-4' })

  await using edge = await startEdge(node)
  const atSite = await terminal(edge.node, 'mara', '--no-device')
  const observer = await edge.node.connect(await edge.node.signIn('bo'))
  edge.line.cut()
  await observer.next('notice', ({ code }) => code === 'home')
  expect(await atSite('duty', 'take', role, '--for=8h')).toMatch(
    /until \d.*at this site.*Open alarms.*Pump 4.*Taken but not cleared.*reopens.*Pump 3/s,
  )
  expect(await atSite.json('duty', 'list')).toContainEqual(
    expect.objectContaining({ name: role, people: ['mara'] }),
  )
  await atSite('acks', 'pumps', seq, '--clear')
  expect(await atSite.json('alarms', '--taken')).toEqual([])
  expect(
    await atSite('silence', 'add', 'pumps', '--source=pumps-plc', '--for=2h', '--reason=New seal'),
  ).toMatch(/Silenced pumps-plc in pumps until.*1 open alarm/s)
  expect(await atSite('alarms')).toMatch(/silenced until .*Pump 4/)
  expect(await atSite.json('silence', 'end', 'pumps')).toMatchObject([{ pending: true }])
  expect(await atSite.json('silence', 'list')).toEqual([])
  expect(await atSite('duty', 'release', role)).toContain('On duty now: bo.')
  expect(await atSite('tail', 'pumps', '--no-follow')).toMatch(/\(queued\) +took/)
})

test('the SDKs for TypeScript and Python', async () => {
  const { node, manager, program } = await crew('cranes', 'cem', 'dora')
  const person = await connect({ url: node.url, ca: node.ca, user: { name: 'cem', password: testPassword } })
  onTestFinished(() => person.close())
  const { duty, silences } = person
  const { id: role } = await duty.create('Fitter', 'cranes')
  const shifts = [{ days: ['mon' as const], from: '22:00', to: '06:00', people: ['dora'] }]
  await duty.update('fitter', { shifts })
  const until = new Date(Date.now() + 3_600_000)
  const id = await duty.addOverride(role, ['dora'], { until })
  expect(await duty.take('Fitter', { duration: '8h' })).toMatchObject({ pending: false })
  expect(await program.duty.list()).toContainEqual(expect.objectContaining({ id: role, people: ['cem'] }))
  await duty.release(role)
  expect(await duty.calendar(role)).toMatchObject({
    role: { people: ['dora'] },
    shifts,
    overrides: [{ id, until }],
  })
  await duty.removeOverride(role, id)
  expect(await person.escalation('cranes', { clearWithinMs: 3_600_000 })).toMatchObject({ ringFirst: [role] })
  await duty.remove(role)

  const maintenance = { source: 'cranes-plc', duration: '2h', reason: 'New rope' }
  await expect(silences.add('cranes', { ...maintenance, reason: '' })).rejects.toThrow('reason')
  const requests = await receiveWebhook(node, ['cranes'])
  const silence = await silences.add('cranes', maintenance)
  const { seq } = await program.send('cranes', 'Slack rope', fault)
  expect((await person.history('cranes')).at(-1)).toMatchObject({ seq, isSilenced: true })
  await eventually('the webhook has the mark', () => requests.some(({ entry }) => entry.data?.silenced))
  expect(await person.alarms()).toMatchObject([{ standby: true, silencedUntil: expect.any(Date) }])
  expect(await program.silences.list()).toMatchObject([{ id: silence.id, openAlarms: 1 }])
  await silences.end('cranes', silence.id)
  await person.acknowledge('cranes', seq)
  expect(await person.alarms({ taken: true })).toMatchObject([{ seq, reopensAt: expect.any(Date) }])
  await person.clearAlarm('cranes', seq)
  await person.acknowledge(
    'cranes',
    (await program.send('cranes', 'Overload', { ...fault, alarmKey: 'load' })).seq,
  )

  const script = `
import holdfast, sys
url, ca, token, seq, until = sys.argv[1:]
client = holdfast.Client(url, token, ca=ca)
holders = lambda: next(role["people"] for role in client.duty_roles() if role["name"] == "Rigger")
client.update_duty(client.create_duty("Draft", "cranes", "Europe/Oslo")["id"], name="Rigger")
override = client.add_override("Rigger", ["dora"], until)
client.take_duty("Rigger", "8h")
assert holders() == ["cem"]
client.release_duty("Rigger")
assert holders() == ["dora"]
client.remove_override("Rigger", override)
client.remove_duty("Rigger")
[taken] = client.alarms(taken=True)
client.clear_alarm("cranes", taken["seq"])
client.end_silence("cranes", client.add_silence("cranes", "2h", "Test", source="cranes-plc"))
assert client.silences() == client.alarms(taken=True) == []
assert client.thread("cranes", int(seq))[0].is_silenced
assert client.escalation("cranes", {"clearWithinMs": None})["clearWithinMs"] is None`
  const args = ['-Bc', script, node.url, caFile(node), manager.token, String(seq), until.toISOString()]
  await promisify(execFile)('/usr/bin/python3', args, { cwd: join(repoRoot, 'packages/api/src/sdk') })
})
