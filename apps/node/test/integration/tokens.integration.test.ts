/** Programs come in with tokens, which open what they were made for and nothing else. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { NewToken } from '@holdfast/api/contract/tokens'
import { expect, onTestFinished, test } from 'vitest'
import { dateTime } from '../../src/cli/output.ts'
import { runCommand } from '../command.ts'
import { eventually, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
let programs = 0

async function program(can: ('read' | 'post')[], channels: string[], more: { networks?: string[] } = {}) {
  programs += 1
  return shared.node.owner.api.tokens.create.mutate({ name: `program${programs}`, channels, can, ...more })
}

test('the command makes a token, shows its last use, replaces and revokes it', async () => {
  const { node } = shared
  const home = mkdtempSync(join(tmpdir(), 'holdfast-tokens-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const file = (name: string, text: string) => {
    writeFileSync(join(home, name), text, { mode: 0o600 })
    return join(home, name)
  }
  const holdfast = async (...args: string[]) => {
    const { out, err } = await runCommand([...args, '--json'], { env: { XDG_CONFIG_HOME: home } })
    if (out === '') throw new Error(err)
    return JSON.parse(out)
  }
  const who = ['--url', node.url, '--user', node.owner.name, '--password-file', file('pw', testPassword)]
  await holdfast('login', ...who, '--ca', file('ca.pem', node.ca), '--no-device')
  const channel = await node.newChannel([])
  const { title } = await node.owner.api.channels.get.query({ id: channel })

  const wanted = ['--channels', `#${title}`, '--can', 'read,post', '--expires', '1y', '--from', '127.0.0.0/8']
  const made: NewToken = await holdfast('token', 'create', 'gate', ...wanted)
  expect(made.program).toMatchObject({ name: 'gate', can: ['read', 'post'], networks: ['127.0.0.0/8'] })
  const posted = await node.api(made.token).messages.post.mutate({ channel: title, text: 'Gate 4 is open' })
  expect(posted).toMatchObject({ channel, seq: expect.any(Number) })
  const used = await eventually('its first use', async () => {
    const { tokens } = await holdfast('token', 'list')
    return tokens[0].usedAt
  })
  expect(used).toBeGreaterThan(0)

  const next: NewToken = await holdfast('token', 'rotate', 'gate', '--overlap', '1h')
  for (const { token } of [made, next])
    expect(await node.api(token).auth.me.query()).toMatchObject({ name: 'gate', can: ['read', 'post'] })
  const printed = async (...args: string[]) => {
    const { out, err } = await runCommand(['token', ...args], { env: { XDG_CONFIG_HOME: home } })
    return out + err
  }
  expect(await printed('list')).toContain(dateTime(next.program.tokens[1]?.expiresAt ?? 0))
  expect(await printed('rotate', 'gate')).toContain(`token revoke gate --token ${next.program.tokens[0]?.id}`)
  expect(await holdfast('token', 'revoke', 'gate')).toMatchObject({ tokens: [] })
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
  const talk = await node.connect(anna)
  await talk.say(channel, 'before')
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
  await talk.say(channel, 'after')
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
  const { token } = await tokens.create.mutate({
    name: 'pump',
    channels: [channel],
    can: ['post', 'device'],
    networks: ['127.0.0.1', '127.0.0.2'],
  })
  const client = await node.raw()
  await client.authenticate(token)
  await tokens.setNetworks.mutate({ program: 'pump', networks: ['127.0.0.1'] })
  client.send({ t: 'send', id: 'pressure', channel, body: 'Pressure low' })
  await eventually('the acknowledgement', async () => client.all('ack')[0])
  await tokens.setNetworks.mutate({ program: 'pump', networks: ['127.0.0.2'] })
  expect((await client.closed).code).toBe(4403)
  expect(client.all('error')).toMatchObject([{ code: 'forbidden', fatal: true }])
})

test('a token is good from its networks alone, and where only approved devices take part', async () => {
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

  const here = await program(['read', 'post'], [channel])
  const set = async (deviceRequired: boolean) => {
    const { version } = await node.owner.api.settings.get.query()
    await node.owner.api.settings.update.mutate({ version, deviceRequired })
  }
  await set(true)
  onTestFinished(() => set(false))
  const client = await node.raw()
  await client.authenticate(here.token)
  await client.say(channel, 'still here')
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
