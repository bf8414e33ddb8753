/** Notifications of a real node reach a channel, and an SMTP server on loopback. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AlertRuleSave, MailRelay } from '@holdfast/api/contract/alerts'
import PostalMime from 'postal-mime'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import { expect, onTestFinished, test } from 'vitest'
import { edgeReportLimits } from '../../src/services/operations/alerts/edge-report.ts'
import { createAuthority, createKeyPair, issueNodeCertificate } from '../../src/trust/ca.ts'
import { startCluster } from '../cluster-harness.ts'
import { runCommand } from '../command.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, type Person, startNode, type TestNode, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedNode()
const siteCa = await createAuthority({ facility: 'Site', permitted: null, nowMs: Date.now() })
const password = 'relay-secret-1234'
const grey = 'grey@site'

async function smtpServer(options: SMTPServerOptions = {}) {
  const { publicKey, privateKey: key } = createKeyPair()
  const names = { nodeName: 'mail', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate: cert } = await issueNodeCertificate(siteCa, { ...names, publicKey, nowMs: Date.now() })
  const mails: string[] = []
  const greyMails: string[] = []
  const server = new SMTPServer({
    key,
    cert,
    closeTimeout: 100,
    disableReverseLookup: true,
    onAuth: (auth, _session, done) =>
      auth.password === password ? done(null, { user: 'holdfast' }) : done(new Error('Wrong password')),
    onData: async (stream, { envelope }, done) => {
      const { subject, text: body } = await PostalMime.parse(await text(stream))
      for (const { address } of envelope.rcptTo)
        (address === grey ? greyMails : mails).push(`${subject}\n${body}`)
      done()
    },
    ...options,
  })
  // Clients that distrust the certificate hang up.
  server.on('error', () => {})
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  onTestFinished(() => new Promise<void>((done) => server.close(done)))
  const { port } = server.server.address() as AddressInfo
  const relay: MailRelay = {
    host: '127.0.0.1',
    port,
    security: 'starttls',
    ca: siteCa.certificate,
    from: 'holdfast@site',
    user: 'holdfast',
  }
  return { relay, mails, greyMails }
}

const versionOf = async ({ api }: Person) => (await api.alerts.config.query()).version

async function addRule(person: Person, target: AlertRuleSave['rule']['target']): Promise<string> {
  const rule = { name: 'Ops', minLevel: 'info', delaySeconds: 0, target } as const
  const { rules } = await person.api.alerts.saveRule.mutate({ version: await versionOf(person), rule })
  return rules.at(-1)?.id ?? ''
}

const setRelay = async (person: Person, relay: MailRelay, secret?: string) =>
  person.api.alerts.setRelay.mutate({ version: await versionOf(person), relay, password: secret })

const openAlert = (node: TestNode, code: string) =>
  eventually(code, async () =>
    (await node.owner.api.alerts.list.query()).alerts.find((each) => each.code === code),
  )

test('a failing rule is an alert that other rules deliver, with an all-clear, and once across a restart', async () => {
  await using node = await startNode()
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

  await node.restart()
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
})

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

test("a cluster mails each node's alert once, also after a failover and to a greylisted recipient", async () => {
  await using cluster = await startCluster(3)
  let isGreylisting = true
  const { relay, mails, greyMails } = await smtpServer({
    onRcptTo: ({ address }, _session, done) =>
      done(
        isGreylisting && address === grey
          ? Object.assign(new Error('Greylisted'), { responseCode: 451 })
          : null,
      ),
  })
  const { owner } = cluster.first
  await setRelay(owner, relay, password)
  await addRule(owner, { kind: 'mail', to: ['ops@site', grey] })
  const { members } = await cluster.view(cluster.first)
  const [leader, early, late] = members
    .toSorted((a, b) => Number(b.leader) - Number(a.leader))
    .map(({ name, url }) => ({ name, node: cluster.nodes.find(({ port }) => url?.endsWith(`:${port}`))! }))
  const mailed = ({ name }: { name: string }, mailbox = mails) =>
    mailbox.filter((mail) => mail.includes(`metrics-refused on ${name}`))
  await early!.node.http().call('/metrics', {})
  await eventually("a follower's alert", async () => mailed(early!).length > 0)
  // A second mail follows the record of the first.
  await leader!.node.http().call('/metrics', {})
  await eventually("the leader's alert", async () => mailed(leader!).length > 0)

  await leader!.node.stop()
  isGreylisting = false
  await cluster.writesWithout(leader!.node)
  await late!.node.http().call('/metrics', {})
  await eventually('an alert after the failover', async () => mailed(late!).length > 0)
  const { alerts } = await cluster.api(late!.node).alerts.list.query()
  expect(alerts).toContainEqual(expect.objectContaining({ code: 'metrics-refused', node: early!.name }))
  expect([leader!, early!, late!].map((each) => mailed(each).length)).toEqual([1, 1, 1])
  await eventually('the deferred mails', async () => mailed(late!, greyMails).length > 0)
  expect([leader!, early!, late!].map((each) => mailed(each, greyMails).length)).toEqual([1, 1, 1])
})

test("a rule rings for its test, a refused post and an edge node's alert, and the remedy clears the alarm", async () => {
  await using node = await startNode()
  const { api } = node.owner
  await using edge = await startEdge(node)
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
  await eventually('the test rings', () => rings('Test of the notification rule'))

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

test('the alert about a refused post survives a restart, with its count and time', async () => {
  await using node = await startNode()
  const [allowed, other] = [await node.newChannel([]), await node.newChannel([])]
  const { token } = await node.owner.api.tokens.create.mutate({
    name: 'ups',
    channels: [allowed],
    can: ['post'],
  })
  for (const body of ['On battery', 'Battery low'])
    await node.http().call(`/hooks/${other}/${token}`, { method: 'POST', body })
  const before = await openAlert(node, 'webhook-refused:ups')
  await node.restart()
  expect(before.message).toContain('were refused: 2')
  expect((await node.owner.api.alerts.list.query()).alerts).toContainEqual(before)
})

test('a link that closes without a quorum is dated correctly, and recorded when the quorum returns', async () => {
  await using cluster = await startCluster(2)
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  await using edge = await startEdge(first)
  const viewAt = async (node: TestNode, state: string) =>
    await eventually(state, async () =>
      (await cluster.api(node).edges.list.query()).find((each) => each.state === state),
    )
  const connected = await viewAt(second, 'connected')
  await second.stop()
  // A node without a quorum closes its links.
  const cut = await viewAt(first, 'cut')
  await edge.node.stop()
  expect(cut.since).toBeGreaterThan(connected.since ?? Infinity)
  await second.startAgain()
  expect(await viewAt(second, 'cut')).toMatchObject({ name: 'pier' })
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
