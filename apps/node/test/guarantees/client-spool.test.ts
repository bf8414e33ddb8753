/** What the sender of a spooled alarm is told, and what is stored. The alarm table shows whom it rings. */
import { expect, test } from 'vitest'
import { copyHold } from '../../src/data/holds.ts'
import { ChatClient } from './model/chat-client.ts'
import { password, signIn, startFacility } from './model/facility.ts'
import { SimulatedTime } from './model/simulated-time.ts'

const ack = { withinMs: 20_000, from: 'any' } as const

test('a client’s alarm is spooled, and then stored once or returned', { timeout: 120_000 }, async () => {
  using time = new SimulatedTime()
  await using cleanup = new AsyncDisposableStack()
  const { core, owner } = await startFacility(time, cleanup)
  let isDiskFull = false
  time.simulateSleeps()
  time.simulateDisk(core.host.folder.path, () => isDiskFull)
  const { nurse, chief, channel, lobby, closed } = await time.run(
    (async () => {
      const add = async (name: string) => {
        await owner.api.people.add.mutate({ name, password, role: 'member' })
        return await signIn(core, name)
      }
      const create = async (name: string, members: string[]) =>
        (await owner.api.channels.create.mutate({ name, kind: 'group', members })).id
      const [nurse, chief] = [await add('nurse'), await add('chief')]
      const channel = await create('ward', ['nurse'])
      await owner.api.alarmPolicy.set.mutate({ channel, steps: [{ people: [chief.id] }] })
      return {
        nurse,
        chief,
        channel,
        lobby: await create('lobby', ['nurse']),
        closed: await create('board', []),
      }
    })(),
  )
  const frames: Record<string, unknown>[] = []
  const client = new ChatClient(nurse, (frame) => void frames.push(frame))
  const chiefsTab = new ChatClient(chief)
  await time.run(Promise.all([client.connect(), chiefsTab.connect({ canSound: true })]))
  const send = async (id: string, fields: object) => {
    await time.run(client.perform({ t: 'send', channel, id, body: id, ...fields }))
    return frames.findLast((frame) => frame.id === id)
  }
  const unstored = async ({ api } = owner) =>
    (await time.run(api.alarms.unstored.query())).alarms.map(({ text, rings }) => [text, rings])
  const bodies = async (channel: string) =>
    (await time.run(owner.api.messages.page.query({ channel }))).entries.flatMap((entry) =>
      entry.from === nurse.id && 'body' in entry ? entry.body : [],
    )

  core.host.holds.set(copyHold, 'This node cannot reach a quorum.')
  await time.sleep(7000)
  expect(await send('chat', {})).not.toHaveProperty('spooled')
  expect(await send('foreign', { channel: closed, ack })).not.toHaveProperty('spooled')
  const arrest = { body: '**Cardiac** arrest', format: 'markdown', ack }
  for (const _attempt of [1, 2])
    expect(await send('arrest', arrest)).toMatchObject({
      code: 'no-quorum',
      retryAfterMs: 1000,
      spooled: true,
    })
  // The SDK repeats this call for 5 s, without an ID.
  await expect(
    time.run(nurse.api.messages.post.mutate({ channel, text: 'Bed 4', priority: 'urgent' })),
  ).rejects.toMatchObject({ code: 'no-quorum', message: expect.stringContaining('rings') })
  await time.sleep(25_000)
  expect(await unstored()).toEqual([
    ['Cardiac arrest', true],
    ['Bed 4', true],
  ])
  expect((await unstored(nurse)).map(([, rings]) => rings)).toEqual([false, false])
  expect(await unstored(chief)).toEqual([[expect.stringMatching(/^Cardiac arrest.*step 1/s), true]])

  core.host.holds.release(copyHold)
  await time.sleep(10_000)
  expect(await send('arrest', arrest)).toMatchObject({ t: 'ack', duplicate: true })
  expect(await bodies(channel)).toEqual(['**Cardiac** arrest', 'Bed 4'])
  expect([await unstored(), await unstored(chief)]).toEqual([[], []])
  expect((await time.run(chief.api.alarms.list.query())).alarms).toMatchObject([{ step: 1 }])
  const { alarm, events } = await time.run(
    owner.api.alarms.timeline.query({ channel, from: nurse.id, id: 'arrest' }),
  )
  expect(alarm.text).toBe('Cardiac arrest')
  expect(events.filter(({ event }) => event === 'escalated')).toHaveLength(1)
  expect(events).toContainEqual(expect.objectContaining({ event: 'spooled' }))
  const { entries } = await time.run(owner.api.messages.page.query({ channel }))
  const { at = 0, writtenAt = Infinity } = entries.find(({ id }) => id === 'arrest') ?? {}
  expect(writtenAt).toBeLessThan(at)
  // The chief's tab was rung by the step before that was stored.
  expect(events.filter((each) => each.event === 'sent' && each.step === 1 && each.at < at)).not.toEqual([])

  isDiskFull = true
  await time.sleep(12_000)
  expect(await send('fire', { channel: lobby, ack })).toMatchObject({ code: 'disk-full', spooled: true })
  await time.run(owner.api.channels.removeMembers.mutate({ id: lobby, members: ['nurse'] }))
  isDiskFull = false
  await time.sleep(12_000)
  expect([await bodies(lobby), await unstored()]).toEqual([[], []])
  expect(await time.run(nurse.api.messages.setAside.query())).toMatchObject([{ body: 'fire', kind: 'alarm' }])
  client.disconnect()
  chiefsTab.disconnect()
})
