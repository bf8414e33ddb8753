/** Notifications of a real node reach a channel, and an SMTP server on loopback. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { edgeReportLimits } from '../../src/services/operations/alerts/edge-report.ts'
import { runCommand } from '../command.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, type Person, startNode, type TestNode, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'
import { addRule, password, setRelay, smtpServer, versionOf } from './alert-steps.ts'

const shared = sharedNode()
const openAlert = (node: TestNode, code: string) =>
  eventually(code, async () =>
    (await node.owner.api.alerts.list.query()).alerts.find((each) => each.code === code),
  )

test('mail needs a trusted certificate, and the password goes only to its own server', async () => {
  const { owner } = shared.node
  const tls = await smtpServer({ secure: true })
  const plain = await smtpServer({
    disabledCommands: ['STARTTLS'],
    allowInsecureAuth: true,
    authOptional: true,
  })
  await expect(addRule(owner, { kind: 'mail', to: ['ops@site'] })).rejects.toThrow('Set up the mail relay')
  await setRelay(owner, { ...tls.relay, security: 'tls', ca: null }, password)
  const id = await addRule(owner, { kind: 'mail', to: ['ops@site'] })
  const sendTest = () => owner.api.alerts.test.mutate({ id })
  await expect(sendTest()).rejects.toThrow(/certificate/)
  await setRelay(owner, { ...tls.relay, security: 'tls' }, password)
  await setRelay(owner, { ...tls.relay, security: 'tls', from: 'alerts@site' })
  await sendTest()
  expect(tls.mails).toContainEqual(expect.stringContaining('[Testbed] Test'))

  await expect(setRelay(owner, plain.relay)).rejects.toThrow('enter the password')
  await expect(setRelay(owner, { ...plain.relay, security: 'none' }, password)).rejects.toThrow(
    'STARTTLS or TLS',
  )
  await setRelay(owner, plain.relay, password)
  await expect(sendTest()).rejects.toThrow(/STARTTLS/)
  expect(plain.mails).toEqual([])
  await setRelay(owner, { ...plain.relay, security: 'none', user: null })
  await sendTest()
  expect(plain.mails).toContainEqual(expect.stringContaining('[Testbed] Test'))

  await expect(addRule(owner, { kind: 'mail', to: ['ops@site\r\nBcc: x@site'] })).rejects.toThrow(
    'mail address',
  )
  const version = await versionOf(owner)
  await expect(owner.api.alerts.removeRule.mutate({ version: version - 1, id })).rejects.toThrow(
    'Someone else',
  )
  await owner.api.alerts.removeRule.mutate({ version, id })
})

test('a failing rule is an alert that other rules deliver, with an all-clear, and alerts survive a restart without a second delivery', async () => {
  const { node } = shared
  const { relay, mails } = await smtpServer()
  const channel = await node.newChannel([], 'announcement')
  const posts = async (word: string) =>
    (await node.owner.api.messages.page.query({ channel })).entries.filter(({ body }) => body.includes(word))
  await setRelay(node.owner, relay, 'wrong')
  await addRule(node.owner, { kind: 'channel', channel })
  const mailRule = await addRule(node.owner, { kind: 'mail', to: ['ops@site'] })
  // A scrape without a token raises an alert.
  await node.http().call('/metrics', {})
  const failure = await openAlert(node, `alert-delivery:${mailRule}`)
  expect(failure.message).toContain('Wrong password')
  await eventually('the post', async () => (await posts('Warning: alert-delivery')).length > 0)

  await setRelay(node.owner, relay, password)
  await eventually('the all-clear', async () => (await posts('Resolved: alert-delivery')).length > 0)
  const mailed = () => mails.filter((mail) => mail.includes('metrics-refused on node1'))
  expect(mailed()).toEqual([expect.stringMatching(/^\[Testbed\] /)])

  // The alert about a refused post survives the restart, with its count and time.
  const other = await node.newChannel([])
  const { token } = await node.owner.api.tokens.create.mutate({
    name: 'meter',
    channels: [channel],
    can: ['post'],
  })
  for (const body of ['On battery', 'Battery low'])
    await node.http().call(`/hooks/${other}/${token}`, { method: 'POST', body })
  const refusal = await openAlert(node, 'webhook-refused:meter')
  expect(refusal.message).toContain('were refused: 2')

  await node.restart()
  expect((await node.owner.api.alerts.list.query()).alerts).toContainEqual(refusal)
  await node.http().call('/metrics', {})
  await openAlert(node, 'metrics-refused')
  // All rules are evaluated in the same step, so a new rule's delivery shows that the others had their turn.
  const witness = await node.newChannel([])
  await addRule(node.owner, { kind: 'channel', channel: witness })
  await eventually('the new rule', async () =>
    (await node.owner.api.messages.page.query({ channel: witness })).entries.some(({ body }) =>
      body.includes('metrics-refused'),
    ),
  )
  await node.owner.api.alerts.test.mutate({ id: mailRule })
  expect(mailed()).toHaveLength(1)
  expect(await posts('metrics-refused on node1')).toHaveLength(1)
  expect(await node.owner.api.alerts.resolved.query()).toContainEqual(
    expect.objectContaining({ code: failure.code }),
  )
  const audit = await node.owner.api.audit.search.query({})
  expect(JSON.stringify([audit, await node.owner.api.alerts.config.query(), node.log])).not.toContain(
    password,
  )
  await node.owner.api.alerts.removeRule.mutate({ version: await versionOf(node.owner), id: mailRule })
})

test('a rule neither posts to nor names a channel that the caller is not in', async () => {
  const { node } = shared
  const operator = await node.newPerson({ role: 'operator' })
  const channel = await node.newChannel([])
  const id = await addRule(node.owner, { kind: 'channel', channel })
  const announcements = await node.newChannel([operator], 'announcement')
  await expect(addRule(operator, { kind: 'channel', channel })).rejects.toThrow('not a member')
  await expect(addRule(operator, { kind: 'channel', channel: announcements })).rejects.toThrow('Only posters')
  await expect(operator.api.alerts.test.mutate({ id })).rejects.toThrow('not a member')
  expect(JSON.stringify(await operator.api.alerts.config.query())).not.toContain(channel)
})

test('an alert names a private channel to an owner, but not to an installer, another channel or a mail', async () => {
  const { node } = shared
  const { api } = node.owner
  const [sender, installer] = [await node.newPerson(), await node.newPerson({ role: 'installer' })]
  const { id } = await api.channels.create.mutate({ name: 'clinic', kind: 'group', members: [sender.id] })
  const { relay, mails } = await smtpServer()
  await setRelay(node.owner, relay, password)
  const mailRule = await addRule(node.owner, { kind: 'mail', to: ['ops@site'] })
  const channel = await node.newChannel([])
  await addRule(node.owner, { kind: 'channel', channel })
  const client = await node.connect(sender)
  client.send({ t: 'send', channel: id, id: 'call-1', body: 'Room 4', ack: { withinMs: 1000, from: 'any' } })
  const seenBy = async ({ api: { alerts, overview, nodeStatus } }: Person) =>
    [
      await alerts.list.query(),
      await overview.status.query(),
      await overview.current.query(),
      await nodeStatus.get.query({}),
    ].map((result) => JSON.stringify(result))
  const isAbout = (text: string) => text.includes('alarm-unanswered')
  const mail = await eventually('the mail', async () => mails.find(isAbout))
  const post = await eventually('the post', async () =>
    (await api.messages.page.query({ channel })).entries.map((entry) => JSON.stringify(entry)).find(isAbout),
  )
  for (const text of await seenBy(node.owner)) expect(text).toContain('in #clinic')
  for (const text of [mail, post, ...(await seenBy(installer))]) {
    expect(text).toContain('An alarm from someone in a private channel')
    for (const secret of ['clinic', sender.name, sender.id]) expect(text).not.toContain(secret)
  }
  await api.alerts.removeRule.mutate({ version: await versionOf(node.owner), id: mailRule })
  await api.channels.archive.mutate({ id, archived: true })
  const resolved = ({ api: { alerts } }: Person) => alerts.resolved.query().then((all) => JSON.stringify(all))
  await expect.poll(() => resolved(node.owner)).toContain('in #clinic')
  expect(await resolved(installer)).not.toContain('clinic')
})

test('the default delivery rings an operator for a test, until the role ends', async () => {
  const { node } = shared
  const [operator, helpdesk] = [
    await node.newPerson({ role: 'operator' }),
    await node.newPerson({ role: 'helpdesk' }),
  ]
  const run = await terminal(node, node.owner.name)
  const ringing = async ({ api }: Person) => (await api.alarms.list.query({})).alarms.map(({ text }) => text)
  expect(await run('alert-rule', 'list')).toContain('rings for alerts and posts warnings')
  await run('alert-rule', 'default', 'test')
  expect(await ringing(operator)).toContainEqual(expect.stringContaining('"Default delivery"'))
  expect(await ringing(helpdesk)).toEqual([])
  await node.owner.api.people.setRole.mutate({ id: operator.id, role: 'member' })
  await expect.poll(async () => ringing(await node.signIn(operator.name))).toEqual([])
  expect(await run('alert-rule', 'default', 'off')).toContain('switched off')
  await expect(run('alert-rule', 'default', 'test')).rejects.toThrow('switched off')
})

test('a mute is audited, and the command line shows it', async () => {
  const { node } = shared
  const home = mkdtempSync(join(tmpdir(), 'holdfast-alerts-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  writeFileSync(join(home, 'pw'), testPassword, { mode: 0o600 })
  writeFileSync(join(home, 'ca.pem'), node.ca)
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const who = ['--url', node.url, '--user', node.owner.name, '--password-file', join(home, 'pw')]
  await holdfast('login', ...who, '--ca', join(home, 'ca.pem'), '--no-device')
  await node.http().call('/metrics', {})
  const alert = { node: 'node1', code: 'metrics-refused' }
  await node.owner.api.alerts.mute.mutate({ ...alert, minutes: 60 })
  const { code, out } = await holdfast('alerts', '--json')
  expect(code).toBe(0)
  expect(
    out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toContainEqual(expect.objectContaining({ ...alert, mutedUntil: expect.any(Number) }))
  await node.owner.api.alerts.mute.mutate({ ...alert, minutes: 0 })
  expect((await openAlert(node, alert.code)).mutedUntil).toBeNull()
  expect(JSON.stringify(await node.owner.api.audit.search.query({}))).toMatch(/alert\.unmuted.*alert\.muted/)
})

test("a rule rings for its test, a refused post and an edge node's alert, and the remedy clears the alarm", async () => {
  const { node } = shared
  const { api } = node.owner
  const edge = await shared.edge()
  const channel = await node.newChannel([])
  const run = await terminal(node, node.owner.name)
  await run('alert-rule', 'set', 'On call', '--channel', channel, '--require-ack', '10m')
  expect(await run('alert-rule', 'set', 'On call', '--delay', '0', '--min-level', 'info')).toContain(
    'yes, deadline 10m',
  )
  expect(await run('token', 'list')).toMatch(/holdfast-alerts .* built in/)
  const atSite = await eventually('the site is ready', () =>
    edge.node.signIn(node.owner.name).catch(() => null),
  )
  for (const { people } of [api, atSite.api])
    await expect
      .poll(() => people.names.query(), { timeout: 20_000 })
      .toContainEqual(expect.objectContaining({ name: 'holdfast-alerts', isBuiltIn: true }))
  const rings = async (word: string) =>
    (await api.alarms.list.query({})).alarms.some(({ text }) => text.includes(word))
  await run('alert-rule', 'test', 'On call')
  await eventually('the test rings', () => rings('Test of the delivery rule'))

  const { token, program } = await api.tokens.create.mutate({
    name: 'ups',
    channels: [channel],
    can: ['post'],
  })
  await api.people.suspend.mutate({ id: program.id })
  await node.http().call(`/hooks/${channel}/${token}`, { method: 'POST', body: 'On battery' })
  await eventually('the refused post rings', () => rings('webhook-refused:ups'))
  await api.tokens.revoke.mutate({ program: program.id })
  await edge.node.http().call('/metrics', {})
  await eventually("the edge node's alert rings", () => rings('metrics-refused on pier'))
  await eventually('the all-clear', async () => !(await rings('webhook-refused:ups')))
  expect(await run('alert-rule', 'set', 'On call', '--no-require-ack')).not.toContain('deadline')
  expect(await run('alert-rule', 'remove', 'On call')).toContain('Removed')
})

test("an edge node's alert from an outage is sent afterwards", { tags: 'full' }, async () => {
  await using node = await startNode()
  await using edge = await startEdge(node)
  const channel = await node.newChannel([])
  await addRule(node.owner, { kind: 'channel', channel })
  edge.line.cut()
  await eventually('the outage', async () => edge.node.log.includes('the link to the core is down'))
  await edge.node.http().call('/metrics', {})
  await sleep(edgeReportLimits.minOpenMs + 5000)
  // The restart ends the alert.
  await edge.node.restart()
  edge.line.repair()
  const { body } = await eventually('the post', async () =>
    (await node.owner.api.messages.page.query({ channel })).entries.find((entry) =>
      entry.body.includes('metrics-refused on pier'),
    ),
  )
  expect(body).toContain('has ended')
})
