/** One at full speed at a real node: nothing is lost, and others are served. */
import type { Socket } from 'node:net'
import { rates, shares } from '@holdfast/api/contract/budgets'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { bytesPerFrame } from '../../src/services/messaging/budgets/budgets.ts'
import { nextId } from '../raw-client.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()

test('a program that calls too much waits where it has to, and its calls succeed', async () => {
  const { node } = shared
  const [ada, bea] = [await node.newPerson(), await node.newPerson()]
  const http = node.http()
  const calls = `/trpc/${Array(10).fill('auth.me').join(',')}?batch=1`
  const ask = (token: string) => http.call(calls, { headers: { authorization: `Bearer ${token}` } })
  let answer = await ask(ada.token)
  while (answer.status === 200) answer = await ask(ada.token)
  expect([answer.status, answer.headers['retry-after']]).toEqual([429, expect.stringMatching(/^\d+$/)])
  expect((await ask(bea.token)).status).toBe(200)
  expect((await ada.api.auth.me.query()).name).toBe(ada.name)
  const metrics = await node.metrics()
  expect(metrics).toMatch(/^holdfast_budget_exceeded_total\{budget="calls"\} [1-9]/m)
  expect(node.log).toMatch(/rate limit or quota exceeded/)
})

test('a person who sends without end is read on as the budget allows: nothing is refused, lost or out of order', async () => {
  const { node } = shared
  const [ada, bea] = [await node.newPerson(), await node.newPerson()]
  const [loud, quiet] = [await node.newChannel([ada]), await node.newChannel([bea])]
  const client = node.sdk(ada, { begin: 'oldest' })
  await client.live()
  const states: string[] = []
  client.on('state', ({ state }) => void states.push(state))
  client.on('failure', (error) => void states.push(error.message))
  const other = await node.connect(bea)
  const stored: (number | null)[] = []
  const isOver = async (budget: string) =>
    new RegExp(`^holdfast_budget_exceeded_total\\{budget="${budget}"\\} [1-9]`, 'm').test(
      await node.metrics(),
    )
  while (!(await isOver('frames'))) {
    const sent = Promise.all(Array.from({ length: rates.frames.burst }, () => client.send(loud, 'text')))
    await other.say(quiet, 'in between')
    stored.push(...(await sent).map(({ seq }) => seq))
  }
  expect(stored.length).toBeGreaterThan(rates.frames.burst)
  expect(stored).toEqual(stored.map((_, i) => i + 1))
  expect(states).toEqual([])
  expect(await isOver('steps')).toBe(true)
})

test('all connections of a person who is over the budget wait, a new one too, and are told for how long', async () => {
  const { node } = shared
  const ada = await node.newPerson()
  const [first, second] = [await node.connect(ada), await node.connect(ada)]
  // By their size, so that they are not spread over the time in which the budget fills up again.
  const ping = '{"t":"ping"}'.padEnd(limits.frameBytes)
  const cost = limits.frameBytes / bytesPerFrame
  for (let sent = 0; sent <= rates.frames.burst + 4 * rates.frames.perSecond; sent += cost)
    first.sendText(ping)
  const held = { code: 'rate-limited', retryAfterMs: expect.any(Number) }
  expect([await first.next('error'), await second.next('error')]).toMatchObject([held, held])
  const third = await node.connect(ada)
  expect(await third.next('error')).toMatchObject(held)
  await Promise.all([first, second, third].map((client) => client.ping()))
})

test('regression: what somebody sent before they left is not carried out after their session has ended', async () => {
  const { node } = shared
  const [ada, bea] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([ada, bea])
  const [thief, reader] = [await node.connect(ada), await node.connect(bea)]
  // In one piece, or the node would not read as far as the end.
  const { _socket: raw } = thief.socket as unknown as { _socket: Socket }
  raw.cork()
  for (let i = 0; i < 2; i++) thief.send(...Array(limits.framesPerArray).fill({ t: 'ping' }))
  thief.send({ t: 'send', channel, id: nextId(), body: 'late' })
  thief.socket.close(1000)
  raw.uncork()
  await thief.closed
  await node.owner.api.people.endSessions.mutate({ id: ada.id })
  const { head } = await reader.history(channel)
  // Behind all that waits of hers.
  const own = await node.connect(await node.signIn(ada.name))
  expect(await own.say(channel, 'own')).toMatchObject({ seq: head + 1 })
})

test('a message costs more, the more people are told of it', async () => {
  const { node } = shared
  const [ada, bea] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([ada, bea])
  const writer = await node.connect(ada)
  const body = 'x'.repeat(limits.bodyBytes)
  const write = () => Promise.all(Array.from({ length: 50 }, () => writer.say(channel, body)))
  await write()
  expect(writer.all('error')).toEqual([])
  for (let i = 0; i < 60; i++) await node.connect(bea)
  write().catch(() => {})
  expect(await writer.next('error')).toMatchObject({ code: 'rate-limited' })
})

test('everybody’s presence is answered once for a message, and typing is told once a second', async () => {
  const { node } = shared
  const [ada, bea] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([ada, bea])
  const [writer, reader] = [await node.connect(ada), await node.connect(bea)]
  const startedAt = performance.now()
  writer.send(...Array(100).fill({ t: 'watch', presence: true }))
  writer.send(...Array(100).fill({ t: 'typing', channel }))
  await writer.say(channel, 'done')
  await reader.next('entry')
  const seconds = (performance.now() - startedAt) / 1000
  // Changes come in frames of the same kind, for any number of people. The owner never connects, so is in none of them.
  const whole = writer
    .all('presence')
    .filter(({ people }) => people.some(({ person }) => person === node.owner.id))
  expect(whole).toHaveLength(1)
  expect(reader.all('typing').length).toBeGreaterThan(0)
  expect(reader.all('typing').length).toBeLessThanOrEqual(Math.ceil(seconds))
})

test('before signing in a connection may send little', async () => {
  const { node } = shared
  const [many, large] = [await node.raw(), await node.raw()]
  many.send(...Array(shares.openFrames.atOnce + 1).fill({ t: 'ping' }))
  expect(await many.closed).toMatchObject({ code: 4429 })
  large.sendText(' '.repeat(shares.openBodyBytes.atOnce + 1))
  expect(await large.closed).toMatchObject({ code: 1009 })
  // Regression: a single node, which can be restored in its set-up, took calls of 1 MB afterwards too.
  const password = 'x'.repeat(shares.openBodyBytes.atOnce)
  await expect(node.api().auth.login.mutate({ name: 'ada', password })).rejects.toMatchObject({
    code: 'too-large',
  })
  const ada = await node.connect(await node.newPerson())
  ada.sendText(`{"t":"ping","id":1}${' '.repeat(limits.frameBytes - 100)}`)
  expect(await ada.next('pong')).toEqual({ t: 'pong', id: 1 })
})
