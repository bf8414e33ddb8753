import type { NewToken } from '@holdfast/api/contract/tokens'
import { expect, test } from 'vitest'
import { dateTime } from '../../src/cli/output.ts'
import { eventually } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedFacility()

async function program(can: ('read' | 'post')[], channels: string[], more: { networks?: string[] } = {}) {
  return shared.node.owner.api.tokens.create.mutate({ name: uniqueName('program'), channels, can, ...more })
}

test('the command makes a token, shows its last use, replaces and revokes it', async () => {
  const { node } = shared
  const { json, result } = await terminal(node, node.owner.name, '--no-device')
  const holdfast = async (...args: string[]) => (await json(...args))[0]
  const channel = await node.newChannel([])
  const { title } = await node.owner.api.channels.get.query({ id: channel })

  const name = uniqueName('gate')
  const wanted = ['--channels', `#${title}`, '--can', 'read,post', '--expires', '1y', '--from', '127.0.0.0/8']
  const made: NewToken = await holdfast('token', 'create', name, ...wanted)
  expect(made.program).toMatchObject({ name, can: ['read', 'post'], networks: ['127.0.0.0/8'] })
  const posted = await node.api(made.token).messages.post.mutate({ channel: title, text: 'Gate 4 is open' })
  expect(posted).toMatchObject({ channel, seq: expect.any(Number) })
  const used = await eventually('its first use', async () => {
    const programs = await json('token', 'list')
    return programs.find((each) => each.name === name).tokens[0].usedAt
  })
  expect(used).toBeGreaterThan(0)

  const next: NewToken = await holdfast('token', 'rotate', name, '--overlap', '1h')
  for (const { token } of [made, next])
    expect(await node.api(token).auth.me.query()).toMatchObject({ name, can: ['read', 'post'] })
  const printed = async (...args: string[]) => {
    const { out, err } = await result('token', ...args)
    return out + err
  }
  expect(await printed('list')).toContain(dateTime(next.program.tokens[1]?.expiresAt ?? 0))
  expect(await printed('rotate', name)).toContain(
    `token revoke ${name} --token ${next.program.tokens[0]?.id}`,
  )
  expect(await holdfast('token', 'revoke', name)).toMatchObject({ tokens: [] })
  for (const { token } of [made, next])
    await expect(node.api(token).auth.me.query()).rejects.toMatchObject({
      code: 'session-ended',
      message: expect.stringContaining('This token'),
    })
  expect(node.log).not.toContain(made.token)
})

test('a token that reads gets what comes and posts nothing; one that posts reads nothing', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const [channel, other] = [await node.newChannel([anna]), await node.newChannel([anna], 'open')]
  const chat = await node.connect(anna)
  await chat.say(channel, 'before')
  const display = await node.raw()
  const ready = await display.authenticate((await program(['read'], [channel])).token)
  expect(ready.channels.map(({ id }) => id)).toEqual([channel])
  const alarm = await node.raw()
  const { token } = await program(['post'], [channel])
  await alarm.authenticate(token)

  const { seq } = await alarm.say(channel, 'Pump 3 is hot')
  expect(await display.next('entry', (entry) => entry.seq === seq)).toMatchObject({ body: 'Pump 3 is hot' })
  expect(await display.refused({ t: 'send', channel, body: 'x' })).toMatchObject({ code: 'forbidden' })
  expect(await alarm.refused({ t: 'history', channel })).toMatchObject({ code: 'forbidden' })
  expect(await alarm.refused({ t: 'send', channel: other, body: 'x' })).toMatchObject({ code: 'not-member' })
  alarm.send({ t: 'sync', id: 1, since: { [channel]: 0 } })
  await alarm.next('synced')
  await chat.say(channel, 'after')
  await alarm.ping()
  const texts = alarm.frames.flatMap((frame) =>
    frame.t === 'entry' ? [frame.body] : frame.t === 'page' ? frame.entries.map(({ body }) => body) : [],
  )
  expect(texts).toEqual([])
  const api = node.api(token)
  await expect(api.messages.page.query({ channel })).rejects.toMatchObject({ code: 'forbidden' })
  await expect(api.people.list.query({})).rejects.toMatchObject({ code: 'forbidden' })
})

test('connections end in the commit that revokes their token or suspends their program', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const made = await program(['read'], [channel])
  const open = async () => {
    const client = await node.raw()
    await client.authenticate(made.token)
    return client
  }
  const first = await open()
  await node.owner.api.people.suspend.mutate({ id: made.program.id })
  expect((await first.closed).code).toBe(4403)
  await node.owner.api.people.resume.mutate({ id: made.program.id })
  const second = await open()
  await node.owner.api.tokens.revoke.mutate({ program: made.program.name })
  expect((await second.closed).code).toBe(4403)
  expect(second.all('error')[0]).toMatchObject({ fatal: true, message: expect.stringContaining('token') })
})

test('regression: a connection ends when its address is removed, and only then', async () => {
  const { node } = shared
  const { tokens } = node.owner.api
  const channel = await node.newChannel([])
  const name = uniqueName('pump')
  const { token } = await tokens.create.mutate({
    name,
    channels: [channel],
    can: ['post', 'device'],
    networks: ['127.0.0.1', '127.0.0.2'],
  })
  const client = await node.raw()
  await client.authenticate(token)
  await tokens.setNetworks.mutate({ program: name, networks: ['127.0.0.1'] })
  client.send({ t: 'send', id: 'pressure', channel, body: 'Pressure low' })
  await eventually('the acknowledgement', async () => client.all('ack')[0])
  await tokens.setNetworks.mutate({ program: name, networks: ['127.0.0.2'] })
  expect((await client.closed).code).toBe(4403)
  expect(client.all('error')).toMatchObject([{ code: 'forbidden', fatal: true }])
})

test('a token is good from its networks alone', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const far = await program(['post'], [channel], { networks: ['10.0.1.0/24', 'fd00::/8'] })
  await expect(node.api(far.token).auth.me.query()).rejects.toMatchObject({ code: 'forbidden' })
  // The refusal does not wait for its event.
  const refusal = await eventually('the event', async () => {
    const { rows } = await node.owner.api.audit.search.query({ action: 'access.refused' })
    return rows.find(({ actor }) => actor === far.program.id)
  })
  expect(refusal).toMatchObject({ actor: far.program.id, detail: { tried: 'token' } })
})

test('wrong tokens lock nobody out, and no password opens the account of a program', async () => {
  const { node } = shared
  const { token, program: made } = await program(['post'], [await node.newChannel([])])
  const guesses = Array.from({ length: 30 }, (_, i) => `${token.slice(0, -2)}${10 + i}`)
  for (const guess of guesses.filter((each) => each !== token))
    await expect(node.api(guess).auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
  await expect(node.login(made.name, '')).rejects.toThrow()
  for (let i = 0; i < 8; i++) await node.login(made.name, 'not it').catch(() => {})
  expect(await node.api(token).auth.me.query()).toMatchObject({ name: made.name })
  const password = { id: made.id, password: 'copper basin violet' }
  await expect(node.owner.api.people.setPassword.mutate(password)).rejects.toMatchObject({ code: 'conflict' })
})
