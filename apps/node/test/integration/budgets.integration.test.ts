/** One at full speed at a real node: nothing is lost, and others are served. */
import { rates, shares } from '@holdfast/api/contract/budgets'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { sharedNode } from '../harness.ts'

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
  expect(node.log).toMatch(/a budget is used up/)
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
  const count = rates.frames.burst + 3 * rates.frames.perSecond
  const sent = Promise.all(Array.from({ length: count }, (_, i) => client.send(loud, `text ${i}`)))
  const other = await node.connect(bea)
  await other.say(quiet, 'in between')
  expect((await sent).map(({ seq }) => seq)).toEqual(Array.from({ length: count }, (_, i) => i + 1))
  expect(states).toEqual([])
  expect(await node.metrics()).toMatch(/^holdfast_budget_exceeded_total\{budget="frames"\} [1-9]/m)
})

test('all connections of a person who is over the budget wait, a new one too, and are told for how long', async () => {
  const { node } = shared
  const ada = await node.newPerson()
  const [first, second] = [await node.connect(ada), await node.connect(ada)]
  const pings = JSON.stringify(Array(limits.framesPerArray).fill({ t: 'ping' }))
  for (let sent = 0; sent <= rates.frames.burst + 2 * rates.frames.perSecond; sent += limits.framesPerArray)
    first.sendText(pings)
  const held = { code: 'rate-limited', retryAfterMs: expect.any(Number) }
  expect([await first.next('error'), await second.next('error')]).toMatchObject([held, held])
  const third = await node.connect(ada)
  expect(await third.next('error')).toMatchObject(held)
  await Promise.all([first, second, third].map((client) => client.ping()))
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
  writer.send(...Array(100).fill({ t: 'watch', presence: true }))
  writer.send(...Array(100).fill({ t: 'typing', channel }))
  await writer.say(channel, 'done')
  await reader.next('entry')
  const whole = writer.all('presence').filter(({ people }) => people.length > 2)
  expect([whole.length, reader.all('typing').length]).toEqual([1, 1])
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
