/** Features on one shared cluster of 3, whose start takes longer than these tests. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { createApi } from '@holdfast/api/client/api'
import { createImport } from '@holdfast/api/client/create-import'
import { createNodeFetch } from '@holdfast/api/client/node'
import { NodeList } from '@holdfast/api/client/node-list'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { newCodeSecret } from '@holdfast/api/contract/factors'
import { openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test, vi } from 'vitest'
import { uploadBundle } from '../../src/cli/update/upload.ts'
import {
  escalatingChannel,
  messageCounts,
  nextAlarm,
  nextRing,
  ringsOf,
} from '../../src/services/alarms/runtime/runtime-fixture.ts'
import { rewriteHistory } from '../../src/services/audit/cluster-fixture.ts'
import { codeOf } from '../../src/services/identity/factors/factors-fixture.ts'
import { codePeriodMs } from '../../src/trust/one-time-codes.ts'
import { nameOf, type TestNodes } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { ask } from '../file-client.ts'
import { eventually, ownerName, type TestNode, testPassword } from '../harness.ts'
import { httpsCaller } from '../https-caller.ts'
import { ExportBuilder } from '../import/export-builder.ts'
import { exportFile, importEnded, queryNode } from '../import/import-client.ts'
import { caughtUp, exported, startRsyslog } from '../log-server.ts'
import { Phone, visibleAfter } from '../pager-client.ts'
import { sharedCluster } from '../shared-cluster.ts'
import { terminal } from '../terminal.ts'
import { addRule, grey, password, setRelay, smtpServer } from './alert-steps.ts'
import { opens } from './ca-steps.ts'
import { beat, create, events, keepBeating, untilView } from './heartbeat-steps.ts'

const shared = sharedCluster(3)

test('one member holds the upload of an import, the others forward calls, and all store the same history', async () => {
  const cluster = await shared.cluster()
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-import-'))
  const [first, second = first, third = first] = [cluster.first, ...cluster.nodes.slice(1)]
  const builder = new ExportBuilder().team().channel('ops').user(ownerName, ['ops']).user('ola', ['ops'])
  builder.post('ops', 'ola', 'plan', { attachments: [{ path: 'plan.txt' }] }).file('plan.txt', 'the plan')
  for (let number = 0; number < 3000; number++) builder.post('ops', 'ola', `${number} ${'x'.repeat(200)}`)
  const file = exportFile(await builder.writeZip(join(folder.path, 'export.zip'), { compress: false }))
  await createImport(cluster.api(second), file)
  const { id, node } = await createImport(cluster.api(third), file)
  const content = Buffer.from(await file.arrayBuffer())
  await third.upload(content, { purpose: 'imports', uploadId: id, token: cluster.ownerToken })
  expect(node).toBe('node2')
  await cluster.api(first).imports.start.mutate({ id, matchPeople: true })
  const done = await importEnded(cluster.api(third), id)
  expect(done).toMatchObject({ state: 'done', counts: { messages: { added: 3001 }, files: { added: 1 } } })
  expect(await cluster.api(first).imports.list.query()).toEqual([done])
  const history = 'SELECT * FROM message ORDER BY key'
  for (const each of [first, third]) {
    await eventually('replication', async () => queryNode(each, 'SELECT 1 FROM mark').length === 2)
    expect(queryNode(each, history)).toEqual(queryNode(second, history))
  }
  const { entries } = await cluster.api(third).messages.page.query({ channel: 'ops', after: 0, limit: 1 })
  const download = await ask(third, first.owner, `/files/${entries[0]?.files?.[0]?.id}`)
  expect(download?.body.toString()).toBe('the plan')
})

test('a new CA reaches every node, and who needs the one before is known and served until its end', async () => {
  const cluster = await shared.cluster()
  const { nodes, first } = cluster
  const { api } = first.owner
  const all = async (ca: string, name?: string) =>
    await Promise.all(nodes.map((node) => opens(node, ca, name)))
  const [yes, no] = [
    [true, true, true],
    [false, false, false],
  ]
  const before = first.ca
  // A new member issues its certificates when it votes and has the key.
  await eventually('every node serves the domain', async () =>
    (await all(before, 'testbed.internal')).every((isOpen) => isOpen),
  )
  const { addresses } = await api.overview.status.query()
  expect(addresses[0]).toBe(`https://node1.testbed.internal:${first.port}`)

  const secret = newCodeSecret()
  const code = (ahead: number) => codeOf(secret, Math.floor(Date.now() / codePeriodMs) + ahead)
  const anna = await first.newPerson()
  await anna.api.factors.addCode.mutate({ name: 'phone', secret, code: code(0) })
  // No node has the key of the factors in its memory then.
  await first.restart()
  await cluster.whole()
  const [, follower] = await cluster.leaderFirst()

  const view = await cluster
    .api(follower as TestNode)
    .ca.replace.mutate({ domain: 'new.internal', publicNames: ['chat.example.org'] })
  expect(view).toMatchObject({
    domain: 'new.internal',
    publicNames: expect.arrayContaining(['chat.example.org']),
  })
  const offered = async () =>
    new Set(await Promise.all(nodes.map(async (node) => (await node.http().call('/ca.pem')).body)))
  await eventually('every node has the new CA', async () => {
    const found = await offered()
    return found.size === 1 && !found.has(before)
  })
  const [after = ''] = await offered()

  for (const name of [undefined, 'localhost'])
    for (const ca of [before, after]) expect(await all(ca, name), name).toEqual(yes)
  expect(await all(before, 'testbed.internal')).toEqual(yes)
  expect(await all(after, 'testbed.internal')).toEqual(no)
  for (const name of ['new.internal', 'trust.new.internal']) {
    expect(await all(after, name), name).toEqual(yes)
    expect(await all(before, name), name).toEqual(no)
  }

  const laggards = async () => (await api.ca.status.query()).former?.laggards.map((each) => each.sessionId)
  expect(await laggards()).toContain(first.owner.sessionId)
  const check = await api.ca.check.query()
  expect(check).toMatchObject({ host: 'trust.new.internal', fingerprint: view.fingerprint })
  const stranger = cluster.nodes[1]?.api()
  await expect(stranger?.ca.confirm.mutate({ code: `${check?.code}x` })).rejects.toMatchObject({
    code: 'wrong-code',
  })
  await stranger?.ca.confirm.mutate({ code: check?.code ?? '' })
  await eventually('the session is known to trust it', async () => (await api.ca.check.query()) === null)
  expect(await laggards()).not.toContain(first.owner.sessionId)

  await api.ca.end.mutate({ days: 0 })
  await eventually('nobody is served by the CA before', async () =>
    (await Promise.all([all(before), all(before, 'testbed.internal')])).flat().every((isOpen) => !isOpen),
  )
  expect(await all(after)).toEqual(yes)
  await first.restart()
  expect(await opens(first, after, 'new.internal')).toBe(true)

  // Regression: an early end took the only key that opened the secrets of apps.
  using fetch = createNodeFetch({ ca: after })
  const factor = { kind: 'code', code: code(1) } as const
  await createApi({ urls: [first.url], fetch }).auth.login.mutate({
    name: anna.name,
    password: testPassword,
    factor,
  })
  // The later tests trust the new CA.
  for (const node of nodes) await node.start({ signInOwner: false })
})

interface Roles {
  cluster: TestNodes
  leader: TestNode
  second: TestNode
  third: TestNode
}

/** Prepares a feature while all nodes run, and returns the checks for the time after the failover. */
type Scenario = (roles: Roles) => Promise<() => Promise<void>>

/** Runs several scenarios across one failover. They are prepared in order, and checked concurrently. */
async function failOver(signal: 'SIGTERM' | 'SIGKILL', scenarios: Scenario[]): Promise<void> {
  const cluster = await shared.cluster()
  const [leader, second, third] = (await cluster.leaderFirst()) as [TestNode, TestNode, TestNode]
  const checks = []
  for (const scenario of scenarios) checks.push(await scenario({ cluster, leader, second, third }))
  await (signal === 'SIGTERM' ? leader.stop() : leader.kill(signal))
  await cluster.writesWithout(leader)
  await Promise.all(checks.map((check) => check()))
}

/** Each node's alert is mailed once, also to a greylisted recipient. */
const alertMails: Scenario = async ({ cluster, leader, second: early, third: late }) => {
  let isGreylisting = true
  const greylisted = Object.assign(new Error('Greylisted'), { responseCode: 451 })
  const { relay, mails, greyMails } = await smtpServer({
    onRcptTo: ({ address }, _session, done) => done(isGreylisting && address === grey ? greylisted : null),
  })
  const { owner } = cluster.first
  await setRelay(owner, relay, password)
  await addRule(owner, { kind: 'mail', to: ['ops@site', grey] })
  const mailed = (node: TestNode, mailbox = mails) =>
    mailbox.filter((mail) => mail.includes(`metrics-refused on ${nameOf(node)}`)).length
  await early.http().call('/metrics', {})
  await eventually("a follower's alert", async () => mailed(early) > 0)
  await leader.http().call('/metrics', {})
  await eventually("the leader's alert", async () => mailed(leader) > 0)
  // A mail that the leader has sent but not yet recorded is sent again. The next mail follows that record.
  const [allowed, other] = [await cluster.first.newChannel([]), await cluster.first.newChannel([])]
  const { token } = await owner.api.tokens.create.mutate({ name: 'ups', channels: [allowed], can: ['post'] })
  await leader.http().call(`/hooks/${other}/${token}`, { method: 'POST', body: 'On battery' })
  await eventually('the next mail', async () => mails.some((mail) => mail.includes('webhook-refused:ups')))
  return async () => {
    isGreylisting = false
    await late.http().call('/metrics', {})
    await eventually('an alert after the failover', async () => mailed(late) > 0)
    const { alerts } = await cluster.api(late).alerts.list.query()
    expect(alerts).toContainEqual(expect.objectContaining({ code: 'metrics-refused', node: nameOf(early) }))
    expect(
      cluster.nodes.map((node) => mailed(node)),
      mails.join('\n'),
    ).toEqual([1, 1, 1])
    await eventually('the deferred mails', async () => mailed(late, greyMails) > 0)
    expect(cluster.nodes.map((node) => mailed(node, greyMails))).toEqual([1, 1, 1])
  }
}

/** A pager's cursor and button from the stopped node work at the others. */
const pagerStream: Scenario = async ({ cluster, leader, second, third }) => {
  const person = await cluster.first.newPerson()
  const channel = await cluster.first.newChannel([person])
  const pager = await person.api.pagers.add.mutate({ name: 'Phone' })
  const api = cluster.api(second)
  await api.devices.approve.mutate({ id: pager.id })
  const alarm = (text: string) =>
    api.messages.post.mutate({ channel, text, ack: { withinMs: 600_000, from: 'all' } })
  const live = await new Phone(leader, pager).stream()
  await alarm('Fire')
  const fire = await live.until('Fire')
  return async () => {
    await eventually('the stream ends', async () => live.isClosed)
    await alarm('Flood')
    const phone = new Phone(third, pager)
    const resumed = await phone.stream(fire.id)
    await resumed.until('Flood')
    expect(visibleAfter([...live.events, ...resumed.events]).slice(1)).toMatchObject([
      { message: 'Fire', title: expect.stringMatching(/^Reminder/) },
      { message: 'Flood' },
    ])
    expect(await phone.press(fire)).toMatchObject({ status: 200, duplicate: false })
    expect(await new Phone(second, pager).press(fire)).toMatchObject({ status: 200, duplicate: true })
  }
}

test('alert mails, pagers and a Python sender continue when the leader stops', () =>
  failOver('SIGTERM', [pythonSender, pagerStream, alertMails]))

/** Only the leader forwards audit events, and its successor continues at the position. */
const auditForwarding: Scenario = async ({ cluster, leader, second }) => {
  const { server, parsed, lines } = await startRsyslog()
  const api = cluster.api(second)
  await api.auditForwarding.set.mutate({ version: 0, server })
  for (const node of cluster.nodes)
    expect(await cluster.api(node).auditForwarding.test.mutate({ server })).toEqual({
      node: nameOf(leader),
      problem: null,
    })
  await caughtUp(api)
  return async () => {
    await api.groups.create.mutate({ name: 'after-the-failover' })
    const { position } = await caughtUp(api)
    const [first] = parsed()
    expect(first?.action).toBe('audit.forwarding-set')
    expect(parsed().filter(({ seq }) => seq === first?.seq)).toHaveLength(1)
    const expected = await exported(api, Number(first?.seq), position)
    expect([...new Set(lines())].slice(0, expected.length)).toEqual(expected)
  }
}

/** Mentions, threads, preferences, search and group conversations follow a user to another node. */
const conversations: Scenario = async ({ cluster, leader, second, third }) => {
  const people = await Promise.all(['anna', 'bo', 'cy'].map((name) => cluster.first.newPerson({ name })))
  const channel = await cluster.first.newChannel(people)
  await cluster.settled()
  const anna = await terminal(second, 'anna', '--no-device')
  const bo = await terminal(leader, 'bo', '--no-device')
  await anna('send', channel, '@bo pump 3 is hot')
  await anna('send', '@bo,@cy', 'Shift swap?')
  await cluster.settled()
  await bo('send', channel, 'On my way', '--reply', '1')
  await bo('channel', 'notify', channel, 'mentions')
  return async () => {
    await anna('send', channel, 'Thanks, @bo', '--reply', '2')
    const boElsewhere = await terminal(third, 'bo', '--no-device')
    const texts = async (...args: string[]) => (await boElsewhere.json(...args)).map(({ text }) => text)
    expect(await texts('mentions')).toEqual(expect.arrayContaining(['@bo pump 3 is hot', 'Thanks, @bo']))
    expect((await boElsewhere.json('thread', channel, '1')).map(({ seq }) => seq)).toEqual([1, 2, 3])
    expect(await boElsewhere('channel', 'notify', channel)).toContain('mentions')
    await eventually('the search index', async () =>
      (await boElsewhere('search', 'swap from:anna')).includes('Shift swap?'),
    )
  }
}

const pythonSource = `
import sys, holdfast
client = holdfast.Client(sys.argv[1], token=sys.argv[2])
client.tls.load_verify_locations(cadata=sys.argv[4])
for text in sys.stdin:
    print(client.send(sys.argv[3], text.strip(), timeout=60)["seq"], flush=True)
`

/** A Python program that was given one node, and never reads, continues at another. */
const pythonSender: Scenario = async ({ cluster, leader }) => {
  const channel = await cluster.first.newChannel([])
  const { token } = await cluster
    .api(leader)
    .tokens.create.mutate({ name: 'plc', channels: [channel], can: ['post'] })
  await cluster.settled()
  const python = spawn('/usr/bin/python3', ['-Bc', pythonSource, leader.url, token, channel, leader.ca], {
    cwd: join(import.meta.dirname, '../../../../packages/api/src/sdk'),
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  onTestFinished(() => void python.kill())
  const printed = createInterface(python.stdout)[Symbol.asyncIterator]()
  const send = async (text: string) => {
    python.stdin.write(`${text}\n`)
    return Number((await printed.next()).value)
  }
  const seq = await send('Pump 3 is hot')
  return async () => {
    expect(await send('Pump 4 is hot')).toBe(seq + 1)
  }
}

/** Only the program that has fallen silent raises an alarm, once. */
const heartbeats: Scenario = async ({ cluster: { first }, leader, second, third }) => {
  const { owner } = first
  const channel = await first.newChannel([])
  const beating = new DisposableStack()
  onTestFinished(() => beating.dispose())
  beating.use(keepBeating(second, await create(first, 'boiler', [channel])))
  beating.use(keepBeating(third, await create(first, 'crane', [channel])))
  const token = await create(first, 'pump', [channel])
  await beat(leader, token)
  await untilView(second, owner, 'pump', 'healthy')
  return async () => {
    expect(await events(second, owner, channel, 1)).toEqual(['missing pump'])
    beating.use(keepBeating(third, token))
    expect(await events(second, owner, channel, 2)).toEqual(['missing pump', 'restored pump'])
  }
}

/** Each step is posted once. Prepare it last, so that the leader ends before the deadline. */
const escalation: Scenario = async ({ cluster, leader, second, third }) => {
  const { anna, chief, channel, targets } = await escalatingChannel(cluster.first)
  await cluster.settled()
  const clients = await Promise.all([second, third].map((node) => node.connect(anna)))
  const ack = { withinMs: 3000, from: 'any' } as const
  await cluster.api(leader).messages.post.mutate({ channel, text: 'Fire in hall 2', ack })
  return async () => {
    for (const client of clients) {
      await nextAlarm(client, ({ step }) => step === 2)
      await nextRing(client)
    }
    await leader.startAgain()
    await cluster.settled()
    await nextRing(await leader.connect(anna))
    for (const node of cluster.nodes) expect(await messageCounts(node, chief, targets)).toEqual([1, 1])
    const api = third.api(anna.token)
    const [{ seq }] = (await api.alarms.list.query({ channel })).alarms
    const rungAt = async () => new Set((await ringsOf(api, { channel, seq })).map(({ node }) => node)).size
    await expect.poll(rungAt).toBe(3)
    // The new leader has restated the routing, which must not show twice.
    const { events } = await api.alarms.timeline.query({ channel, seq })
    expect(events.filter(({ event }) => event === 'skipped').flatMap(({ people }) => people)).toSatisfy(
      (people) => people.length > 0 && new Set(people).size === people.length,
    )
  }
}

test('conversations, audit forwarding, heartbeats and escalation continue when the leader is killed', () =>
  failOver('SIGKILL', [conversations, auditForwarding, heartbeats, escalation]))

test('every node signs what it computed itself, and a history rewritten on one node is told by all', async () => {
  const cluster = await shared.cluster()
  const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
  const status = (node: TestNode) => cluster.api(node).audit.checkpoint.query({})

  await cluster.api(third).audit.takeCheckpoint.mutate()
  const signed = await eventually('all three have signed', async () => {
    const { newest } = await status(first)
    return newest?.signatures.length === 3 && newest
  })
  expect(signed.signatures.filter(({ isMaker }) => isMaker)).toHaveLength(1)
  for (const node of cluster.nodes)
    expect(await cluster.api(node).audit.verifyAgainst.mutate({ checkpoint: signed.note })).toMatchObject({
      ok: true,
      against: {
        size: signed.size,
        signedBy: expect.arrayContaining(signed.signatures.map(({ name }) => name)),
      },
    })

  await second.stop()
  const db = openDatabase(join(second.dataDir, 'cluster.db'), { role: 'writer' })
  // The head that the state machine goes on from stays, or the node would be found out by its state chain at once.
  const head = db.prepare('SELECT auditSeq, auditHash FROM applied').get() as object
  rewriteHistory(db, 2, (event) => ({ ...event, remote: '10.6.6.6' }))
  db.prepare('UPDATE applied SET auditSeq = @auditSeq, auditHash = @auditHash').run(head)
  db.close()
  rmSync(join(second.dataDir, 'audit'), { recursive: true })
  await second.startAgain()

  const { nodeId } = await cluster.view(second)
  for (const node of cluster.nodes)
    await eventually('the alert', async () => {
      const { alerts } = await cluster.api(node).overview.status.query()
      return alerts.some(({ code }) => code === 'audit-disputed')
    })
  const { disputes } = await status(first)
  expect(disputes).toMatchObject([{ node: nodeId, name: 'node2' }])
  const verdict = await cluster.api(second).audit.verifyAgainst.mutate({ checkpoint: signed.note })
  expect(verdict.ok).toBe(false)
  expect(verdict.faults.join('\n')).toContain('do not match the signed events')
  expect((await cluster.api(first).audit.verify.mutate()).ok).toBe(true)

  // It signs no more, and the others go on without it.
  const { newest } = await cluster.api(first).audit.takeCheckpoint.mutate()
  await eventually('the other has signed', async () => {
    const now = (await status(third)).newest
    return now !== null && now.size >= (newest?.size ?? 0) && now.signatures.length === 2
  })
  expect((await status(third)).newest?.signatures.map(({ node }) => node)).not.toContain(nodeId)
})

test('the upload of a bundle restarts at the next member if the first one is lost, and says so', async () => {
  const { nodes, first, ownerToken: token } = await shared.cluster()
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-upload-'))
  using stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const [path, content] = [join(folder.path, 'bundle'), randomBytes(1_200_000)]
  writeFileSync(path, content)
  const [lost, next] = nodes.toReversed() as [TestNode, TestNode]
  const urls = new NodeList([lost.url, next.url])
  const connection = { token, fetch: createNodeFetch({ ca: first.ca }) }
  const remote = {
    api: createApi({ ...connection, urls }),
    at: (url: string) => createApi({ ...connection, urls: [url] }),
    access: { urls, ca: first.ca, token },
  }
  const kill = Promise.withResolvers<void>()
  const killed = kill.promise.then(() => lost.kill('SIGKILL'))
  const answeredBy = await uploadBundle(remote, { purpose: 'siteUpdates', path }, async (api) => {
    kill.resolve()
    await killed
    return (await api.cluster.status.query()).members.find(({ self }) => self)?.name
  })
  expect(answeredBy).toBe('node2')
  expect(readFileSync(join(next.dataDir, 'updates/site-upload/upload.raucb')).equals(content)).toBe(true)
  expect(stderr).toHaveBeenCalledWith(expect.stringContaining('is unreachable. Restarting the upload on'))
})

test('a relay spreads clients over the nodes, each stays with one, and they go on when it is gone, as an edge node does', async () => {
  const cluster = await shared.cluster()
  const { first, nodes } = cluster
  const anna = await first.newPerson()
  const channel = await first.newChannel([anna])
  await using relay = await startEdge(first, { name: 'gate', isRelay: true })
  const servedBy = async (client: number) => {
    const [port, ca] = [() => relay.node.port, () => relay.node.ca]
    const caller = httpsCaller({ port, ca, localAddress: `127.1.8.${client + 1}` })
    const { body } = await caller.call('/.well-known/holdfast').finally(() => caller.close())
    return (JSON.parse(body) as { node: { name: string } }).node.name
  }
  const served = () => Promise.all(Array.from({ length: 30 }, (_, client) => servedBy(client)))
  await eventually('all nodes have clients', async () => new Set(await served()).size === nodes.length)
  const before = await served()
  await using edge = await startEdge(first)
  const atEdge = await edge.node.connect(anna)
  const gone = await eventually(
    'the node that it follows',
    async () => (await first.owner.api.edges.list.query()).find(({ id }) => id === edge.id)?.node,
  )
  await nodes[Number(gone.slice('node'.length)) - 1]?.kill('SIGKILL')
  // If it led, the others end the election at different moments, and new connections go to the first one that can write.
  await eventually('its clients are at others, and nobody else has moved', async () => {
    const after = await served().catch(() => [gone])
    return !after.includes(gone) && before.every((name, i) => name === gone || after[i] === name)
  })
  // A session is good at each, and what is sent is stored.
  await eventually('people go on', async () => {
    const client = await relay.node.connect(anna).catch(() => null)
    return await client?.say(channel, 'after').catch(() => null)
  })
  await atEdge.next('entry', ({ body }) => body === 'after')
  await atEdge.say(channel, 'from the edge')
  // The last one takes no changes: the site does not stay with it, and goes on by itself.
  const [last, other] = nodes.filter((_, i) => `node${i + 1}` !== gone) as [TestNode, TestNode]
  const [{ node: followed }] = (await cluster.api(last).edges.list.query()).filter(
    ({ id }) => id === edge.id,
  ) as [EdgeView]
  const notices = atEdge.all('notice')
  await (followed === `node${nodes.indexOf(other) + 1}` ? last : other).kill('SIGKILL')
  await atEdge.next('notice', (notice) => !notices.includes(notice) && notice.home?.isConnected === false)
})
