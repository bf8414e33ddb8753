/** Duty roles, maintenance silences and follow-through from the command line and both SDKs. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { cutLink } from '../edge-harness.ts'
import { eventually, testPassword } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { caFile, terminal } from '../terminal.ts'
import { receiveWebhook } from '../webhook-receiver.ts'

const shared = sharedFacility()
const fault = { ack: '1h', ackFrom: 'any', alarmKey: 'pump-3' } as const

/** A channel with a manager, a member and the program `CHANNEL-plc`. */
async function crew() {
  const { node } = shared
  const { api } = node.owner
  const [manager, member, name] = [await node.newPerson(), await node.newPerson(), uniqueName('pumps')]
  const { id } = await api.channels.create.mutate({ name, kind: 'group', members: [manager.id, member.id] })
  await api.channels.setMemberRole.mutate({ id, person: manager.id, role: 'manager' })
  const { token } = await api.tokens.create.mutate({
    name: `${name}-plc`,
    channels: [id],
    can: ['read', 'post'],
  })
  const program = await connect({ url: node.url, ca: node.ca, token })
  onTestFinished(() => program.close())
  return { node, channel: name, manager, member, program }
}

test('the commands plan a role at the core, and take, silence and clear at a site during an outage', async () => {
  const { node, channel, manager, member, program } = await crew()
  const run = await terminal(node, manager.name, '--no-device')
  const trade = uniqueName('electrician')
  const role = `Duty ${trade}`
  expect(await run('duty', 'create', role, `--channel=${channel}`, '--time-zone=Asia/Tokyo')).toContain(
    'Asia/Tokyo',
  )
  expect(await run('duty', 'plan', role, `--shift=daily 06:00-06:00 ${member.name}`)).toContain(
    `On duty now: ${member.name}.`,
  )
  await expect(run('duty', 'plan', role, '--shift=mon 06:00-14:00 zed')).rejects.toThrow('zed')
  const day = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10)
  const [override] = await run.json(
    'duty',
    'override',
    role,
    manager.name,
    `--from=${day} 08:00`,
    `--until=${day} 12:00`,
  )
  expect(await run('duty', 'show', role)).toMatch(
    new RegExp(`08:00-12:00 +${manager.name} \\(override\\).*daily 06:00-06:00 ${member.name}`, 's'),
  )
  expect(await run('duty', 'shifts')).toMatch(new RegExp(`${role} +${day} 08:00 +${day} 12:00 +Asia/Tokyo`))
  await run('duty', 'override', role, '--remove', override.id)
  await expect.poll(() => run('duty', 'history', role)).toMatch(new RegExp(` now +${member.name} `))
  const elsewhere = await node.newChannel([manager])
  expect((await run.result('send', elsewhere, `@duty-${trade} please come`)).err).toContain(
    `No holder of ${role} is in this conversation`,
  )

  const escalation = ['channel', 'escalation', channel]
  expect(
    await run(...escalation, `--step=@${manager.name},%duty-${trade}`, '--repeat=2', '--clear-within=30m'),
  ).toMatch(new RegExp(`%duty-${trade}.*2 times, 5m after.*30m`, 's'))
  expect(await run.json(...escalation)).toMatchObject([{ step: 1 }])
  expect(await run.json(...escalation, '--no-repeat', '--rules')).toMatchObject([
    { ringFirst: [{ name: role }], repeat: null, clearWithinMs: 1_800_000 },
  ])
  expect((await run.result('send', channel, 'Muster', '--require-ack=1h')).err).toContain('--ack-from any')
  await node.connect(member)
  const seq = String((await program.send(channel, 'Pump 3 is hot', fault)).seq)
  expect(await run('alarms')).toMatch(/standby .*Pump 3 is hot/)
  await run('ack', channel, seq)
  await program.send(channel, 'Pump 4 is dry', { ...fault, alarmKey: 'pump-4' })

  const edge = await shared.edge()
  const { duty, groups } = node.owner.api
  const group = await groups.create.mutate({ name: uniqueName('crew'), members: [manager.id] })
  const shift = await duty.create.mutate({
    name: uniqueName('Shift'),
    channel,
    timeZone: 'UTC',
    ringFirst: false,
  })
  const rows = [{ name: '', from: '00:00', to: '00:00', cells: [group.name] }]
  await duty.update.mutate({ role: shift.id, plan: { startsOn: '2024-01-01', rows } })
  await groups.addMembers.mutate({ id: group.id, members: [member.id] })
  const atSite = await terminal(edge.node, manager.name, '--no-device')
  await cutLink(edge)
  expect(await atSite('duty', 'take', role, '--for=8h')).toMatch(
    /until \d.*at this site.*Open alarms.*Pump 4.*Taken but not cleared.*reopens.*Pump 3/s,
  )
  expect(await atSite.json('duty', 'list')).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ name: role, people: [manager.name] }),
      expect.objectContaining({ id: shift.id, people: expect.arrayContaining([manager.name, member.name]) }),
    ]),
  )
  await atSite('acks', channel, seq, '--clear')
  expect(await atSite.json('alarms', '--taken')).toEqual([])
  expect(
    await atSite('silence', 'add', channel, `--source=${channel}-plc`, '--for=2h', '--reason=New seal'),
  ).toMatch(new RegExp(`Silenced ${channel}-plc in ${channel} until.*1 open alarm`, 's'))
  expect(await atSite('alarms')).toMatch(/silenced until .*Pump 4/)
  expect(await atSite.json('silence', 'end', channel)).toMatchObject([{ pending: true }])
  expect(await atSite.json('silence', 'list')).toEqual([])
  expect(
    (await atSite.result('silence', 'add', channel, '--key=pump4', '--for=2h', '--reason=New seal')).err,
  ).toMatch(/No recent fault has the key "pump4".*The reported keys are .*"pump-4"/s)
  expect(await atSite('duty', 'release', role)).toContain(`On duty now: ${member.name}.`)
  expect(await atSite('tail', channel, '--no-follow')).toMatch(/\(queued\) +took/)
})

test('the SDKs for TypeScript and Python', async () => {
  const { node, channel, manager, member, program } = await crew()
  const person = await connect({
    url: node.url,
    ca: node.ca,
    user: { name: manager.name, password: testPassword },
  })
  onTestFinished(() => person.close())
  const { duty, silences } = person
  const name = uniqueName('Fitter')
  const { id: role } = await duty.create(name, channel)
  const shifts = [{ days: ['mon' as const], from: '22:00', to: '06:00', people: [member.name] }]
  await duty.update(name.toLowerCase(), { shifts })
  const until = new Date(Date.now() + 3_600_000)
  const id = await duty.addOverride(role, [member.name], { until })
  expect(await duty.take(name, { duration: '8h' })).toMatchObject({ pending: false })
  expect(await program.duty.list()).toContainEqual(
    expect.objectContaining({ id: role, people: [manager.name] }),
  )
  await duty.release(role)
  expect(await duty.calendar(role)).toMatchObject({
    role: { people: [member.name] },
    shifts,
    overrides: [{ id, until }],
  })
  await duty.removeOverride(role, id)
  expect(await person.escalation(channel, { clearWithinMs: 3_600_000 })).toMatchObject({ ringFirst: [role] })
  await duty.remove(role)

  const maintenance = { source: `${channel}-plc`, duration: '2h', reason: 'New rope' }
  await expect(silences.add(channel, { ...maintenance, reason: '' })).rejects.toThrow('reason')
  const requests = await receiveWebhook(node, [channel])
  const silence = await silences.add(channel, maintenance)
  const { seq } = await program.send(channel, 'Slack rope', fault)
  expect((await person.history(channel)).at(-1)).toMatchObject({ seq, isSilenced: true })
  await eventually('the webhook has the mark', () => requests.some(({ entry }) => entry.data?.silenced))
  expect(await person.alarms()).toMatchObject([{ standby: true, silencedUntil: expect.any(Date) }])
  expect(await program.silences.list()).toMatchObject([{ id: silence.id, openAlarms: 1 }])
  await silences.end(channel, silence.id)
  await person.acknowledge(channel, seq)
  expect(await person.alarms({ taken: true })).toMatchObject([{ seq, reopensAt: expect.any(Date) }])
  await person.clearAlarm(channel, seq)
  await person.acknowledge(
    channel,
    (await program.send(channel, 'Overload', { ...fault, alarmKey: 'load' })).seq,
  )

  const script = `
import holdfast, sys
url, ca, token, seq, until = sys.argv[1:]
client = holdfast.Client(url, token, ca=ca)
holders = lambda: next(role["people"] for role in client.duty_roles() if role["name"] == "Rigger")
client.update_duty(client.create_duty("Draft", "${channel}", "Europe/Oslo")["id"], name="Rigger")
override = client.add_override("Rigger", ["${member.name}"], until)
client.take_duty("Rigger", "8h")
assert holders() == ["${manager.name}"]
client.release_duty("Rigger")
assert holders() == ["${member.name}"]
client.remove_override("Rigger", override)
client.remove_duty("Rigger")
[taken] = client.alarms(taken=True)
client.clear_alarm("${channel}", taken["seq"])
client.end_silence("${channel}", client.add_silence("${channel}", "2h", "Test", source="${channel}-plc"))
assert client.silences() == client.alarms(taken=True) == []
assert client.thread("${channel}", int(seq))[0].is_silenced
assert client.escalation("${channel}", {"clearWithinMs": None})["clearWithinMs"] is None`
  const args = ['-Bc', script, node.url, caFile(node), manager.token, String(seq), until.toISOString()]
  await promisify(execFile)('/usr/bin/python3', args, { cwd: join(repoRoot, 'packages/api/src/sdk') })
})
