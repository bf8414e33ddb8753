import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { cutLink } from '../../../../test/edge-harness.ts'
import { eventually } from '../../../../test/harness.ts'
import { nextId } from '../../../../test/raw-client.ts'
import { sharedFacility, uniqueName } from '../../../../test/shared-facility.ts'
import { repoRoot } from '../../../../test/source-files.ts'
import { caFile, terminal } from '../../../../test/terminal.ts'
import { escalatingChannel, nextAlarm, perform } from '../runtime/runtime-fixture.ts'

const shared = sharedFacility()
const ack = { withinMs: 3_600_000, from: 'any' } as const
const raise = (channel: string) =>
  shared.node.owner.api.messages.post.mutate({ channel, text: 'Pump 3 is hot', ack })

test('the command reports on readable channels, and a channel named "report" keeps its listing', async () => {
  const { node } = shared
  const ann = await node.newPerson()
  const [own, foreign] = [await node.newChannel([ann]), await node.newChannel([])]
  for (const channel of [own, own, foreign]) await raise(channel)
  const asAnn = await terminal(node, ann.name)
  expect(await asAnn.json('alarms', 'report')).toMatchObject([
    {
      partial: false,
      total: { alarms: 2, ackMedianMs: null },
      days: { length: 30 },
      sources: [{ alarms: 2 }],
    },
  ])
  await expect(node.api(ann.token).alarms.report.query({ channel: foreign })).rejects.toThrow('channel')

  const { channels } = node.owner.api
  const { id } = await channels.create.mutate({ name: 'report', kind: 'group', members: [ann.id] })
  // The name changes the meaning of the command for the owner too.
  onTestFinished(async () => void (await channels.update.mutate({ id, name: uniqueName('report') })))
  await raise('report')
  const { out, err } = await asAnn.result('alarms', 'report', '--json')
  expect(JSON.parse(out)).toMatchObject({ channelName: 'report', text: 'Pump 3 is hot' })
  expect(err).toContain('holdfast alarms --report')
  expect(await asAnn('alarms', '--report')).toMatch(/Alarms: +3\n/)
  expect(
    await asAnn('alarms', 'report', '--csv', '--channel', own, '--days', '2', '--time-zone', 'Asia/Tokyo'),
  ).toMatch(
    /^kind,.*\r\ntotal,.*,,,2,0,0,0,0,,,Asia\/Tokyo,false,1,0,0,0,0,0\r\n(day,.*\r\n){2}source,.*\r\n$/,
  )
})

test('both SDKs report to a program that may read', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const { tokens } = node.owner.api
  const { token } = await tokens.create.mutate({
    name: uniqueName('wallboard'),
    channels: [channel],
    can: ['read'],
  })
  const sensor = await tokens.create.mutate({
    name: uniqueName('sensor'),
    channels: [channel],
    can: ['post'],
  })
  await raise(channel)
  const program = await connect({ url: node.url, ca: node.ca, token })
  onTestFinished(() => program.close())
  const report = await program.alarmReport({ channel, days: 2, timeZone: 'Europe/Oslo' })
  expect(report).toMatchObject({ total: { alarms: 1 }, days: { length: 2 } })
  const script = `
import holdfast, json, sys
url, ca, token, first, last = sys.argv[1:]
print(json.dumps(holdfast.Client(url, token, ca=ca).alarm_report(from_=first, to=last, time_zone="Europe/Oslo")))`
  const args = ['-Bc', script, node.url, caFile(node), token, report.from, report.to]
  const { stdout } = await promisify(execFile)('/usr/bin/python3', args, {
    cwd: join(repoRoot, 'packages/api/src/sdk'),
  })
  expect(JSON.parse(stdout)).toEqual(report)
  await expect(node.api(sensor.token).alarms.report.query()).rejects.toThrow()
})

test('during an outage, a site counts its queue and marks the report as partial', async () => {
  const { node: core } = shared
  const { anna, ben, channel } = await escalatingChannel(core)
  const edge = await shared.edge()
  const [sender, recipient] = [await edge.node.connect(anna), await edge.node.connect(ben)]
  await raise(channel)
  const stored = await nextAlarm(recipient, ({ text }) => text === 'Pump 3 is hot')
  await cutLink(edge)
  await raise(channel)
  perform(recipient, 'acknowledge', stored)
  await nextAlarm(recipient, ({ closed }) => closed !== null)
  sender.send({ t: 'send', channel, id: nextId(), body: 'Gas leak', ack: { ...ack, withinMs: 1000 } })
  await nextAlarm(recipient, ({ step }) => step > 0)
  const report = () => edge.node.api(ben.token).alarms.report.query()
  expect(await report()).toMatchObject({ partial: true, total: { alarms: 2, acknowledged: 1, escalated: 1 } })

  edge.line.repair()
  const total = await eventually('the core has the queue', async () => {
    const { partial, total } = await report()
    return !partial && total.escalated > 0 && total.acknowledged > 0 && total
  })
  expect(total).toMatchObject({ alarms: 3, acknowledged: 1, escalated: 1 })
})
