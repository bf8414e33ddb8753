/** Property: an operation has the same result on every path to the core. `TEST_SEED=N` generates other operations. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { forwardBody } from '@holdfast/api/contract/forwarding'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { ruleOf } from '@holdfast/api/contract/operations'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { leftBy } from '../../src/data/left-messages.ts'
import { isAlarmOperation } from '../../src/state/alarms/alarm-access.ts'
import { courierWith, cutLink, startEdge, type TestEdge } from '../edge-harness.ts'
import { ask, upload } from '../file-client.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { type OperationCase, operationCases } from '../operation-cases.ts'
import { settled } from '../settled.ts'
import { receiveWebhook } from '../webhook-receiver.ts'

const [all = []] = await fc.sample(operationCases, { numRuns: 1 })
/** Only an operation with text becomes an undelivered message. */
const withText = all.filter((each) => 'body' in each)
const folder = mkdtempSync(join(tmpdir(), 'holdfast-paths-'))
let core: TestNode
let edge: TestEdge
let ann: Person
let bo: Person
let file: string
let direct: Record<'all' | 'withText', Awaited<ReturnType<typeof resultOf>>>

interface Script {
  channel: string
  steps: { by: Person; frame: OperationCase & { id: string } }[]
}

/** Creates a channel in which each case has its own target. The target of a case with `queued` is part of the script. */
async function prepare(cases: OperationCase[]): Promise<Script> {
  const channel = await core.newChannel([ann, bo])
  const post = (by: Person, id: string, fields = {}) =>
    core.api(by.token).messages.post.mutate({ channel, id: `${channel}.${id}`, text: 'target', ...fields })
  const first = await post(ann, 'file', { files: [file] })
  const { api } = core.owner
  await api.channels.setMemberRole.mutate({ id: channel, person: ann.id, role: 'manager' })
  const role = await api.duty.create.mutate({ name: channel, channel, timeZone: 'UTC', ringFirst: false })
  const { program } = await api.tokens.create.mutate({
    name: `${channel}pump`,
    channels: [channel],
    can: ['post'],
  })
  const duty = {
    role: role.id,
    holder: ann.id,
    person: bo.id,
    source: program.id,
    silence: `${channel}.${cases.findLastIndex(({ t }) => t === 'silence')}`,
  }
  const steps: Script['steps'] = []
  for (const [n, each] of cases.entries()) {
    const author = each.t === 'acknowledge' ? bo : ann
    const terms = each.person ? { from: 'all', rollCall: true } : { from: each.answer ? 'all' : 'any' }
    const fields = isAlarmOperation(each.t) ? { ack: { withinMs: 3_600_000, ...terms } } : {}
    const queued = { from: author.id, id: `${channel}.target${n}` }
    let seq = 0
    if (each.queued)
      steps.push({ by: author, frame: { t: 'send', channel, id: queued.id, body: 'target', ...fields } })
    else if (each.seq || each.reply || each.saved) ({ seq } = await post(author, `target${n}`, fields))
    if (each.t === 'clearAlarm' || each.t === 'handBackAlarm')
      steps.push({
        by: bo,
        frame: { t: 'acknowledge', channel, id: `${channel}.take${n}`, seq, ...(each.queued && { queued }) },
      })
    const references = Object.entries({
      ...duty,
      seq,
      reply: seq,
      unreadFrom: first.seq,
      queued,
      files: [file],
    })
    const used = Object.fromEntries(
      references.filter(([field]) => field in each || (field === 'seq' && each.saved)),
    )
    steps.push({ by: ann, frame: { ...each, ...used, channel, id: `${channel}.${n}` } })
  }
  await post(ann, 'ready')
  await settled(core, edge.node)
  return { channel, steps }
}

async function run({ steps }: Script, path: 'core' | 'link' | 'outage'): Promise<void> {
  const node = path === 'core' ? core : edge.node
  const [anns, bos] = [await node.connect(ann), await node.connect(bo)]
  if (path === 'outage') await cutLink(edge)
  for (const { by, frame } of steps) {
    const client = by === ann ? anns : bos
    client.send(frame)
    await client.next(path === 'outage' ? 'pending' : 'ack', ({ id }) => id === frame.id)
  }
  await Promise.all([anns.close(), bos.close()])
}

async function entriesOf(channel: string) {
  const client = await core.connect(ann)
  const kinds = [...new Set(all.map(({ t }) => ruleOf(t).kind))]
  const state = client.all('ready')[0]?.channels.find(({ id }) => id === channel)
  await client.close()
  const { entries, more } = await core.api(ann.token).messages.page.query({ channel, limit: 200, kinds })
  expect(more).toBe(false)
  return { entries, pins: state?.pins, preferences: state?.preferences }
}

/** The state of a channel, without its identity and its times. Sequences are replaced by client IDs. */
async function resultOf({ channel }: Script) {
  const { entries, ...state } = await entriesOf(channel)
  const { alarms } = await core.api(ann.token).alarms.list.query({ channel, state: 'all' })
  const own = entries.filter(({ id }) => id.startsWith(channel))
  const notices = entries.filter(({ id }) => /^(duty|silence)-/.test(id)).map(({ body }) => body)
  const result = { ...state, notices, entries: own, alarms: alarms.toSorted((a, b) => a.seq - b.seq) }
  const text = JSON.stringify(result, (field, value) => {
    // `actions` depends on the remaining time, and `standby` on who is connected.
    if (/^(at|\w+At|remainingMs|actions|standby|channelName|site|revision)$/.test(field)) return undefined
    return /^(seq|\w+Seq|target|joins|root)$/.test(field)
      ? entries.find(({ seq }) => seq === value)?.id
      : value
  })
  return JSON.parse(text.replaceAll(channel, '')) as typeof result
}

async function resend({ steps }: Script, before = async (): Promise<unknown> => null): Promise<void> {
  const { messages } = core.api(ann.token)
  const ids = steps.map(({ frame }) => frame.id)
  await expect.poll(async () => (await messages.setAside.query()).map(({ id }) => id)).toEqual(ids)
  await before()
  expect(await messages.settle.mutate({ ids, post: true })).toEqual({ refused: [] })
}

beforeAll(async () => {
  core = await startNode()
  for (const name of ['ann', 'bo']) await core.newPerson({ name })
  edge = await startEdge(core)
  ;[ann, bo] = [await edge.node.signIn('ann'), await edge.node.signIn('bo')]
  file = await upload(core, ann, Buffer.from('valve 3'), { name: 'plan.txt' })
  const sendDirectly = async (cases: OperationCase[]) => {
    const script = await prepare(cases)
    await run(script, 'core')
    return resultOf(script)
  }
  direct = { all: await sendDirectly(all), withText: await sendDirectly(withText) }
})
afterAll(async () => {
  await edge?.[Symbol.asyncDispose]()
  await core?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

test('direct: an entry has every field of its operation', () => {
  // `seen` is a condition of an edit, and no part of its entry.
  for (const [n, { t, seq, reply, queued, files, seen: _, ...fields }] of all.entries()) {
    if (!('body' in fields || ruleOf(t).summarize)) continue
    const entry = direct.all.entries.find(({ id }) => id === `.${n}`)
    expect({ priority: 'normal', ...entry, ...entry?.data }).toMatchObject(fields)
    expect(entry?.target).toBe(seq || reply || queued ? `.target${n}` : undefined)
    expect(entry?.files?.[0]?.id).toBe(files && file)
  }
  expect(direct.all.preferences).toBeDefined()
  expect(direct.all.alarms).not.toEqual([])
  // The notice calls a short silence of one fault shelving, and the cases draw their durations.
  const verbs = direct.all.notices.map((text) => text.split(' ')[0].replace('Shelved', 'Silenced'))
  expect(new Set(verbs)).toEqual(new Set(['Took', 'Released', 'Silenced', 'Ended']))
})

test('a disconnected site shows a forward with the node’s quote, which then follows its original', async () => {
  const [source, channel] = [await core.newChannel([ann]), await core.newChannel([ann, bo])]
  const { seq } = await core
    .api(ann.token)
    .messages.post.mutate({ channel: source, text: 'Crane 2 is locked' })
  await settled(core, edge.node)
  const [anns, bos] = [await edge.node.connect(ann), await edge.node.connect(bo)]
  await cutLink(edge)
  const body = forwardBody({ comment: 'FYI', author: 'Anna Berg', at: 0, text: 'You may lift.' })
  anns.send({ t: 'send', channel, id: 'forward', body, forward: { channel: source, seq } })
  const pending = await bos.next('pending', ({ id }) => id === 'forward')
  expect(pending.data?.forwarded).toMatchObject({ from: ann.id, text: 'Crane 2 is locked' })
  expect(JSON.stringify(pending)).not.toContain(source)
  bos.send({ t: 'send', channel, id: 'outsider', body, forward: { channel: source, seq } })
  expect(await bos.next('error', ({ id }) => id === 'outsider')).toMatchObject({ code: 'not-member' })
  edge.line.repair()
  const stored = await bos.next('entry', ({ id }) => id === 'forward')
  expect([stored.data, stored.body]).toEqual([
    pending.data,
    expect.stringMatching(/^FYI.*> Crane 2 is locked$/s),
  ])
  anns.send({ t: 'delete', channel: source, id: 'deletion', seq })
  const change = await bos.next('entry', ({ target }) => target === stored.seq)
  expect(change.data?.forwarded).toMatchObject({ ended: 'deleted', text: 'This message was deleted.' })
  await Promise.all([anns.close(), bos.close()])
})

test('outgoing webhook', async () => {
  const script = await prepare(all.filter(({ t }) => t === 'send'))
  const requests = await receiveWebhook(core, [script.channel])
  await run(script, 'core')
  const sent = (await entriesOf(script.channel)).entries.slice(-script.steps.length)
  // A thread's summary depends on the time of the request.
  await expect
    .poll(() => requests.map(({ entry: { thread: _, ...entry } }) => entry))
    .toEqual(sent.map(({ thread: _, ...entry }) => entry))
})

test('forwarded by an edge node', async () => {
  const script = await prepare(all)
  await run(script, 'link')
  expect(await resultOf(script)).toEqual(direct.all)
})

test('a refusal keeps its ID and values on every path', async () => {
  const channel = await core.newChannel([ann, bo])
  await settled(core, edge.node)
  const refusal = {
    message: 'Cannot reply to entry 999: it does not exist in this channel.',
    text: { id: 'Cannot reply to entry {0}: it does not exist in this channel.', values: [999] },
  }
  const post = { channel, text: 'reply', reply: 999 }
  for (const node of [core, edge.node]) {
    const client = await node.connect(ann)
    client.send({ t: 'send', channel, id: 'reply', body: post.text, reply: post.reply })
    expect(await client.next('error')).toMatchObject(refusal)
    await client.close()
    await expect(node.api(ann.token).messages.post.mutate(post)).rejects.toMatchObject(refusal)
  }

  // The core calls the edge node.
  const { nodeConfig } = core.owner.api
  const reason = { id: 'The flag {0} sets this value.', values: ['--data'] }
  const { settings } = await nodeConfig.get.query({ node: edge.id })
  expect(settings.find(({ key }) => key === 'dataDir')?.texts).toEqual({ lockReason: reason })
  await expect(nodeConfig.set.mutate({ node: edge.id, key: 'dataDir', value: '/x' })).rejects.toMatchObject({
    text: { id: 'The setting {0} is locked. {1}', values: ['dataDir', reason] },
  })

  const headers = { 'upload-length': String(2 ** 34 + 1), 'upload-metadata': `filename ${btoa('big.bin')}` }
  const answer = await ask(core, ann, '/files/uploads', { method: 'POST', headers })
  const text = JSON.parse(decodeURIComponent(String(answer?.headers['holdfast-error-text'])))
  expect([text.id, `${inEnglish(text)}\n`]).toEqual([
    'The file exceeds the limit of {0} MB.',
    String(answer?.body),
  ])
})

test('queued at a site', async () => {
  const script = await prepare(all)
  await run(script, 'outage')
  edge.line.repair()
  await settled(core, edge.node)
  expect(await resultOf(script)).toEqual(direct.all)
})

test('courier', async () => {
  const script = await prepare(all)
  await run(script, 'outage')
  const courier = courierWith(join(folder, 'courier'))
  await courier('export', edge.node)
  await courier('import', core)
  const result = await resultOf(script)
  edge.line.repair()
  expect(result).toEqual(direct.all)
})

test('refused by the core, and resent', async () => {
  const script = await prepare(withText)
  await run(script, 'outage')
  const { archive, unarchive } = core.owner.api.channels
  await archive.mutate({ id: script.channel })
  edge.line.repair()
  await resend(script, () => unarchive.mutate({ id: script.channel }))
  expect(await resultOf(script)).toEqual(direct.withText)
})

test('rolled back by a restore, and resent', async () => {
  const script = await prepare(withText)
  const requests = await receiveWebhook(core, [script.channel])
  const { backups } = core.owner.api
  const secret = core.secretBackupKey
  await backups.create.mutate()
  const backup = await eventually('the backup', async () => (await backups.list.query()).files[0])
  await run(script, 'link')
  const sends = script.steps.filter(({ frame }) => frame.t === 'send')
  await expect.poll(() => requests.length).toBe(sends.length)
  await using previous = core
  await previous.stop()
  const [dataDir, keyFile] = [join(folder, 'restored'), join(folder, 'key')]
  writeFileSync(keyFile, secret, { mode: 0o600 })
  const path = join(previous.dataDir, 'backups', backup.file)
  expect(await holdfast(['backup', 'restore', path, '--data', dataDir, '--key-file', keyFile])).toMatchObject(
    { code: 0 },
  )

  // An edit of a message that is rolled back too is merged into that message.
  const steps = script.steps.filter(({ frame }) => frame.t === 'send' || !frame.queued)
  // A cluster member whose state is replaced compares the 2 databases.
  const left = leftBy(join(previous.dataDir, 'cluster.db'), join(dataDir, 'cluster.db'), () => {}).messages
  expect(left.map(({ operation }) => operation)).toMatchObject(
    steps.map(({ frame: { channel: _channel, id: _id, body: _body, seen: _seen, reply, ...fields } }) =>
      reply ? { ...fields, reply } : fields,
    ),
  )

  core = await startNode({ dataDir, port: previous.port, setUp: false })
  await core.start({ signInOwner: true })
  ann = await core.signIn('ann')
  await resend({ ...script, steps }, () =>
    ann.api.messages.post.mutate({ channel: script.channel, text: 'reuses a sequence' }),
  )
  const messagesOf = ({ entries, alarms }: typeof direct.all) => [
    // A rolled-back message is resent with its edits applied, so no edit adds a mention.
    JSON.parse(
      JSON.stringify(
        entries.filter(({ kind }) => kind === 'text'),
        (key, value) => (key === 'added' ? undefined : value),
      ),
    ),
    alarms,
  ]
  expect(messagesOf(await resultOf(script))).toEqual(messagesOf(direct.withText))
  await expect.poll(() => new Set(requests.map(({ key }) => key)).size).toBe(2 * sends.length + 1)
})
