import { expect, onTestFinished, test } from 'vitest'
import { Incidents } from '../../../data/incidents.ts'
import { testValues } from '../../../data/node-values-fixture.ts'
import { channelId, TestLog } from '../../../log/log-fixture.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { systemActor } from '../../../state/commands.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { hashToken } from '../../../trust/tokens.ts'
import { Retention } from '../messages/retention.ts'
import { programAlertsPart, programCheckMs } from './program-alerts.ts'
import { RefusedPosts, refusedPostLimits } from './refused-posts.ts'

const dayMs = 86_400_000
const program = idOf('p', 9)
const token = (n: number) => ({ id: idOf('t', n), hash: hashToken(`token${n}`), lifeMs: 90 * dayMs })

async function facility() {
  const log = await TestLog.start({ isSetUp: true })
  onTestFinished(() => log[Symbol.asyncDispose]())
  await log.populate(null)
  const account = { id: program, name: 'ups', displayName: 'UPS', can: ['post' as const], networks: [] }
  await log.control('token.create', { ...account, channels: [channelId], token: token(1) })
  const { directory, proposer, db } = log
  const { clock: timers, alerts, runner } = startJobs({})
  const clock = { now: () => log.clock.now(), monotonic: timers.monotonic }
  const values = testValues(clock)
  const incidents = new Incidents({ alerts, clock: timers, values })
  const posts = new RefusedPosts({ directory, incidents, clock, values })
  runner.start([incidents.job, ...posts.jobs])
  runner.start(programAlertsPart({ directory, proposer, alerts, clock, leads: () => true }).jobs)
  const alertsAfter = async (days: number) => {
    log.clock.advance(days * dayMs)
    await log.look()
    await timers.advance(programCheckMs)
    await new Retention({ directory, proposer, db }).sweep()
    await timers.advance(programCheckMs)
    return alerts.list().map(({ level, code }) => `${level} ${code}`)
  }
  return { log, posts, timers, alertsAfter }
}

test('a token warns before its expiry and alerts after it, until it is rotated or revoked', async () => {
  const { log, alertsAfter } = await facility()
  expect(await alertsAfter(75)).toEqual([])
  expect(await alertsAfter(2)).toEqual(['warning token-expiry:ups'])
  await log.control('token.rotate', { program, token: token(2), overlapMs: dayMs })
  expect(await alertsAfter(0)).toEqual([])
  expect(await alertsAfter(2)).toEqual([])
  expect(await alertsAfter(100)).toEqual(['alert token-expiry:ups'])
  await log.control('token.revoke', { program })
  expect(await alertsAfter(0)).toEqual([])
})

test('posts with a revoked or unknown program token are a warning for 24 hours, and 5 senders have their own', async () => {
  const { posts, timers, alertsAfter } = await facility()
  for (const each of ['hf_one', 'hf_two']) posts.refused(each, 'session-ended', '10.0.1.8')
  expect(await alertsAfter(0)).toEqual([
    'warning webhook-unknown-token',
    'warning webhook-unknown-token:10.0.1.8',
  ])
  for (let n = 0; n < 30; n++) posts.refused('hf_one', 'session-ended', `10.0.2.${n}`)
  expect((await alertsAfter(0)).slice(5)).toEqual([
    'warning webhook-unknown-token:10.0.2.3',
    'warning webhook-unknown-token:others',
  ])
  await timers.advance(dayMs)
  expect(await alertsAfter(1)).toEqual([])
})

test('a post with a rotated-out token is an alert until the program posts again; other text is no token', async () => {
  const { log, posts, timers, alertsAfter } = await facility()
  await alertsAfter(1)
  await log.control('token.rotate', { program, token: token(2), overlapMs: dayMs })
  posts.refused('unknown', 'session-ended')
  posts.refused('token2', 'no-quorum')
  expect(await alertsAfter(2)).toEqual([])
  expect(log.directory.sessions.has(token(1).id)).toBe(false)
  posts.refused('token1', 'session-ended')
  await timers.advance(refusedPostLimits.minOpenMs)
  expect(await alertsAfter(0)).toEqual(['alert webhook-refused:ups'])
  posts.accepted(program)
  expect(await alertsAfter(0)).toEqual([])
})

test('a post that a full disk refuses names its program', async () => {
  const { posts, alertsAfter } = await facility()
  posts.refused('token1', 'disk-full', '10.0.1.8')
  expect(await alertsAfter(0)).toEqual(['alert webhook-refused:ups'])
})

test('suspended built-in programs alert until the repair resumes them, and stay active', async () => {
  using machine = new TestMachine().setUp().populate()
  const [channel, alertSender, alarmSender] = [idOf('c', 3), idOf('p', 8), idOf('p', 9)]
  const rule = {
    id: idOf('ar', 1),
    name: 'Ops',
    minLevel: 'info',
    delaySeconds: 0,
    target: { kind: 'channel', channel },
  }
  machine.control('alert.saveRule', {
    version: 0,
    isNew: true,
    rule,
    newSender: { id: alertSender, name: 'alerts' },
  })
  const steps = [{ afterMs: 0, people: [idOf('p', 2)], channels: [] }]
  machine.control('alarmPolicy.set', { channel, steps, newSender: { id: alarmSender, name: 'alarms' } })
  const openAlerts = async () => {
    const { clock, alerts, runner } = startJobs({})
    const { directory } = machine.machine
    runner.start(programAlertsPart({ directory, alerts, clock, leads: () => true }).jobs)
    await clock.advance(programCheckMs)
    return alerts.list().map(({ code }) => code)
  }
  machine.db.exec(`UPDATE person SET status = 'suspended' WHERE id IN ('${alertSender}', '${alarmSender}')`)
  machine.restart()
  expect(await openAlerts()).toEqual(['built-in-program:alerts', 'built-in-program:alarms'])
  machine.control('person.resumeBuiltIn', {}, systemActor)
  expect(await openAlerts()).toEqual([])
  const outcomes = [
    ...['person.suspend', 'person.eraseAndKeepName'].flatMap((name) =>
      [alertSender, alarmSender].map((id) => machine.control(name, { id })),
    ),
    machine.control('channel.removeMembers', {
      id: channel,
      members: [alertSender],
      groups: [],
    }),
    machine.control('channel.setMemberRole', {
      id: channel,
      person: alertSender,
      role: 'member',
    }),
  ]
  for (const outcome of outcomes) expect(JSON.stringify(outcome)).toContain('built-in program')
})
