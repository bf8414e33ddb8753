import { expect, onTestFinished, test } from 'vitest'
import { Incidents, keptFor } from '../../../data/incidents.ts'
import { testValues } from '../../../data/node-values-fixture.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { maxRejections, Outgoing, type OutgoingOptions, pollMs } from './outgoing.ts'
import { stuckAfterMs, WebhookAlerts } from './webhook-alerts.ts'

/** A webhook with 2 waiting messages. Its receiver gives `answers` in order (0: no connection), and then 200. */
function webhook(answers: number[], { leads = true, imported = '' } = {}) {
  const machine = new TestMachine().setUp().populate()
  const [id, channel] = [idOf('p', 9), idOf('c', 1)]
  machine.control('token.create', {
    ...{ id, name: 'pager', displayName: 'Pager', channels: [channel], can: ['read'], networks: [] },
    ...{ pushTo: 'https://pager.internal/', token: { id: idOf('t', 1), hash: 'ab', lifeMs: null } },
  })
  const { directory } = machine.machine
  const start = directory.channels.get(channel)?.head ?? 0
  const entries = ['one', 'two'].map((body, n) => ({
    kind: 'text',
    seq: start + n + 1,
    body,
    data: { imported: body === imported },
  }))
  machine.apply(entries.map(({ body }) => [0, 1, 1, body, body, 0, null]))
  const { clock, alerts, runner: jobRunner } = startJobs({}, { leads: () => state.leads })
  const state = { leads, delivered: start, taken: [] as string[] }
  const page = async (_person: number, _channel: string, { after = 0 }) => ({
    ...{ channel, floor: 1, head: start + 2, more: false },
    text: JSON.stringify(entries.filter(({ seq }) => seq > after)).slice(1, -1),
  })
  const values = testValues(clock)
  const startProcess = () => {
    const incidents = new Incidents({ alerts, clock, values })
    const outgoing = new Outgoing(
      {
        ...{ directory, clock, alerts, incidents, values, jobRunner },
        ...{ conversations: { page }, leads: () => state.leads },
        receipts: { mark: (_channel, _person, delivered) => void Object.assign(state, { delivered }) },
        views: { mark: () => ({ delivered: state.delivered, read: 0 }) },
        folder: { trust: { authority: { certificate: '' } } } as OutgoingOptions['folder'],
        logger: createLogger({ level: 'silent' }),
      },
      () => ({
        close: () => {},
        post: async ({ body }) => {
          const status = answers.shift() ?? 200
          if (status === 0) throw new Error('connection refused')
          if (status === 200) state.taken.push(JSON.parse(body).text)
          return status
        },
      }),
    )
    const jobs = [incidents.job, ...outgoing.jobs]
    outgoing.start()
    jobRunner.start(jobs)
    return async () => {
      outgoing.stop()
      await jobRunner.stop(jobs)
      for (const { code } of alerts.list()) alerts.clear(code)
    }
  }
  let stop = startProcess()
  onTestFinished(async () => {
    await stop()
    machine[Symbol.dispose]()
  })
  return {
    state,
    pass: (ms: number) => clock.advance(ms),
    restart: async (whileDown = () => {}) => {
      await stop()
      whileDown()
      stop = startProcess()
      await clock.advance(pollMs)
    },
    jobRunner,
    machine,
    id,
    alerts: () => alerts.list().map(({ code, message }) => `${code}: ${message}`),
  }
}

const times = (count: number, status: number) => Array<number>(count).fill(status)
const hourMs = 3_600_000

test.each([0, 302, 401, 403, 404, 408, 429, 500, 503])(
  'an outage with status %i skips nothing',
  async (status) => {
    const { state, pass, alerts } = webhook([...times(30, status), ...times(maxRejections - 1, 400)])
    await pass(hourMs)
    expect(state.taken).toEqual(['one', 'two'])
    expect(alerts()).toEqual([])
  },
)

test('a webhook is listed as a job, and each delivery resets its backoff', async () => {
  const { state, pass, jobRunner } = webhook([503, 503, 503, 200, 429])
  const job = () => jobRunner.list().find(({ name }) => name === 'webhook:pager')
  await pass(1000 + 2000 + 4000)
  expect([state.taken, job()?.error]).toEqual([['one'], 'pager.internal answered 429'])
  await pass(1000)
  expect([state.taken, job()?.error]).toEqual([['one', 'two'], null])
})

test('an imported message is not sent', async () => {
  const { state, pass } = webhook([], { imported: 'one' })
  await pass(pollMs)
  expect(state.taken).toEqual(['two'])
})

test('a message that is rejected again and again is skipped, with an alert that survives a restart', async () => {
  const { state, pass, alerts, restart } = webhook(times(maxRejections + 1, 422))
  await pass(hourMs)
  await restart()
  expect(state.taken).toEqual(['two'])
  expect(alerts()).toEqual([expect.stringMatching(/^webhook-skipped: .*pager, message \d+ .* answered 422/)])
  await pass(keptFor.day)
  expect(alerts()).toEqual([])
})

test('the sender names the cause of a stall, until the token is revoked', async () => {
  const { pass, alerts, machine, id } = webhook(times(100, 404))
  await pass(stuckAfterMs / 2)
  expect(alerts()).toEqual([])
  await pass(stuckAfterMs)
  expect(alerts()).toEqual([
    expect.stringMatching(/^webhook-stuck: .*pager \(2 waiting; pager.internal answered 404\)/),
  ])
  machine.control('token.revoke', { program: id })
  await pass(pollMs)
  expect(alerts()).toEqual([])
})

test('a follower reports the stall, and sends the backlog after a failover without a new message', async () => {
  const { state, pass, alerts } = webhook([], { leads: false })
  await pass(2 * stuckAfterMs)
  expect(state.taken).toEqual([])
  expect(alerts()).toEqual([expect.stringContaining('pager (2 waiting)')])
  state.leads = true
  await pass(2 * pollMs)
  expect(state.taken).toEqual(['one', 'two'])
  expect(alerts()).toEqual([])
})

test('a suspended or removed webhook is an alert, until it is repaired or revoked', async () => {
  const { pass, alerts, machine, id, restart } = webhook([])
  const after = async (command: string, payload: object) => {
    machine.control(command, payload)
    await pass(pollMs)
    return alerts().join()
  }
  const membership = (n: number) => ({ id: idOf('c', n), members: [id], groups: [] })
  expect(await after('person.suspend', { id })).toMatch(/^webhook-stopped:pager: .*suspended/)
  expect(await after('person.resume', { id })).toBe('')
  expect(await after('channel.removeMembers', membership(1))).toContain('in no channel')
  expect(await after('channel.addMembers', membership(2))).toContain('removed from 1 of its channels')
  await restart()
  expect(alerts().join()).toContain('removed from 1 of its channels')
  expect(await after('token.revoke', { program: id })).toBe('')
})

test.each([
  [503, true],
  [200, false],
])('retention after status %i raises an alert: %s', async (status, isLost) => {
  const { pass, alerts, machine } = webhook(times(100, status))
  await pass(pollMs)
  const channel = machine.machine.directory.channels.get(idOf('c', 1))!
  channel.floor = channel.head + 1
  await pass(pollMs)
  expect(alerts().join().includes('webhook-backlog-lost:pager')).toBe(isLost)
})

test('a backlog that is deleted while the node is down is an alert, although the receiver is back', async () => {
  const answers = times(100, 503)
  const { pass, alerts, machine, id, restart } = webhook(answers)
  await pass(pollMs)
  await restart(() => {
    const channel = machine.machine.directory.channels.get(idOf('c', 1))!
    channel.floor = channel.head
    answers.length = 0
  })
  await restart()
  expect(alerts()).toEqual([expect.stringMatching(/^webhook-backlog-lost:pager/)])
  machine.control('token.revoke', { program: id })
  await pass(pollMs)
  expect(alerts()).toEqual([])
})

test('an open alert does not hide a second stuck webhook', async () => {
  const { clock, alerts } = startJobs({})
  const webhooks = new WebhookAlerts(alerts, clock)
  for (const names of [['a'], ['a', 'b'], ['a', 'b']]) {
    webhooks.update(names.map((name) => ({ name, waiting: 1, delivered: 0, error: null })))
    await clock.advance(stuckAfterMs)
  }
  expect(alerts.list().map(({ code }) => code)).toEqual(['webhook-stuck', 'webhook-stuck:b'])
})
