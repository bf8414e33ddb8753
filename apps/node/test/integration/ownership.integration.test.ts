/** What a member of staff has set up stops sending when they leave, at the core and at an edge node, until it is taken over. */
import { expect, test } from 'vitest'
import { eventually, type Person, type TestNode } from '../harness.ts'
import { settled } from '../settled.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'
import { receiveWebhook } from '../webhook-receiver.ts'
import { addRule, grey, setRelay, smtpServer, versionOf } from './alert-steps.ts'

const shared = sharedFacility()

const alertAbout = async ({ owner }: TestNode, { id }: Person) =>
  (await owner.api.alerts.list.query()).alerts.find(({ code }) => code === `needs-owner:${id}`)

async function connectWith(node: TestNode, token: string) {
  const client = await node.raw()
  await client.authenticate(token)
  return client
}

test('the programs of an erased officer stop reading everywhere, and keep posting', async () => {
  const { node } = shared
  const { api } = node.owner
  const officer = await node.newPerson({ role: 'security' })
  const channel = await node.newChannel([officer])
  const program = (can: ('read' | 'post')[]) =>
    officer.api.tokens.create.mutate({ name: uniqueName('program'), channels: [channel], can })
  const [wall, bot, ups] = [await program(['read']), await program(['read', 'post']), await program(['post'])]
  const requests = await receiveWebhook(node, [channel], officer)
  const { node: site } = await shared.edge()
  const clients = await Promise.all(
    [node, site].flatMap((at) => [wall, bot].map(({ token }) => connectWith(at, token))),
  )
  const post = (body: string, token = node.owner.token, at = node) =>
    at.api(token).messages.post.mutate({ channel, text: body })
  const forwarded = () => requests.map(({ entry }) => entry.body)
  await post('Before')
  await Promise.all(clients.map((client) => client.next('entry', ({ body }) => body === 'Before')))
  await eventually('the first message is forwarded', async () => forwarded().includes('Before'))

  const run = await terminal(node, node.owner.name)
  const { err } = await run.result('person', 'erase', officer.name, '--yes')
  expect(err).toMatch(new RegExp(`${wall.program.name} .*needs a new owner, paused`))
  expect(err).toMatch(new RegExp(`${ups.program.name} .*\\(needs a new owner\\)`))
  await post('Dismissal')
  await Promise.all(clients.map(({ closed }) => closed))
  for (const at of [node, site]) {
    await expect(at.api(wall.token).messages.page.query({ channel })).rejects.toThrow('token is paused')
    await expect(at.api(bot.token).messages.page.query({ channel })).rejects.toThrow('limited to: post')
    const again = await connectWith(at, bot.token)
    clients.push(again)
    await again.say(channel, 'Fire')
    await post('Smoke', ups.token, at)
    again.send({ t: 'sync', id: 'sync', since: { [channel]: 0 } })
    await again.ping()
  }
  const alert = await eventually('the alert', () => alertAbout(node, officer))
  expect(alert).toMatchObject({ level: 'alert', message: expect.stringContaining(wall.program.name) })
  expect(alert.message).not.toContain(officer.name)
  expect(JSON.stringify([requests, clients.map(({ frames }) => frames)])).not.toContain('Dismissal')

  const owned = await api.ownership.list.query({ owner: officer.id })
  expect(owned).toHaveLength(4)
  await run('ownership', 'take-over', '--keep-tokens', ...owned.map(({ name }) => name))
  await eventually('the backlog is forwarded', async () => forwarded().includes('Dismissal'))
  // The bot's connections were opened without the right to read.
  await Promise.all(clients.map(({ closed }) => closed))
  await settled(node, site)
  for (const at of [node, site])
    expect(JSON.stringify(await at.api(wall.token).messages.page.query({ channel }))).toContain('Dismissal')
  await eventually('the alert ends', async () => (await alertAbout(node, officer)) === undefined)
  for (const { id } of owned) await api.tokens.revoke.mutate({ program: id })
})

test('the mail rule of a suspended operator sends nothing, not even the alert about itself', async () => {
  const { node } = shared
  const { owner } = node
  const operator = await node.newPerson({ role: 'operator' })
  const smtp = await smtpServer({ authOptional: true })
  await setRelay(owner, { ...smtp.relay, user: null })
  const ofOperator = await addRule(operator, { kind: 'mail', to: [grey] })
  const ofOwner = await addRule(owner, { kind: 'mail', to: ['ops@site'] })
  const isAlert = (mail: string) => mail.includes('needs a new owner')

  await owner.api.people.suspend.mutate({ id: operator.id })
  await eventually('the other rule mails the alert', async () => smtp.mails.some(isAlert))
  await expect(owner.api.alerts.test.mutate({ id: ofOperator })).rejects.toThrow('paused')
  expect((await owner.api.alerts.config.query()).rules).toContainEqual(
    expect.objectContaining({ isPaused: true, owner: expect.objectContaining({ name: operator.name }) }),
  )
  expect(smtp.greyMails.filter(isAlert)).toEqual([])

  await owner.api.ownership.takeOver.mutate({ ids: [ofOperator] })
  await owner.api.alerts.test.mutate({ id: ofOperator })
  expect(smtp.greyMails).toContainEqual(expect.stringContaining('Test'))
  for (const id of [ofOperator, ofOwner])
    await owner.api.alerts.removeRule.mutate({ version: await versionOf(owner), id })
  await owner.api.alerts.setRelay.mutate({ version: await versionOf(owner), relay: null })
})
