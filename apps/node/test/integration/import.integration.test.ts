/** Imports on a real node. The tests share the node, so each uses its own names. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createImport } from '@holdfast/api/client/create-import'
import { exportMessages } from '@holdfast/api/client/export-messages'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { bodiesAt, startEdge } from '../edge-harness.ts'
import { ask } from '../file-client.ts'
import { eventually, ownerName, type Person, startNode, testPassword } from '../harness.ts'
import { ExportBuilder, exportStartsAt, writeLargeExport } from '../import/export-builder.ts'
import {
  exportFile,
  importEnded,
  importFile,
  queryNode,
  reportLines,
  startImport,
  uploadExport,
} from '../import/import-client.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
const folder = mkdtempSync(join(tmpdir(), 'holdfast-import-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const entriesOf = async ({ api }: Person, channel: string) =>
  (await api.messages.page.query({ channel, after: 0, kinds: ['reaction'] })).entries
const messageCount = () => queryNode(shared.node, 'SELECT count(*) FROM message')
const filesOf = (id: string) =>
  readdirSync(join(shared.node.dataDir, 'imports', id.split('.')[1] ?? '')).sort()

test('every kind of content arrives as the dry run says, notifies nobody, and is not repeated', async () => {
  const { node } = shared
  const { api } = node.owner
  const ann = await node.newPerson({ name: 'ann' })
  const client = await node.connect(ann)
  const photo = randomBytes(700_000)
  const path = await new ExportBuilder()
    .team()
    .channel('pumps', { header: 'Pump house' })
    .channel('secret', { type: 'P' })
    .user('ann', ['!pumps'])
    .user('bo', ['pumps', 'secret'])
    .user('cy', ['pumps'], { delete_at: 1 })
    .post('pumps', 'cy', 'later, for @ann and @channel', { create_at: exportStartsAt + 900_000 })
    .post('pumps', 'bo', 'valve **leaks**', {
      create_at: exportStartsAt,
      is_pinned: true,
      attachments: [{ path: 'leak.png' }, { path: 'missing.png' }],
      reactions: [{ user: 'ann', emoji_name: '+1', create_at: exportStartsAt + 1000 }],
      replies: [{ user: 'ann', message: 'fixed', create_at: exportStartsAt + 2000 }],
    })
    .post('secret', 'bo', 'private')
    .directChannel(['ann', 'bo'])
    .directPost(['ann', 'bo'], 'bo', 'hello')
    .directPost(['ann', 'bo', 'cy'], 'cy', 'hello both')
    .file('leak.png', photo)
    .writeZip(join(folder, 'all.zip'))
  const before = messageCount()
  const planned = await importFile(node, path, { dryRun: true, matchPeople: true })
  expect([planned.state, planned.error, messageCount()]).toEqual(['planned', null, before])
  const plannedReport = await reportLines(api, planned)
  const done = await importFile(node, path, { matchPeople: true })
  expect(done).toMatchObject({ id: planned.id, state: 'done', hasUpload: false, counts: planned.counts })
  expect(Object.entries(done.counts ?? {}).map(([kind, { added }]) => `${added} ${kind}`)).toEqual([
    ...['2 people', '2 channels', '2 directConversations', '4 memberships'],
    ...['6 messages', '1 reactions', '1 pins', '1 files'],
  ])
  expect(await reportLines(api, done)).toEqual(plannedReport)
  expect(plannedReport.join('\n')).toMatch(/user cy: Imported as suspended.*skipped .*missing\.png/s)
  await eventually(
    'the deletion of the upload',
    async () => filesOf(done.id).join() === 'record.json,report.db',
  )

  const entries = await entriesOf(ann, 'pumps')
  expect(
    entries.map(({ kind, at, target, data }) => [kind, at - exportStartsAt, target, data?.imported]),
  ).toEqual([
    ['text', 0, undefined, true],
    ['reaction', 1000, 1, true],
    ['text', 2000, 1, true],
    ['text', 900_000, undefined, true],
  ])
  const [root] = entries
  expect(root).toMatchObject({
    reactions: [{ emoji: '👍' }],
    files: [{ name: 'leak.png', type: 'image/png' }],
  })
  expect((await ask(node, ann, `/files/${root?.files?.[0]?.id}`))?.body.equals(photo)).toBe(true)
  await expect(entriesOf(ann, 'secret')).rejects.toThrow()
  await expect(entriesOf(node.owner, 'secret')).rejects.toThrow()
  const search = { text: 'valve before:2021-03-05', filters: true }
  await eventually('the index', async () => (await ann.api.messages.search.query(search)).hits.length === 1)
  await api.channels.join.mutate({ id: root?.channel ?? '' })
  const exported = await Array.fromAsync(exportMessages(api, { channel: 'pumps', format: 'jsonl' }))
  expect(exported[0]?.text).toMatch(/"at":"2021-03-01T08:00:00.000Z".*"imported":true/)

  await client.ping()
  expect(client.all('entry').filter(({ channel }) => channel === root?.channel)).toEqual([])
  const { channels } = await (await node.raw()).authenticate(ann.token)
  expect(channels.map(({ unread, read, head }) => [unread, head - read])).toEqual([1, 2, 3].map(() => [0, 0]))
  expect(channels.find(({ name }) => name === 'pumps')).toMatchObject({ topic: 'Pump house', pins: [1] })
  expect((await ann.api.messages.mentions.query({})).mentions).toEqual([])
  expect(queryNode(node, 'SELECT action FROM audit_event WHERE target = ? ORDER BY seq', done.id)).toEqual([
    ['import.started'],
    ['import.finished'],
  ])

  // The match is remembered, although the option is missing now.
  const repeated = await importFile(node, path)
  expect(Object.values(repeated.counts ?? {}).map(({ added }) => added)).toEqual(Array(8).fill(0))
  expect(repeated.counts?.messages.existing).toBe(6)
  expect(await entriesOf(ann, 'pumps')).toEqual(entries)
})

test('taken names are replaced, and existing people and channels gain nothing', async () => {
  const { node } = shared
  const { api } = node.owner
  const dee = await node.newPerson({ name: 'dee' })
  await api.channels.create.mutate({ name: 'board', kind: 'group', members: [dee.id] })
  const builder = new ExportBuilder().team().channel('board', { type: 'P' })
  builder.user('dee', ['board'], { roles: 'system_admin system_user' }).user('dee-2', ['board'])
  const path = await builder.post('board', 'dee-2', 'ask @dee.').writeJsonl(join(folder, 'taken.jsonl'))
  const done = await importFile(node, path)
  expect(await reportLines(api, done)).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^changed user dee: Imported as dee-3,/),
      expect.stringMatching(/^changed channel .*board: Imported as board-2,/),
    ]),
  )
  expect(await entriesOf(dee, 'board')).toEqual([])
  await expect(entriesOf(dee, 'board-2')).rejects.toThrow()
  expect(queryNode(node, "SELECT body FROM message WHERE body LIKE 'ask %'")).toEqual([['ask @dee-3.']])
  expect(queryNode(node, "SELECT role, passwordHash FROM person WHERE name = 'dee-3'")).toEqual([
    ['member', null],
  ])
  const other = await importFile(node, path, { dryRun: true, source: 'another server' })
  expect(other.counts).toMatchObject({ people: { added: 2 }, channels: { added: 1 }, messages: { added: 1 } })
  // Otherwise a later `holdfast import cancel` finds 2 unfinished imports.
  await api.imports.cancel.mutate({ id: other.id })
})

test('a newer export adds only its new posts, behind the live ones, also at an edge node', async () => {
  const { node } = shared
  const [eli, fay] = [await node.newPerson({ name: 'eli' }), await node.newPerson({ name: 'fay' })]
  await using edge = await startEdge(node)
  const remote = await edge.node.signIn('fay')
  const builder = new ExportBuilder().team().channel('yard').user('eli', ['yard']).user('fay', ['yard'])
  builder.post('yard', 'eli', 'first')
  await importFile(node, await builder.writeJsonl(join(folder, 'older.jsonl')), { matchPeople: true })
  await eli.api.messages.post.mutate({ channel: 'yard', text: 'live' })
  builder.user('gus', ['yard']).post('yard', 'gus', 'second')
  const done = await importFile(
    { owner: await edge.node.signIn('olga'), upload: (...given) => edge.node.upload(...given) },
    await builder.writeJsonl(join(folder, 'newer.jsonl')),
  )
  expect(done.counts).toMatchObject({
    messages: { added: 1, existing: 1 },
    memberships: { added: 1, existing: 2 },
  })
  const [first, live, second] = await entriesOf(fay, 'yard')
  expect(second).toMatchObject({ body: 'second', at: live?.at, writtenAt: exportStartsAt + 60_000 })
  const { channels } = await (await node.raw()).authenticate(fay.token)
  expect(channels).toMatchObject([{ name: 'yard', unread: 1 }])
  const atEdge = await eventually('the replica', async () => {
    const bodies = await bodiesAt(edge.node, remote, first?.channel ?? '').catch(() => [])
    return bodies.length === 3 && bodies
  })
  expect(atEdge).toEqual(await bodiesAt(node, fay, first?.channel ?? ''))

  const edited = join(folder, 'edited.jsonl')
  writeFileSync(edited, builder.jsonl().replace('"first"', '"corrected"'))
  expect((await importFile(node, edited)).messages).toMatchObject({ added: 0, existing: 2 })
  await eventually('the edit in the replica', async () =>
    (await bodiesAt(edge.node, remote, first?.channel ?? ''))[0]?.includes('corrected'),
  )
  await eventually(
    'the index',
    async () => (await fay.api.messages.search.query({ text: 'corrected' })).hits.length === 1,
  )
})

test('the dry run names what retention and the file rules exclude', async () => {
  const { api } = shared.node.owner
  const update = async (change: object) =>
    api.settings.update.mutate({ version: (await api.settings.get.query()).version, ...change })
  await update({ defaultRetentionDays: 30, refusedFileTypes: 'exe' })
  onTestFinished(async () => void (await update({ defaultRetentionDays: null, refusedFileTypes: '' })))
  const path = await new ExportBuilder()
    .team()
    .channel('brief')
    .user('hal', ['brief'])
    .post('brief', 'hal', 'old')
    .post('brief', 'hal', 'recent', { create_at: Date.now() - 60_000, attachments: [{ path: 'tool.exe' }] })
    .file('tool.exe', 'MZ')
    .writeZip(join(folder, 'retention.zip'))
  for (const dryRun of [true, false]) {
    const view = await importFile(shared.node, path, { dryRun })
    expect(view.counts).toMatchObject({ messages: { added: 1 }, files: { added: 0 } })
    expect(view.warnings).toEqual([expect.stringContaining('retention would delete them at once: 1.')])
    expect((await reportLines(api, view)).join('\n')).toMatch(/tool\.exe.*type exe are not allowed/)
  }
})

test('a truncated file changes nothing, and only owners import', async () => {
  const { node } = shared
  const builder = new ExportBuilder().team().channel('cut').user('ida', ['cut']).post('cut', 'ida', 'whole')
  const path = await builder.writeZip(join(folder, 'cut.zip'))
  const whole = readFileSync(path)
  const id = await uploadExport(node, exportFile(path, whole.subarray(0, -40)))
  await node.owner.api.imports.start.mutate({ id })
  expect(await importEnded(node.owner.api, id)).toMatchObject({ state: 'failed', hasUpload: false })
  expect(queryNode(node, "SELECT 1 FROM person WHERE name = 'ida'")).toEqual([])
  const { api, token } = await node.newPerson({ role: 'security' })
  for (const call of [
    () => createImport(api, exportFile(path)),
    () => node.upload(whole, { purpose: 'imports', uploadId: id, token }),
    () => api.imports.start.mutate({ id, dryRun: true }),
    () => api.imports.list.query(),
    () => api.imports.report.query({ id }),
    () => api.imports.cancel.mutate({ id }),
  ])
    await expect(call()).rejects.toMatchObject({ code: 'forbidden' })
})

test('the commands check, import, report and cancel, and the terminal marks imported messages', async () => {
  const { node } = shared
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
  const [password, ca] = [join(folder, 'password'), join(folder, 'ca.pem')]
  writeFileSync(password, testPassword, { mode: 0o600 })
  writeFileSync(ca, node.ca)
  await holdfast(
    'login',
    '--url',
    node.url,
    '--user',
    ownerName,
    '--password-file',
    password,
    '--ca',
    ca,
    '--no-device',
  )
  const builder = new ExportBuilder().team().channel('dock').user(ownerName, ['dock']).user('jo', ['dock'])
  builder.post('dock', 'jo', 'crane is free', { attachments: [{ path: '../secret' }] })
  builder.post('dock', 'jo', 'jo joined', { type: 'system_join_channel' })
  const path = await builder.writeZip(join(folder, 'dock.zip'))
  const run = (...flags: string[]) => holdfast('import', 'mattermost', path, '--match-people', ...flags)

  expect(await run('--dry-run')).toMatchObject({
    code: 0,
    out: expect.stringMatching(
      /Nothing was changed.*Messages +1 +0\n.*2 messages in the file = 1 to add \+ 0 already present \+ 1 skipped\n +1 {2}System messages.*skipped .*\.\.\/secret/s,
    ),
  })
  expect((await holdfast('import', 'list')).out).toMatch(/dock\.zip .* dry run finished/)
  expect((await holdfast('import', 'report', '--csv')).out).toMatch(/^level,line,item,reason\r\n.*secret/s)
  expect((await holdfast('import', 'cancel')).out).toContain('Cancelled the import of dock.zip')
  const done = await run('--json')
  expect(JSON.parse(done.out)).toMatchObject({
    state: 'done',
    counts: { messages: { added: 1 } },
    messages: {
      total: 2,
      added: 1,
      existing: 0,
      skipped: 1,
      reasons: [{ code: 'system-message', count: 1 }],
    },
  })
  expect((await holdfast('tail', 'dock', '--no-follow')).out).toMatch(/crane is free.* \(imported\)/s)
  expect(await holdfast('import', 'mattermost', ca)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^ca\.pem: failed\. .*Mattermost/),
  })
})

test('an interrupted upload, a cancellation and a kill lose and double nothing', async () => {
  await using node = await startNode()
  const { api } = node.owner
  const messages = 15_000
  const path = await writeLargeExport(join(folder, 'large.jsonl'), { messages, people: 10, channels: 4 })
  const { id } = await createImport(api, exportFile(path))
  const patch = (offset: number, body: string) =>
    node.http().call(`/files/uploads/imports/${id}`, {
      method: 'PATCH',
      headers: {
        authorization: `Bearer ${node.owner.token}`,
        'content-type': 'application/offset+octet-stream',
        'upload-offset': String(offset),
      },
      body,
    })
  expect((await patch(0, readFileSync(path, 'utf8').slice(0, 20))).status).toBe(204)
  expect((await patch(21, 'a gap')).status).toBe(409)
  const [partial] = await api.imports.list.query()
  expect(partial).toMatchObject({ state: 'uploading', uploadedBytes: 20 })
  await expect(api.imports.start.mutate({ id: partial?.id ?? '' })).rejects.toThrow('upload is incomplete')
  const stored = () => Number(queryNode(node, 'SELECT count(*) FROM message WHERE kind = 0').flat()[0])
  const progressed = async (from: number) => {
    // Polls faster than `eventually`, whose pauses grow.
    while (stored() <= from) await new Promise((resolve) => setTimeout(resolve, 10))
  }

  const first = await startImport(node, path)
  expect(first).toBe(partial?.id)
  // The first kill interrupts the reading of the export.
  await node.kill('SIGKILL')
  await node.startAgain()
  await progressed(0)
  const cancelled = await api.imports.cancel.mutate({ id: first })
  const beforeCancel = stored()
  expect(cancelled).toMatchObject({
    state: 'cancelled',
    hasUpload: false,
    messages: {
      total: messages,
      added: beforeCancel,
      reasons: [{ code: 'stopped', count: messages - beforeCancel }],
    },
  })
  const second = await startImport(node, path)
  await progressed(beforeCancel)
  await node.kill('SIGKILL')
  expect(stored()).toBeLessThan(messages)
  await node.startAgain()
  const done = await importEnded(api, second)
  expect(done.counts).toMatchObject({
    messages: { added: messages - beforeCancel, existing: beforeCancel },
    memberships: { added: 40 },
  })
  const totals = 'SELECT count(*), count(DISTINCT body), count(writtenAt) FROM message WHERE kind = 0'
  expect(queryNode(node, totals)).toEqual([[messages, messages, 0]])
  expect(queryNode(node, 'SELECT count(*) FROM channel WHERE archivedAt IS NULL')).toEqual([[4]])
}, 180_000)
