import { execFileSync, spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { uploadStack } from '@holdfast/api/client/node-files'
import { upload as sendFile } from '@holdfast/api/client/upload'
import { expect, onTestFinished, test } from 'vitest'
import { bytesOf } from '../../src/platform/partial-file.ts'
import { command, runCommand } from '../command.ts'
import { CutLine } from '../cut-line.ts'
import { announce, ask, begunDownload, patch, upload } from '../file-client.ts'
import { eventually, type TestNode, testPassword } from '../harness.ts'
import { sharedFacility } from '../shared-facility.ts'
import { tempFolder } from '../terminal.ts'
import { pair, reusedPeople } from './pair.ts'

const shared = sharedFacility()
const content = randomBytes(700_000)
const photo = { name: 'pump.jpg', type: 'image/jpeg' }
const stored = (dataDir: string) => readdirSync(join(dataDir, 'files'))

test('a message carries a file to everybody in the channel and to nobody else', async () => {
  const { node, anna, ben, channel, a, b } = await pair(shared.node)
  const id = await upload(node, anna, content, photo)
  expect((await ask(node, ben, `/files/${id}`))?.status).toBe(404)
  const { seq } = await a.say(channel, 'the pump', { files: [id] })
  const entry = await b.next('entry', (each) => each.seq === seq)
  expect(entry.files).toEqual([{ id, ...photo, size: content.length }])
  const whole = await ask(node, ben, `/files/${id}`)
  expect(whole?.body.equals(content)).toBe(true)
  expect(whole?.headers).toMatchObject({
    'content-type': 'image/jpeg',
    'content-disposition': `inline; filename="pump.jpg"; filename*=UTF-8''pump.jpg`,
  })
  const part = await ask(node, ben, `/files/${id}`, { headers: { range: 'bytes=65530-65545' } })
  expect(part).toMatchObject({ status: 206, body: content.subarray(65530, 65546) })
  const { eve } = await reusedPeople(node)
  expect((await ask(node, eve, `/files/${id}`))?.status).toBe(404)
  expect((await ask(node, { token: 'none' }, `/files/${id}`))?.status).toBe(401)
  expect((await b.history(channel, { limit: 1 })).entries[0]?.files).toEqual(entry.files)
  expect((await ben.api.files.list.query({ channel })).files).toMatchObject([{ id, seq, from: anna.id }])
  const { files } = await node.status()
  expect(files?.count).toBeGreaterThan(0)
  expect(files?.bytes).toBeGreaterThanOrEqual(content.length)
})

test('a small file can come with its announcement; what breaks off then leaves nothing', async () => {
  const { node, anna } = await pair(shared.node)
  const begin = (size: number, body: Uint8Array, more: Partial<Parameters<typeof ask>[3]> = {}) =>
    ask(node, anna, '/files/uploads', {
      method: 'POST',
      body,
      ...more,
      headers: {
        'upload-length': String(size),
        'upload-metadata': `filename ${Buffer.from('a.txt').toString('base64')}`,
        'content-type': 'application/offset+octet-stream',
        ...more?.headers,
      },
    })
  const read = async (answer: Awaited<ReturnType<typeof begin>>) =>
    (await ask(node, anna, (answer?.headers.location ?? '').replace('/uploads', '')))?.body
  for (const size of [0, 1, 65_536, 512 * 1024]) {
    const whole = await begin(size, content.subarray(0, size))
    expect(whole).toMatchObject({ status: 201, headers: { 'upload-offset': String(size) } })
    expect((await read(whole))?.equals(content.subarray(0, size))).toBe(true)
  }
  // A larger one, or a part, is continued as ever.
  for (const [size, sent] of [
    [content.length, 600_000],
    [1000, 10],
  ] as const) {
    const begun = await begin(size, content.subarray(0, sent))
    expect(begun).toMatchObject({ status: 201, headers: { 'upload-offset': String(sent) } })
    const path = begun?.headers.location ?? ''
    const rest = content.subarray(sent, size)
    expect((await patch(node, anna, path, { from: sent, body: rest }))?.status).toBe(204)
    expect((await read(begun))?.equals(content.subarray(0, size))).toBe(true)
  }
  const uploads = () => readdirSync(join(node.dataDir, 'uploads'))
  const before = [uploads(), stored(node.dataDir)]
  expect((await begin(5, Buffer.from('123456')))?.status).toBe(413)
  expect(
    (await begin(5, Buffer.from('12345'), { headers: { 'upload-checksum': 'sha1 AAAA' } }))?.status,
  ).toBe(460)
  expect(await begin(content.length, content, { cutAfter: 300_000 })).toBeNull()
  expect(await begin(5000, content.subarray(0, 5000), { cutAfter: 3000 })).toBeNull()
  await expect.poll(() => [uploads(), stored(node.dataDir)], { timeout: 60_000 }).toEqual(before)
})

test('who asks for it is told the digest of the whole content', async () => {
  const { node, anna } = await pair(shared.node)
  const id = await upload(node, anna, content, photo)
  const digestOf = async (headers: Record<string, string>) =>
    (await ask(node, anna, `/files/${id}`, { method: 'HEAD', headers }))?.headers['repr-digest']
  const sum = createHash('sha256').update(content).digest('base64')
  expect(await digestOf({ 'want-repr-digest': 'sha-512=3, sha-256=10' })).toBe(`sha-256=:${sum}:`)
  expect(await digestOf({ 'want-repr-digest': 'sha-256=10', range: 'bytes=5-9' })).toBe(`sha-256=:${sum}:`)
  expect(await digestOf({ 'want-repr-digest': 'sha-256=0' })).toBeUndefined()
  expect(await digestOf({})).toBeUndefined()
})

test('on the disk nothing of it can be read, and it goes with its message', async () => {
  const { node, anna, channel, a } = await pair(shared.node)
  const text = Buffer.from('SECRET PLAN '.repeat(1000))
  const id = await upload(node, anna, text, { name: 'plan.txt', type: 'text/plain' })
  const { seq } = await a.say(channel, 'plan.txt', { files: [id] })
  const path = join(node.dataDir, 'files', id)
  expect(readFileSync(path).includes('SECRET')).toBe(false)
  await a.remove(channel, seq)
  await eventually('the content is removed', async () => !stored(node.dataDir).includes(id))
  expect((await ask(node, anna, `/files/${id}`))?.status).toBe(404)
})

test('a file can be taken out of its message, which everybody sees', async () => {
  const { node, anna, ben, channel, a, b } = await pair(shared.node)
  const id = await upload(node, anna, content, photo)
  const { seq } = await a.say(channel, 'the pump', { files: [id] })
  await expect(ben.api.files.remove.mutate({ id })).rejects.toMatchObject({ code: 'forbidden' })
  await anna.api.files.remove.mutate({ id })
  const edit = await b.next('entry', (each) => each.kind === 'edit' && each.target === seq)
  expect(edit).toMatchObject({ body: 'the pump' })
  expect(edit.files).toBeUndefined()
})

test('the SDK goes on with an upload that was begun before', async () => {
  const { node, anna } = await pair(shared.node)
  const path = await announce(node, anna, { ...photo, size: content.length })
  await patch(node, anna, path, { from: 0, body: content.subarray(0, 600_000) })
  const progress: number[] = []
  const id = await sendFile(content, {
    ...photo,
    urls: [node.url],
    token: anna.token,
    httpStack: uploadStack(node.ca),
    begun: `${node.url}${path}`,
    onProgress: (sent) => progress.push(sent),
  })
  expect(path.endsWith(id)).toBe(true)
  expect(Math.min(...progress)).toBeGreaterThanOrEqual(600_000)
  expect((await ask(node, anna, `/files/${id}`))?.body.equals(content)).toBe(true)
})

test('two clients that finish one upload make one file, which is what both sent', async () => {
  const { node } = shared
  const { owner } = node
  const path = await announce(node, owner, { ...photo, size: content.length })
  const finish = async () => {
    for (;;) {
      const answer = await ask(node, owner, path, { method: 'HEAD' })
      const from = Number(answer?.headers['upload-offset'] ?? 0)
      if (from === content.length) return
      await patch(node, owner, path, { from, body: content.subarray(from) })
    }
  }
  await Promise.all([finish(), finish()])
  const id = path.split('/').at(-1) ?? ''
  expect((await ask(node, owner, `/files/${id}`))?.body.equals(content)).toBe(true)
  expect(readdirSync(join(node.dataDir, 'uploads')).filter((name) => name.startsWith(id))).toEqual([])
})

test('regression: asking for the upload of somebody else does not interrupt it', async () => {
  const { node, anna, ben } = await pair(shared.node)
  const path = await announce(node, anna, { ...photo, size: content.length })
  const begun = (goOn: () => void) => void ask(node, ben, path, { method: 'HEAD' }).then(goOn)
  expect((await patch(node, anna, path, { from: 0, body: content, begun }))?.status).toBe(204)
})

test('what does not fit is refused, and the upload stays as it was', async () => {
  const { node } = shared
  const { owner } = node
  const path = await announce(node, owner, { name: 'x', size: 10 })
  const ten = Buffer.from('0123456789')
  const refused = async (request: Parameters<typeof patch>[3]) =>
    (await patch(node, owner, path, request))?.status
  expect(await refused({ from: 3, body: ten.subarray(3) })).toBe(409)
  expect(await refused({ from: 0, body: Buffer.concat([ten, ten]) })).toBe(413)
  // The reason arrives also when the node has heard enough long before the end.
  expect(await refused({ from: 0, body: Buffer.alloc(20_000_000) })).toBe(413)
  expect(await refused({ from: 0, body: ten, headers: { 'upload-checksum': 'sha1 AAAA' } })).toBe(460)
  expect(await refused({ from: 0, body: ten, headers: { 'content-type': 'text/plain' } })).toBe(415)
  expect(await refused({ from: 0, body: ten, headers: { 'tus-resumable': '0.2.2' } })).toBe(412)
  const { eve: other } = await reusedPeople(node)
  expect((await ask(node, other, path, { method: 'HEAD' }))?.status).toBe(404)
  expect((await patch(node, other, path, { from: 0, body: ten }))?.status).toBe(404)
  const asJava = { method: 'POST', headers: { 'x-http-method-override': 'PATCH' } }
  expect((await patch(node, owner, path, { from: 0, body: ten, ...asJava }))?.status).toBe(204)
  expect((await ask(node, owner, path, { method: 'DELETE' }))?.status).toBe(404)
})

test('one person has at most 20 unfinished uploads, however many begin at once', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const begin = () => announce(node, anna, { name: 'x', size: 10 })
  const begun = await Promise.allSettled(Array.from({ length: 30 }, begin))
  const paths = begun.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []))
  expect(paths.length).toBe(20)
  await ask(node, anna, paths[0] ?? '', { method: 'DELETE' })
  await begin()
  const [, id = ''] = /files delete (f_\w+)/.exec(await begin().catch(String)) ?? []
  await anna.api.files.remove.mutate({ id })
  await begin()
})

test('an upload of which a part is missing is not finished by who says that it is whole', async () => {
  const { node, anna } = await pair(shared.node)
  const path = await announce(node, anna, { name: 'x', size: 10 })
  const nothing = { from: 10, body: new Uint8Array() }
  expect((await patch(node, anna, path, nothing))?.status).toBe(409)
  await patch(node, anna, path, { from: 0, body: Buffer.from('0123456789') })
  // Asked again when an answer was lost.
  expect((await patch(node, anna, path, nothing))?.status).toBe(204)
})

test('names that could do harm are made plain, and pages are never shown as such', async () => {
  const { node } = shared
  const { owner } = node
  const names = {
    '../../etc/passwd': 'passwd',
    'C:\\Users\\a\\CON.txt': '_CON.txt',
    'invoice\u202efdp.exe': 'invoicefdp.exe',
    '\u0000\u0007': 'file',
  }
  for (const [given, plain] of Object.entries(names)) {
    const id = await upload(node, owner, Buffer.from('<script>'), { name: given, type: 'text/html' })
    const answer = await ask(node, owner, `/files/${id}`)
    expect(answer?.headers).toMatchObject({
      'content-type': 'application/octet-stream',
      'content-disposition': `attachment; filename="${plain}"; filename*=UTF-8''${encodeURIComponent(plain)}`,
      'x-content-type-options': 'nosniff',
    })
  }
})

test('an upload ends with its session', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const path = await announce(node, anna, { name: 'x', size: content.length })
  const { promise: hasBegun, resolve: begun } = Promise.withResolvers<void>()
  const running = patch(node, anna, path, { from: 0, body: content, begun: () => begun() })
  await hasBegun
  await node.owner.api.people.endSessions.mutate({ id: anna.id })
  expect(await running).toBeNull()
  expect((await patch(node, anna, path, { from: 0, body: content }))?.status).toBe(401)
})

test('regression: a download ends with its session, and with the membership that allowed it', async () => {
  const { node, anna, ben, channel, a } = await pair(shared.node)
  // More than the socket buffers hold.
  const id = await upload(node, anna, Buffer.alloc(20_000_000), photo)
  await a.say(channel, 'the pump', { files: [id] })
  const leaving = await node.newPerson()
  await node.owner.api.channels.addMembers.mutate({ id: channel, members: [leaving.id] })
  const ofLeaving = await begunDownload(node, leaving, `/files/${id}`)
  await node.owner.api.people.endSessions.mutate({ id: leaving.id })
  expect(await ofLeaving.rest()).toBe('cut')
  const ofBen = await begunDownload(node, ben, `/files/${id}`)
  await node.owner.api.channels.removeMembers.mutate({ id: channel, members: [ben.id] })
  expect(await ofBen.rest()).toBe('cut')
})

const slowBytesPerSecond = 500_000
/** Takes 20 s on the slow link. */
const videoBytes = 10_000_000

/** The command of a new person on a machine of its own, with a link that can be slowed down. */
async function terminal(node: TestNode) {
  const home = tempFolder()
  const env = { XDG_CONFIG_HOME: home }
  const link = await CutLine.open(() => node.port)
  onTestFinished(() => link[Symbol.asyncDispose]())
  const file = (name: string, bytes: string | Buffer) => {
    writeFileSync(join(home, name), bytes, { mode: 0o600 })
    return join(home, name)
  }
  const holdfast = (...args: string[]) => runCommand(args, { env })
  const json = async (...args: string[]): Promise<Record<string, unknown>[]> => {
    const { code, out, err } = await holdfast(...args, '--json')
    expect({ code, err }).toMatchObject({ code: 0 })
    return out.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]))
  }
  /** Starts a command on the slow link, and sends it a signal as soon as `when` holds. @returns its exit code; null if it was killed */
  const interrupt = async (args: string[], signal: NodeJS.Signals, when: () => boolean) => {
    link.bytesPerSecond = slowBytesPerSecond
    const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: 'ignore' })
    const ended = once(child, 'exit')
    await eventually('the transfer', async () => child.exitCode !== null || when())
    child.kill(signal)
    const [code] = await ended
    link.bytesPerSecond = Number.POSITIVE_INFINITY
    return code as number | null
  }
  const person = await node.newPerson()
  const secret = file('password', testPassword)
  const access = ['--user', person.name, '--password-file', secret, '--ca', file('ca.pem', node.ca)]
  expect(await holdfast('login', '--url', `https://127.0.0.1:${link.port}`, ...access)).toMatchObject({
    code: 0,
  })
  return { person, channel: await node.newChannel([person]), home, file, holdfast, json, interrupt }
}

test('the command sends, lists, saves and deletes files', async () => {
  const { channel, home, file, holdfast, json } = await terminal(shared.node)
  const plan = file('plan.pdf', Buffer.alloc(200_000, 'plan'))
  const before = stored(shared.node.dataDir)
  // Nothing stays of a message that cannot be sent.
  for (const wrong of [[join(home, 'none')], ['--reply', '99']])
    expect(await holdfast('send', channel, '--file', plan, ...wrong)).toMatchObject({ code: 1 })
  await eventually('its files are gone', async () =>
    stored(shared.node.dataDir).every((id) => before.includes(id)),
  )
  await json('send', channel, '--file', plan)
  await json('send', channel, 'two of them', '--file', plan, file('empty', ''))
  const files = await json('files', 'list', channel)
  expect(files).toMatchObject([
    { name: 'plan.pdf', size: 200_000, type: 'application/pdf', seq: 2 },
    { name: 'empty', size: 0, seq: 2 },
    { name: 'plan.pdf', seq: 1 },
  ])
  const id = String(files[0]?.id)
  const copy = join(home, 'copy.pdf')
  for (const there of [
    // Half of it, from a download that broke off; what is not of it; all of it; and more than it has.
    readFileSync(plan).subarray(0, 100_000),
    Buffer.alloc(100_000, 'other'),
    readFileSync(plan),
    Buffer.alloc(200_001),
  ]) {
    file(`copy.pdf.${id}.part`, there)
    await json('files', 'get', id, '--out', copy)
    expect(readFileSync(copy).equals(readFileSync(plan))).toBe(true)
    rmSync(copy)
  }
  // What is no file is written to, not replaced.
  const pipe = join(home, 'pipe')
  execFileSync('mkfifo', [pipe])
  const piped = readFile(pipe)
  await json('files', 'get', id, '--out', pipe)
  expect(statSync(pipe).isFIFO()).toBe(true)
  expect((await piped).equals(readFileSync(plan))).toBe(true)
  await json('files', 'delete', id)
  expect(await json('files', 'list', channel)).toHaveLength(2)
  expect(await holdfast('files', 'get', id, '--out', '-')).toMatchObject({ code: 1 })
  expect(await holdfast('files', 'get', id, '--out', copy)).toMatchObject({ code: 1 })
  expect(readdirSync(home).filter((name) => name.startsWith('copy.pdf'))).toEqual([])
})

test('regression: a download that was interrupted leaves nothing in the next file of that name', async () => {
  const { node } = shared
  const { person, channel, home, json, interrupt } = await terminal(node)
  const client = await node.connect(person)
  const big = await upload(node, person, Buffer.alloc(videoBytes, 'big'), photo)
  const other = await upload(node, person, content, photo)
  await client.say(channel, 'both', { files: [big, other] })
  const copy = join(home, 'plan.pdf')
  const parts = () => readdirSync(home).filter((name) => name.endsWith('.part'))
  const hasBegun = () => parts().some((name) => bytesOf(join(home, name)) > 0)
  await interrupt(['files', 'get', big, '--out', copy], 'SIGINT', hasBegun)
  expect(parts()).toHaveLength(1)
  await json('files', 'get', other, '--out', copy)
  expect(readFileSync(copy).equals(content)).toBe(true)
})

test('regression: an upload that is interrupted is cancelled at the node, and one that is killed goes on', async () => {
  const { node } = shared
  const { channel, home, json, interrupt } = await terminal(node)
  const film = join(home, 'film.mp4')
  writeFileSync(film, '')
  truncateSync(film, videoBytes)
  const uploads = () => readdirSync(join(node.dataDir, 'uploads'))
  const before = uploads()
  const hasBegun = () => uploads().length > before.length
  const code = await interrupt(['send', channel, '--file', film], 'SIGINT', hasBegun)
  expect({ code, uploads: uploads() }).toEqual({ code: 130, uploads: before })
  const begun = () => uploads().find((name) => !before.includes(name) && !name.includes('.')) ?? ''
  const hasContent = () => begun() !== '' && bytesOf(join(node.dataDir, 'uploads', begun())) > 100_000
  await interrupt(['send', channel, '--file', film], 'SIGKILL', hasContent)
  const id = begun()
  await json('send', channel, '--file', film)
  expect(await json('files', 'list', channel)).toMatchObject([{ id, size: videoBytes }])
})
