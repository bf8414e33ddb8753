import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { mentionsUser } from '@holdfast/api/contract/mentions'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { cutLink } from '../../../test/edge-harness.ts'
import { eventually, type Person } from '../../../test/harness.ts'
import { settled } from '../../../test/settled.ts'
import { changeSettings, sharedFacility, uniqueName } from '../../../test/shared-facility.ts'
import { repoRoot } from '../../../test/source-files.ts'
import { tempFolder, terminal } from '../../../test/terminal.ts'

const shared = sharedFacility()
const inboxOf = async ({ api }: Person, unread = false) =>
  (await api.messages.mentions.query({ unread })).mentions.map(({ seq, body }) => `${seq} ${body}`)

test('mentions reach members only, at the core and at an edge node during an outage', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [anna, bo, cy] = [await core.newPerson(), await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, bo])
  const listening = await core.connect(bo)
  const night = await core.owner.api.groups.create.mutate({
    name: uniqueName('night'),
    members: [bo.id, cy.id],
  })
  expect(await listening.next('groups')).toMatchObject({ groups: [night.id] })

  const post = (text: string) => anna.api.messages.post.mutate({ channel, text })
  await post(`@${bo.name} and @${cy.name}`)
  await post(`\`@${bo.name}\` anna@${bo.name}`)
  await post(`@${night.name}`)
  await post('@channel')
  const { entries } = await bo.api.messages.page.query({ channel })
  expect(entries.map(({ data }) => data?.mentions)).toEqual([
    { people: [bo.id], names: { [bo.name]: bo.id } },
    undefined,
    { groups: [night.id], names: { [night.name]: night.id } },
    { channel: true },
  ])
  expect(await inboxOf(bo)).toEqual(['4 @channel', `3 @${night.name}`, `1 @${bo.name} and @${cy.name}`])
  expect([await inboxOf(anna), await inboxOf(cy)]).toEqual([[], []])
  listening.send({ t: 'mark', channel, read: 1 })
  await eventually('the receipt is stored', async () => (await inboxOf(bo, true)).length === 2)
  const { channels } = await (await core.raw()).authenticate(bo.token)
  expect(channels.find(({ id }) => id === channel)?.mentions).toEqual([3, 4])
  const membership = { id: night.id, members: [bo.id] }
  await core.owner.api.groups.removeMembers.mutate(membership)
  await listening.next(
    'channel',
    (frame) => frame.change === 'updated' && `${frame.channel.mentions}` === '4',
  )
  await core.owner.api.groups.addMembers.mutate(membership)
  await listening.next(
    'channel',
    (frame) => frame.change === 'updated' && `${frame.channel.mentions}` === '3,4',
  )

  const edge = await shared.edge()
  const [annas, bos] = [await terminal(edge.node, anna.name), await terminal(edge.node, bo.name)]
  const boAtSite = await edge.node.signIn(bo.name)
  const site = await edge.node.raw()
  const { person: user } = await site.authenticate(boAtSite.token)
  await annas('edit', channel, '2', `**now** @${bo.name}`, '--markdown')
  await annas('delete', channel, '4')
  // The edit has added a mention to a message that was read.
  listening.send({ t: 'mark', channel, read: 4 })
  await eventually('the receipt is at the site', async () => (await inboxOf(boAtSite, true)).length === 1)
  expect(await inboxOf(boAtSite, true)).toEqual([`2 **now** @${bo.name}`])
  expect(await inboxOf(boAtSite)).toEqual([
    `3 @${night.name}`,
    `2 **now** @${bo.name}`,
    `1 @${bo.name} and @${cy.name}`,
  ])

  await cutLink(edge)
  // A session opened during the outage signs its writes.
  await annas.login()
  await annas('send', channel, `@${night.name} _pump_3_a_`, '--markdown')
  await annas('edit', channel, '1', 'nobody')
  expect(mentionsUser(await site.next('pending', ({ kind }) => kind === 'text'), user)).toBe(true)
  const lines = (await bos('mentions', '--json')).trim().split('\n')
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { channel, seq: 0, text: `@${night.name} _pump_3_a_` },
    { channel, seq: 3, text: `@${night.name}` },
    { channel, seq: 2, text: `**now** @${bo.name}` },
  ])
  expect(await bos('tail', channel, '--no-follow')).toMatch(
    new RegExp(`${anna.name} {2}now @${bo.name}\n.*@${night.name} pump_3_a\n`, 's'),
  )
  expect((await boAtSite.api.groups.list.query()).rows).toContainEqual(
    expect.objectContaining({ name: night.name }),
  )

  edge.line.repair()
  const merged = [`7 @${night.name} _pump_3_a_`, `3 @${night.name}`, `2 **now** @${bo.name}`]
  await settled(core, edge.node)
  for (const person of [bo, boAtSite]) expect(await inboxOf(person)).toEqual(merged)
})

test('aliases and mentions without spaces count, from people and webhooks at an edge node', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [anna, bo] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, bo])
  const { token } = await core.owner.api.tokens.create.mutate({
    name: uniqueName('db'),
    channels: [channel],
    can: ['post'],
  })
  const edge = await shared.edge()
  const annaAtSite = await edge.node.signIn(anna.name)
  const texts = [
    '@all leave',
    '@here leave',
    '@cy/@NAME look',
    '请@NAME看',
    '＠NAME 確認',
    '```\n12```\n@NAME look',
  ].map((text) => text.replace('NAME', bo.name))
  for (const text of texts) await annaAtSite.api.messages.post.mutate({ channel, text })
  await edge.node.http().call(`/hooks/${channel}/${token}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{"text": "<!channel> db down"}',
  })
  await eventually('the core has all', async () => (await inboxOf(bo, true)).length === texts.length + 1)
  const { channels } = await (await core.raw()).authenticate(bo.token)
  expect(channels.find(({ id }) => id === channel)?.mentions).toHaveLength(texts.length + 1)
})

test('programs send Markdown and read their mentions with both SDKs', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  const name = uniqueName('bot')
  const { token } = await node.owner.api.tokens.create.mutate({
    name,
    channels: [channel],
    can: ['read', 'post'],
  })
  await anna.api.messages.post.mutate({ channel, text: `@${name} *status*`, format: 'markdown' })
  const bot = await connect({ url: node.url, ca: node.ca, token })
  onTestFinished(() => bot.close())
  expect(await bot.mentions()).toMatchObject([
    { text: `@${name} *status*`, format: 'markdown', mentionsMe: true },
  ])
  await bot.send(channel, `@${anna.name} *fine*`, { format: 'markdown' })
  await bot.close()

  const program = `import holdfast, os
client = holdfast.Client("${node.url}", token=os.environ["TOKEN"], ca=os.environ["CA"], begin="oldest")
first = next(each for each in client.messages() if each.text.startswith("@${name}"))
print(first.mentions_me, [each.format for each in client.mentions()])
client.mentions()[0].reply("@${anna.name} *too*", format="markdown")`
  const env = {
    TOKEN: token,
    CA: join(tempFolder(), 'ca.pem'),
    PYTHONPATH: join(repoRoot, 'packages/api/src/sdk'),
  }
  writeFileSync(env.CA, node.ca)
  const { stdout } = await promisify(execFile)('/usr/bin/python3', ['-B', '-c', program], { env })
  expect(stdout).toBe("True ['markdown']\n")
  expect((await anna.api.messages.mentions.query({})).mentions).toMatchObject(
    [`@${anna.name} *too*`, `@${anna.name} *fine*`].map((body) => ({ body, data: { format: 'markdown' } })),
  )
})
