import { setImmediate } from 'node:timers/promises'
import { type AlertRule, alertKey } from '@holdfast/api/contract/alerts'
import { inEnglish, msg, personValue } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { testValues } from '../../../data/node-values-fixture.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { verbatim, wording } from '../../../platform/texts.ts'
import { type Notified, withChanges } from '../../../state/alert-settings.ts'
import { erasedPersonName } from '../../../state/erased.ts'
import { formerKeyOfAlert } from '../../../upgrade/alarm-keys.ts'
import { testFaults } from '../../alarms/intake/node-faults-fixture.ts'
import { withoutErasedNames } from './alert-texts.ts'
import { ChannelPosts } from './channel-posts.ts'
import type { Collected, OpenAlert } from './collector.ts'
import { MailError } from './mail/problems.ts'
import { type Duty, RuleNotifier } from './notifier.ts'
import { UnrecordedStore } from './unrecorded-store.ts'

const mailRule: AlertRule = {
  id: 'ar_1',
  name: 'Ops',
  minLevel: 'warning',
  delaySeconds: 30,
  target: { kind: 'mail', to: ['ops@site'] },
}
const ringing: AlertRule = { ...mailRule, ackWithinMs: 600_000, target: { kind: 'channel', channel: 'c_1' } }
const disk: OpenAlert = { level: 'warning', code: 'disk', message: 'Low on space.', since: 0, node: 'a' }
const [opened, resolved] = ['Warning: disk on a', 'Resolved: disk on a']

function facility(rule = mailRule) {
  let nowMs = 0
  let recorded: Record<string, Notified> = {}
  const clock = { now: () => nowMs, monotonic: () => nowMs }
  const log = testFaults({ clock })
  const posts = new ChannelPosts(log)
  const world = {
    log,
    sent: [] as string[],
    texts: [] as string[],
    keyOf: alertKey,
    people: new Map<string, { status: string }>(),
    recorded: () => recorded,
    attempts: 0,
    isRelayUp: true,
    /** The relay's answer to each mail. */
    reply: async () => {},
    isWritable: true,
    isMuted: false,
  }
  /** A process. It shares the replicated record with the others, and `values` with those of its node. */
  const start = (values = testValues(clock), own?: Record<string, Notified>) => {
    const alerts = new Alerts(clock)
    const notifier = new RuleNotifier({
      clock,
      alerts,
      recorded: () => own ?? recorded,
      record: async (changes) => {
        if (!world.isWritable) throw new Error('read-only')
        if (own) own = withChanges(own, changes)
        else recorded = withChanges(recorded, changes)
      },
      unrecorded: new UnrecordedStore(values).of(rule.id, 'target'),
      keyOf: (alert) => world.keyOf(alert),
      scrub: (entry) => withoutErasedNames(entry, { people: world.people } as never),
      isMuted: () => world.isMuted,
      hasAlarm: (_rule, alert) => posts.hasAlarm(log, alert),
      deliver: async (_rule, notification) => {
        const { subject, text } = notification
        world.attempts += 1
        if (!world.isRelayUp) throw new Error('Connection refused.')
        await world.reply()
        world.sent.push(subject)
        world.texts.push(inEnglish(text))
        if (rule.target.kind === 'channel') await posts.post(log, rule, notification)
      },
    })
    const run = async (
      seconds: number,
      open: OpenAlert[],
      more: Partial<Collected> & { duty?: Duty } = {},
    ) => {
      for (let second = 0; second < seconds; second++) {
        nowMs += 1000
        const collected = { ownNode: 'a', alerts: open, unknownNodes: [], absentNodes: [], ...more }
        await Promise.race([notifier.step(rule, collected, more.duty ?? 'all'), setImmediate()])
      }
    }
    return { run, alerts, restart: () => start(values) }
  }
  /** An edge node, which has its own record. */
  const startSite = () => start(undefined, {})
  return { world, start, startSite }
}

test('an alert is sent once, again when it gets worse, and then its all-clear', async () => {
  const { world, start } = facility()
  const { run } = start()
  await run(100, [disk, { ...disk, code: 'note', level: 'info' }])
  await run(100, [{ ...disk, level: 'alert' }])
  await run(100, [disk])
  await run(100, [])
  expect(world.sent).toEqual([opened, 'Alert: disk on a', resolved])
})

test('a changed text sends and records nothing, and the all-clear omits an erased name', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const ann = personValue({ id: 'p_ann', displayName: 'Ann' })
  const counted = (count: number) => ({ ...disk, ...wording(msg`${ann} has ${count} files.`) })
  await run(100, [counted(1)])
  const before = world.recorded()
  await run(100, [counted(2)])
  expect(world.recorded()).toBe(before)
  expect(Object.values(before)).toMatchObject([{ text: counted(1).text }])
  world.people.set('p_ann', { status: 'erased' })
  await run(1, [])
  expect(JSON.stringify(world.recorded())).not.toContain('Ann')
  await run(100, [])
  expect(world.sent).toEqual([opened, resolved])
  expect(world.texts[1]).toBe(`${resolved}\nThe alert was: ${erasedPersonName} has 1 files.`)
})

test('a brief alert is not sent, and a flapping one is sent once', async () => {
  const { world, start } = facility()
  const { run } = start()
  await run(10, [disk])
  await run(100, [])
  expect(world.sent).toEqual([])
  for (let flap = 0; flap < 20; flap++) {
    await run(10, [disk])
    await run(10, [])
  }
  expect(world.sent).toEqual([opened])
})

test('slow flapping lengthens the wait for the all-clear', async () => {
  const { world, start } = facility()
  const { run } = start()
  for (let flap = 0; flap < 10; flap++) {
    await run(40, [disk])
    await run(45, [])
  }
  expect(world.sent).toEqual([opened, resolved, opened])
})

test('a new leader repeats nothing, waits for alerts to be raised again, and sends the all-clear', async () => {
  const { world, start } = facility()
  await start().run(40, [disk])
  const { run } = start()
  await run(60, [])
  await run(100, [disk])
  await run(600, [], { absentNodes: ['a'] })
  expect(world.sent).toEqual([opened])
  await run(200, [])
  expect(world.sent).toEqual([opened, resolved])
})

test('an offline device is neither resolved nor repeated when another node becomes leader', async () => {
  const { world, start } = facility()
  const device = { ...disk, code: 'device-offline:d_1' }
  await start().run(40, [device])
  const { run } = start()
  await run(5, [], { ownNode: 'b' })
  await run(600, [{ ...device, node: 'b' }], { ownNode: 'b' })
  expect(world.sent).toEqual(['Warning: device-offline:d_1 on a'])
  await run(100, [], { ownNode: 'b', absentNodes: ['a'] })
  expect(world.sent.slice(1)).toEqual(['Resolved: device-offline:d_1 on a'])
})

test('a follower sends nothing, but mails its own alerts while it has no quorum', async () => {
  const { world, start } = facility()
  const { run } = start()
  await run(100, [disk], { duty: 'none' })
  expect(world.sent).toEqual([])
  world.isWritable = false
  await run(100, [disk, { ...disk, node: 'b' }], { duty: 'own' })
  world.isWritable = true
  await run(1, [], { duty: 'none' })
  await start().run(200, [])
  expect(world.sent).toEqual([opened, resolved])
})

test('a muted alert is sent when the mute ends', async () => {
  const { world, start } = facility()
  const { run } = start()
  world.isMuted = true
  await run(100, [disk])
  expect(world.sent).toEqual([])
  world.isMuted = false
  await run(1, [disk])
  expect(world.sent).toEqual([opened])
})

test('a failed delivery is an alert, backs off, and is reported even if the alert has ended', async () => {
  const { world, start } = facility()
  const { run, alerts } = start()
  world.isRelayUp = false
  await run(100, [disk])
  expect(world.attempts).toBe(4)
  await run(100, [])
  expect(alerts.list()).toMatchObject([
    { code: 'alert-delivery:ar_1', message: expect.stringContaining('refused') },
  ])
  world.isRelayUp = true
  await run(400, [])
  expect(world.texts).toEqual([expect.stringContaining('ended before it could be delivered: Low on space.')])
  expect(alerts.list()).toEqual([])
})

test('a slow relay gets the mail once, and a stuck one raises an alert', async () => {
  const { world, start } = facility()
  const { run, alerts } = start()
  const reply = Promise.withResolvers<void>()
  world.reply = () => reply.promise
  await run(70, [disk])
  expect(alerts.list()).toEqual([])
  await run(10, [disk])
  expect(alerts.list()).toMatchObject([{ code: 'alert-delivery:ar_1' }])
  await run(500, [disk])
  reply.resolve()
  await run(10, [disk])
  expect([world.attempts, world.sent, alerts.list()]).toEqual([1, [opened], []])
})

test('a permanently rejected mail is reported, and waits for a new alert', async () => {
  const { world, start } = facility()
  const { run, alerts } = start()
  world.reply = () => Promise.reject(new MailError(verbatim('554 Denied'), { isPermanent: true }))
  await run(600, [disk])
  expect(world.attempts).toBe(1)
  expect(alerts.list()).toMatchObject([{ message: expect.stringContaining('554 Denied') }])
  world.reply = async () => {}
  await run(40, [disk, { ...disk, code: 'clock' }])
  expect(world.sent).toEqual([`${opened} and 1 more`])
})

test('a burst is batched, and leaves room for other alerts', async () => {
  const { world, start } = facility()
  const { run } = start()
  const devices = Array.from({ length: 600 }, (_, n) => ({ ...disk, code: `device-offline:${n}` }))
  await run(100, devices)
  expect(world.sent).toHaveLength(40)
  await run(40, [...devices, disk])
  expect(world.sent.slice(40)).toEqual([opened])
})

test('a full rule sends an alert about its overflow, and still sends a more severe alert', async () => {
  const { world, start } = facility()
  const { run, alerts } = start()
  const devices = Array.from({ length: 410 }, (_, n) => ({ ...disk, code: `device-offline:${n}` }))
  await run(80, devices)
  const overflow = alerts.list().map((alert) => ({ ...alert, node: 'a' }))
  expect(overflow).toMatchObject([{ level: 'warning', message: expect.stringContaining('not sent 10 ') }])
  await run(40, [...devices, ...overflow])
  await run(40, [{ ...disk, code: 'input-dropped:ups', level: 'alert' }, ...devices, ...overflow])
  expect(world.sent.slice(40)).toEqual(['Warning: alert-overflow:ar_1 on a', 'Alert: input-dropped:ups on a'])
  await run(40, devices.slice(20))
  expect(world.texts.join()).toContain('Warning: device-offline:409')
  expect(alerts.list()).toEqual([])
})

test('a ringing rule posts 1 alarm per alert, ignores a changed text, and clears each alarm by its key', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const stuck = { ...disk, code: 'webhook-stuck' }
  await run(40, [disk, stuck, { ...stuck, node: 'b' }])
  await run(40, [disk, { ...stuck, message: '7 waiting' }])
  await run(40, [stuck])
  expect(world.log.posts).toEqual(['alarm', 'alarm', 'clear'])
  expect(world.log.keys()).toEqual(['webhook-stuck\na'])
})

const alertOf = (code: string, more: Partial<OpenAlert> = {}): OpenAlert => ({
  ...{ ...disk, code, message: `About ${code}.` },
  ...more,
})

test('an alarm under the key of 0.4.0 gets its all-clear after the update', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const { program, channel, faults } = world.log
  const key = formerKeyOfAlert(disk)
  const fault = { program, channel, key, idPrefix: 'alert-' }
  await faults.raise(fault, 'Disk', { withinMs: 60_000, from: 'any' }, `${disk.since} ${disk.level}`)
  await run(40, [disk])
  expect(world.log.keys()).toEqual([key])
  await run(40, [])
  expect([world.log.posts, world.log.keys()]).toEqual([['alarm', 'clear'], []])
})

test('each subject rings although the previous one was acknowledged, and a future holder does not ring', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const open = [alertOf('duty-unreachable:ops'), alertOf('input-unknown-sender')]
  for (const code of [
    'input-unknown-sender:10.0.0.1',
    'input-unknown-sender:10.0.0.2',
    'duty-unreachable:ops:p_1',
  ]) {
    open.push(alertOf(code))
    await run(40, open)
    expect(world.log.ringing()).toEqual([expect.stringContaining(code)])
    world.log.acknowledge()
  }
})

test('an outage lists its consequences, which ring only if they outlast it', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const outage = alertOf('node-unreachable', { level: 'alert', node: 'b' })
  const [anna, ben] = [alertOf('duty-unreachable:ops:p_1'), alertOf('duty-unreachable:lab:p_2')]
  await run(10, [anna])
  await run(20, [anna, outage])
  await run(300, [anna, outage, ben])
  expect(world.log.ringing()).toEqual([expect.stringMatching(/node-unreachable.*ops:p_1.*lab:p_2/s)])
  await run(40, [anna])
  expect(world.log.ringing()).toEqual([expect.stringMatching(/^Warning: duty-unreachable:ops:p_1/)])
  expect(world.log.posts.filter((each) => each === 'alarm')).toHaveLength(2)
})

test('the return of an unreachable member is posted without a ring, and other downtime rings once', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  await run(100, [alertOf('node-unreachable', { node: 'b' })])
  await run(200, [alertOf('node-downtime:1', { node: 'b' })])
  expect(world.log.posts.splice(0).sort()).toEqual(['alarm', 'clear', 'post'])
  await run(200, [
    alertOf('node-downtime:2', { node: 'b' }),
    alertOf('node-downtime:2', { message: 'Down.' }),
  ])
  expect(world.log.ringing()).toEqual([expect.stringMatching(/downtime:2 on b.*downtime:2 on a/s)])
})

test('overdue alarms of a channel ring once together, and a later one rings again', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const overdue = [1, 2, 3, 4, 5, 6, 7].map((n) =>
    alertOf(`alarm-unanswered:ops:${n}`, { message: 'Overdue.' }),
  )
  await run(100, overdue.slice(0, 6))
  expect(world.log.ringing()).toEqual([expect.not.stringContaining('\n\n')])
  world.log.acknowledge()
  await run(40, overdue)
  expect(world.log.ringing()).toEqual([expect.stringContaining('ops:7')])
})

test('an alert that is over does not ring, and its return does', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  const delayed = alertOf('input-delayed:ups')
  await run(40, [delayed, { ...disk, hasEnded: true }])
  expect(world.log.posts.splice(0)).toEqual(['post', 'post'])
  for (let outage = 0; outage < 2; outage++) {
    await run(40, [{ ...delayed, level: 'alert' }])
    expect(world.log.ringing()).toHaveLength(1)
    await run(200, [delayed])
    expect(world.log.ringing()).toEqual([])
  }
})

test('both sides of a link post each outage once, also if only 1 side has cleared the previous one', async () => {
  const { world, start, startSite } = facility(ringing)
  const [core, site] = [start(), startSite()]
  const outage = alertOf('site-disconnected', { node: 'pier' })
  await Promise.all([core.run(40, [outage]), site.run(40, [{ ...outage, since: 7 }])])
  await core.run(1, [])
  await site.run(40, [])
  await core.run(40, [outage])
  expect(world.log.posts).toEqual(['alarm', 'clear', 'alarm'])
})

test('a lost quorum is posted afterwards without a ring, also by another node, and its consequences do not ring', async () => {
  const { world, start } = facility(ringing)
  const { run } = start()
  world.isWritable = false
  const delayed = alertOf('input-delayed:ups', { level: 'alert' })
  await run(100, [{ ...disk, code: 'quorum' }, delayed], { duty: 'own' })
  await run(2, [delayed], { duty: 'own' })
  expect(world.attempts).toBe(0)
  world.isWritable = true
  await run(1, [], { duty: 'none' })
  await start().run(40, [], { ownNode: 'b' })
  expect(world.texts).toEqual([expect.stringContaining('ended before it could be delivered')])
  expect(world.log.posts).toEqual(['post'])
})

test.each([
  ['channel', { ...mailRule, target: ringing.target }, ['Resolved: disk on a']],
  ['ringing', ringing, [opened, resolved]],
  ['mail', mailRule, [opened, resolved]],
])('a restart without a quorum neither loses nor repeats a %s notification', async (_kind, rule, sent) => {
  const { world, start } = facility(rule)
  const first = start()
  world.isWritable = false
  await first.run(100, [disk], { duty: 'own' })
  const second = first.restart()
  await second.run(100, [], { duty: 'own' })
  world.isWritable = true
  await second.run(1, [], { duty: 'none' })
  await start().run(200, [], { ownNode: 'b' })
  await second.restart().run(200, [])
  expect(world.sent).toEqual(sent)
})

test('an alert that begins and ends between 2 retries is reported', async () => {
  const { world, start } = facility()
  const { run } = start()
  world.isRelayUp = false
  await run(350, [disk])
  await run(40, [disk, { ...disk, code: 'clock' }])
  world.isRelayUp = true
  await run(400, [disk])
  expect(world.texts.join()).toContain('Resolved: clock')
})

test('an alert that becomes facility-wide is neither repeated nor resolved', async () => {
  const { world, start } = facility()
  const { run } = start()
  const token = { ...disk, code: 'token-expiry:ups' }
  world.keyOf = ({ node, code }) => `${node} ${code}`
  await run(40, [token])
  world.keyOf = alertKey
  await run(400, [token])
  expect(world.sent).toHaveLength(1)
  await run(400, [])
  expect(world.sent).toHaveLength(2)
})
