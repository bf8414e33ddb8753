/** The parts of a timeline that take minutes, on the test clock. */
import { expect, test } from 'vitest'
import { copyHold } from '../../src/data/holds.ts'
import { Ledger } from './ledger.ts'
import { ChatClient } from './model/chat-client.ts'
import { password, signIn, startFacility } from './model/facility.ts'
import { Screen } from './model/screen.ts'
import { SimulatedTime } from './model/simulated-time.ts'

test('a timeline has the wait in a spool, the fallback and a hand-back, and forgets an erased name', {
  timeout: 120_000,
}, async () => {
  using time = new SimulatedTime()
  await using cleanup = new AsyncDisposableStack()
  const { core, site, owner } = await startFacility(time, cleanup)
  time.simulateSleeps()
  const { api } = owner
  const ledger = new Ledger()
  const { ann, ben, channel, role, token } = await time.run(
    (async () => {
      for (const name of ['ann', 'ben']) await api.people.add.mutate({ name, password, role: 'member' })
      const { id } = await api.channels.create.mutate({ name: 'ops', kind: 'group', members: ['ann', 'ben'] })
      const duty = await api.duty.create.mutate({ name: 'Fitter', channel: id, timeZone: 'UTC' })
      const { token } = await api.tokens.create.mutate({ name: 'pump', channels: [id], can: ['post'] })
      return {
        ann: await signIn(core, 'ann'),
        ben: await signIn(site, 'ben'),
        channel: id,
        role: duty.id,
        token,
      }
    })(),
  )
  const [holder, screen] = [new ChatClient(ann), new Screen(ledger, ben)]
  cleanup.defer(() => screen.disconnect())
  await time.run(Promise.all([holder.connect(), screen.connect()]))
  await time.run(holder.perform({ t: 'takeDuty', id: 'take', channel, role }))
  const post = (body: string) =>
    time.run(
      core.http.call('/hooks/ops?ack=1h', {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body,
      }),
    )
  const latest = async () => (await time.run(api.alarms.list.query({ state: 'all' }))).alarms[0]!
  const read = async () => {
    await time.sleep(5000)
    const { events, people } = await time.run(
      api.alarms.timeline.query({ channel, seq: (await latest()).seq }),
    )
    return events
      .filter(({ reason }) => reason !== 'repeat')
      .map(({ event, reason, people: named }) =>
        [event, ...named.map((index) => people[index]!.name).sort(), reason].filter(Boolean).join(' '),
      )
  }

  core.host.holds.set(copyHold, 'This node cannot reach a quorum.')
  expect((await post('Pump 3 is hot')).status).toBe(503)
  await time.sleep(86_000)
  core.host.holds.release(copyHold)
  await time.sleep(60_000)
  await time.run(holder.perform({ t: 'acknowledge', id: 'ack', channel, seq: (await latest()).seq }))
  const spooled = await read()
  expect(spooled.slice(0, spooled.indexOf('opened pump'))).toEqual(
    expect.arrayContaining(['received sender', 'spooled', 'fallback outage', 'sent ann']),
  )
  const { total } = await time.run(api.alarms.report.query({}))
  expect(total.ackMedianMs).toBeGreaterThanOrEqual(146_000)

  await post('Valve 2 is stuck')
  await time.sleep(5000)
  holder.disconnect()
  await time.sleep(40_000)
  await time.run(holder.connect())
  cleanup.defer(() => holder.disconnect())
  const { seq } = await latest()
  await time.run(holder.perform({ t: 'acknowledge', id: 'ack2', channel, seq }))
  await time.sleep(5000)
  await time.run(holder.perform({ t: 'handBackAlarm', id: 'back', channel, seq }))
  expect(await read()).toEqual([
    'received sender',
    'opened pump',
    'on-duty ann',
    'skipped ben olga off-duty',
    'sent ann',
    'delivered ann',
    'fallback unreachable',
    'skipped ann olga not-connected',
    'sent ben',
    'delivered ben',
    'acknowledged ann',
    'handed-back ann',
    'on-duty ann',
    'fallback handed-back',
    'skipped ann handed-back',
    'skipped olga not-connected',
    'sent ben',
    'delivered ben',
  ])

  await time.run(api.people.erase.mutate({ id: ann.id }))
  expect((await read()).join()).not.toContain('ann')
})
