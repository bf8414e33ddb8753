/** Alarms from the command line and both SDKs. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { command } from '../command.ts'
import { testPassword } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { caFile, terminal } from '../terminal.ts'

const shared = sharedFacility()

async function crew() {
  const { node } = shared
  const [sender, ann, bo] = [await node.newPerson(), await node.newPerson(), await node.newPerson()]
  return { node, sender, ann, bo, channel: await node.newChannel([sender, ann, bo]) }
}

test('send, ack, acks and alarms', async () => {
  const { node, sender, ann, bo, channel } = await crew()
  const [asSender, asAnn] = [await terminal(node, sender.name), await terminal(node, ann.name)]
  const { out, err } = await asSender.result(
    'send',
    channel,
    'Muster',
    '--require-ack',
    '10m',
    '--alarm-key',
    'drill',
    '--roll-call',
  )
  expect(err).toMatch(/\d of 3 recipients cannot be rung now/)
  const seq = out.trim()
  expect(await asAnn('alarms')).toMatch(/ringing, due in \d+m +0 of 3 +waiting +Muster/)
  expect(await asAnn('ack', channel, seq)).toBe('Acknowledged.\n')
  expect(await asSender.json('acks', channel, seq)).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ person: ann.name, acknowledged: true }),
      expect.objectContaining({ person: bo.name, acknowledged: false }),
    ]),
  )
  expect(await asSender('acks', channel, seq)).toContain('1 of 3 acknowledged')
  expect(await asSender('acks', channel, seq, '--csv')).toMatch(/^person,displayName,.*\r\n(.+\r\n){3}$/)
  await expect(asAnn('acks', channel, seq, '--cancel')).rejects.toThrow('sender')
  expect(await asSender('acks', channel, seq, '--remind')).toContain('Reminded')
  const [{ revision }] = await asAnn.json('alarms', channel)
  const correction = 'Muster at the north gate of the cold store, and NOT at assembly point 1'
  await asSender('send', channel, correction, '--require-ack', '10m', '--alarm-key', 'drill')
  expect(await asAnn('alarms')).toContain(correction)
  await expect(asAnn('ack', channel, seq, '--revision', revision)).rejects.toThrow('has changed')
  expect((await asAnn.result('ack', channel, seq, '--answer', 'help')).err).toContain(correction)
  expect(await asSender('acks', channel, seq)).toContain('NEEDS HELP')
  await expect(asSender('acks', channel, seq, '--seen-safe', ann.name)).rejects.toThrow('add --end-help')
  /** The columns `seenSafeBy`, `helpRequestedAt`, `helpEndedAt` and `status`. */
  const helpRecord = async () => {
    const lines = (await asSender('acks', channel, seq, '--csv')).split('\r\n')
    const cells = lines.find((line) => line.startsWith(`${ann.name},`))?.split(',') ?? []
    return cells.slice(-4)
  }
  const [, requestedAt, , status] = await helpRecord()
  expect(status).toBe('needs help')
  const time = expect.stringMatching(/^\d{4}-.*Z$/)
  await asSender('acks', channel, seq, '--seen-safe', ann.name, '--end-help')
  expect(await helpRecord()).toEqual([sender.name, time, time, 'safe'])
  await asSender('acks', channel, seq, '--undo-seen-safe', ann.name)
  expect(await helpRecord()).toEqual(['', requestedAt, '', 'needs help'])
  await asAnn('ack', channel, seq, '--answer', 'safe')
  expect(await helpRecord()).toEqual(['', requestedAt, time, 'safe'])
  expect(await asSender('acks', channel, seq, '--seen-safe', bo.name)).toMatch(/^Marked .* as seen safe/)
  expect(await asSender('acks', channel, seq)).toContain(`Seen safe by ${sender.name}`)
  expect(await asSender('acks', channel, seq, '--undo-seen-safe', bo.name)).toContain('no longer marked')
  await asSender('send', channel, 'Over', '--alarm-key', 'drill', '--all-clear')
  expect(await asAnn.json('alarms', channel)).toEqual([])
  expect(await asAnn('alarms', '--all')).toContain('cleared')
  await expect(asSender('send', channel, 'x', '--require-ack', '10')).rejects.toThrow('such as 10m')
})

test('the 4 states and shelving', async () => {
  const { node, ann, bo, channel } = await crew()
  const { token } = await node.owner.api.tokens.create.mutate({
    name: uniqueName('ups'),
    channels: [channel],
    can: ['post'],
  })
  const { post } = node.api(token).messages
  const ack = { withinMs: 600_000, from: 'any' } as const
  const report = async (alarmKey: string, text: string) =>
    String((await post.mutate({ channel, text, ack, alarmKey })).seq)
  const clear = (alarmKey: string) => post.mutate({ channel, text: 'Over', alarmKey, allClear: true })
  const run = await terminal(node, ann.name)

  const mains = await report('mains', 'On battery')
  await report('mains', 'Battery low')
  await clear('mains')
  expect(await run('alarms', channel)).toMatch(
    /cleared, unacknowledged .*waiting.*Battery low.*Earlier:\n {2}On battery/s,
  )
  expect(await run.json('alarms', channel)).toEqual([])
  expect(await run.json('alarms', channel, '--unacknowledged')).toMatchObject([{ state: 'cleared' }])
  expect((await run.result('ack', channel, mains)).err).toMatch(/already cleared.*Battery low.*On battery/s)
  expect(await run('alarms', channel)).toBe('There are no unacknowledged alarms.\n')

  const fan = await report('fan\n10.0.0.7', 'Fan stopped')
  expect(await run('shelve', channel, fan, '--for=2h', '--reason=Known')).toMatch(
    /^Shelved "Fan stopped" from/,
  )
  const [notice] = (await ann.api.messages.page.query({ channel, limit: 1 })).entries
  expect(notice?.data?.shelves).toMatchObject({ channel, seq: Number(fan) })
  expect(JSON.stringify(notice)).not.toContain('Fan stopped')
  expect(await run('silence', 'list', channel)).toMatch(/shelved .* fan \/ 10.0.0.7 .* Known/)
  expect(await run('alarms', channel)).toMatch(/silenced until .*Fan stopped/)
  expect(await run('faults', channel, '--search=fan')).toMatch(/shelved until .*Fan stopped.*1 silenced/s)
  expect(await run('unshelve', channel, fan)).toMatch(/^Unshelved/)
  await expect(run('unshelve', channel, fan)).rejects.toThrow('is not shelved')
  await expect(run('acks', channel, fan, '--hand-back')).rejects.toThrow('Its state: ringing')
  await run('ack', channel, fan)
  expect(await run('acks', channel, fan, '--hand-back')).toMatch(/^Handed back/)
  expect(await run('acks', channel, fan, '--escalate')).toBe('Escalated the alarm.\n')
  expect(await run('alarms', channel)).toMatch(/ringing, handed back by .*, overdue/)
  await run('ack', channel, fan, '--json')
  const asBo = await terminal(node, bo.name)
  const all = await asBo('alarms', channel, '--all')
  expect(all).toMatch(/ {2}taken by .*Fan stopped.*ended, taken by .*, cleared .*Battery low/s)
  expect(all).not.toContain('waiting')

  await node.owner.api.channels.setMemberRole.mutate({ id: channel, person: bo.id, role: 'manager' })
  expect(await asBo('channel', 'escalation', channel, '--shelving', 'off')).toMatch(
    /Shelving: +only managers/,
  )
  await expect(run('shelve', channel, fan, '--for=2h', '--reason=Known')).rejects.toThrow('cannot shelve')
})

test('at a terminal, ack confirms an updated text and acknowledges only that revision', async () => {
  const { node, sender, ann, channel } = await crew()
  const asAnn = await terminal(node, ann.name)
  const ack = { withinMs: 600_000, from: 'all' } as const
  const post = (text: string) => sender.api.messages.post.mutate({ channel, text, ack, alarmKey: 'dose' })
  const { seq } = await post('Give 5 mg')
  await post('Give 0.5 mg')
  const answer = async (typed: string, meanwhile?: () => Promise<unknown>) => {
    // script(1) gives the command a terminal of its own.
    const child = spawn('script', ['-qefc', `${command} ack ${channel} ${seq}`, '/dev/null'], {
      env: { ...process.env, XDG_CONFIG_HOME: asAnn.configHome },
    })
    onTestFinished(() => void child.kill())
    const closed = once(child, 'close')
    let out = ''
    child.stdout.on('data', (chunk) => {
      out += chunk
    })
    await expect.poll(() => out).toContain('Acknowledge this text?')
    await meanwhile?.()
    child.stdin.write(`${typed}\r`)
    const [code] = await closed
    const [alarm] = (await ann.api.alarms.list.query({ channel })).alarms
    return { code, out, mine: alarm?.mine }
  }
  const showing = (text: string) => expect.stringContaining(text)
  expect(await answer('no')).toEqual({ code: 1, out: showing('Give 0.5 mg'), mine: 'waiting' })
  expect(await answer('yes', () => post('Give 0.05 mg'))).toMatchObject({
    out: showing('has changed'),
    mine: 'waiting',
  })
  expect(await answer('yes')).toEqual({ code: 0, out: showing('Give 0.05 mg'), mine: 'acknowledged' })
})

test('the TypeScript and Python SDKs', async () => {
  const { node, ann, bo, channel } = await crew()
  const { token } = await node.owner.api.tokens.create.mutate({
    name: uniqueName('plc'),
    channels: [channel],
    can: ['read', 'post'],
  })
  const program = await connect({ url: node.url, ca: node.ca, token })
  const person = await connect({
    url: node.url,
    ca: node.ca,
    user: { name: ann.name, password: testPassword },
  })
  onTestFinished(async () => void (await Promise.all([program.close(), person.close()])))
  await expect(program.send(channel, 'x', { ack: 'soon' })).rejects.toThrow('not a valid duration')
  const { seq } = await program.send(channel, 'Hot', { ack: '2h', alarmKey: 'p3' })
  expect((await person.history(channel)).at(-1)).toMatchObject({
    priority: 'urgent',
    ack: { withinMs: 7_200_000, from: 'all' },
    alarmKey: 'p3',
  })
  await person.acknowledge(channel, seq)
  await program.remind(channel, seq)
  expect((await program.acks(channel, seq)).filter((each) => each.acknowledged)).toMatchObject([
    { person: ann.name, acknowledgedAt: expect.any(Date) },
  ])
  expect(await program.alarms()).toMatchObject([{ seq, acknowledged: 1, closed: null }])
  expect((await program.members(channel, { limit: 1 })).rows).toHaveLength(1)
  expect((await program.receipts(channel, seq)).rows.map((each) => each.person)).toContain(ann.id)
  await program.cancelAlarm(channel, seq)
  expect(await program.alarms({ channel, all: true })).toMatchObject([{ seq, closed: 'cancelled' }])
  const leak = await program.send(channel, 'Leak', { ack: '2h', ackFrom: 'any', alarmKey: 'leak' })
  const { id } = await person.shelve(channel, leak.seq, { duration: '1h', reason: 'Known' })
  expect(await person.silences.list({ channel })).toMatchObject([{ id, shelved: true, alarmKey: 'leak' }])
  await person.silences.end(channel, id)
  await program.send(channel, 'Tight', { alarmKey: 'leak', allClear: true })
  expect(await person.alarms({ channel, unacknowledged: true })).toMatchObject([
    { state: 'cleared', closed: 'all-clear', clearedAt: expect.any(Date), canShelve: true },
  ])
  const door = await program.send(channel, 'Door', { ack: '2h', ackFrom: 'any' })
  await person.acknowledge(channel, door.seq)
  await person.handBack(channel, door.seq)
  await program.escalate(channel, door.seq)
  expect(await person.alarms()).toMatchObject([
    { handedBackBy: ann.name, remainingMs: 0, actions: ['acknowledge', 'clear', 'shelve'] },
  ])
  const muster = await program.send(channel, 'Muster', { ack: '2h', rollCall: true })
  await program.markSafe(channel, muster.seq, bo.id)
  expect((await program.acks(channel, muster.seq)).filter((each) => each.seenSafeBy)).toMatchObject([
    { personId: bo.id },
  ])
  for (const each of [door, muster]) await program.cancelAlarm(channel, each.seq)
  expect((await person.addPager('Phone')).url).toContain('/pager-')

  const script = `
import holdfast, json, sys
url, ca, channel, *tokens = sys.argv[1:]
program, person = [holdfast.Client(url, token, ca=ca) for token in tokens]
seq = program.send(channel, "Hot", ack="10m", alarm_key="p4", roll_call=True)["seq"]
assert program.alarms(channel)[0]["ack"]["rollCall"]
person.acknowledge(channel, seq)
program.remind(channel, seq)
assert program.members(channel, limit=1)["total"] > len(program.receipts(channel, seq)["rows"]) > 1
acknowledged = [each["person"] for each in program.acks(channel, seq) if each["acknowledged"]]
missing = next(each["personId"] for each in program.acks(channel, seq) if not each["acknowledged"])
program.mark_safe(channel, seq, missing)
assert [each["personId"] for each in program.acks(channel, seq) if "seenSafeBy" in each] == [missing]
door = program.send(channel, "Door", ack="10m", ack_from="any")["seq"]
person.acknowledge(channel, door)
person.hand_back(channel, door)
program.escalate(channel, door)
assert {"handedBackBy", "escalatedBy"} <= program.alarms(channel)[0].keys()
program.send(channel, "Dry", ack="10m", alarm_key="p5")
program.send(channel, "Wet", alarm_key="p5", all_clear=True)
dry = person.alarms(channel, unacknowledged=True)[0]
assert (dry["text"], dry["state"]) == ("Dry", "cleared")
shelved = person.shelve(channel, dry["seq"], "12h", "Known")
assert [(each["id"], each["alarmKey"]) for each in person.silences(channel)] == [(shelved, "p5")]
program.cancel_alarm(channel, program.send(channel, "Oops", ack="1d", ack_from="any", priority="normal")["seq"])
alarms = [[each["priority"], each["closed"]["reason"]] for each in program.alarms(channel, all=True)[:2]]
print(json.dumps([acknowledged, alarms, person.add_pager("Phone")["url"]]))`
  const { stdout } = await promisify(execFile)(
    '/usr/bin/python3',
    ['-Bc', script, node.url, caFile(node), channel, token, bo.token],
    {
      cwd: join(repoRoot, 'packages/api/src/sdk'),
    },
  )
  expect(JSON.parse(stdout)).toEqual([
    [bo.name],
    [
      ['normal', 'cancelled'],
      ['urgent', 'all-clear'],
    ],
    expect.stringContaining('/pager-'),
  ])
})
