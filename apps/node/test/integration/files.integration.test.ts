import { execFileSync, spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import { download, uploadStack } from '@holdfast/api/client/node-files'
import { upload as sendFile } from '@holdfast/api/client/upload'
import { expect, test } from 'vitest'
import { bytesOf } from '../../src/platform/partial-file.ts'
import { command, runCommand } from '../command.ts'
import { announce, ask, begunDownload, patch, upload } from '../file-client.ts'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
const content = randomBytes(700_000)
const photo = { name: 'pump.jpg', type: 'image/jpeg' }
const stored = (dataDir: string) => readdirSync(join(dataDir, 'files'))

async function pair() {
  const { node } = shared
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([anna, ben])
  return { node, anna, ben, channel, a: await node.connect(anna), b: await node.connect(ben) }
}

test('a message carries a file to everybody in the channel and to nobody else', async () => {
  const { node, anna, ben, channel, a, b } = await pair()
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
  const eve = await node.newPerson()
  expect((await ask(node, eve, `/files/${id}`))?.status).toBe(404)
  expect((await ask(node, { token: 'none' }, `/files/${id}`))?.status).toBe(401)
  expect((await b.history(channel, { limit: 1 })).entries[0]?.files).toEqual(entry.files)
  expect((await ben.api.files.list.query({ channel })).files).toMatchObject([{ id, seq, from: anna.id }])
  const { files } = await node.status()
  expect(files?.count).toBeGreaterThan(0)
  expect(files?.bytes).toBeGreaterThanOrEqual(content.length)
})

test('a small file can come with its announcement; what breaks off then leaves nothing', async () => {
  const { node, anna } = await pair()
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
  const { node, anna } = await pair()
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
  const { node, anna, channel, a } = await pair()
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
  const { node, anna, ben, channel, a, b } = await pair()
  const id = await upload(node, anna, content, photo)
  const { seq } = await a.say(channel, 'the pump', { files: [id] })
  await expect(ben.api.files.remove.mutate({ id })).rejects.toMatchObject({ code: 'forbidden' })
  await anna.api.files.remove.mutate({ id })
  const edit = await b.next('entry', (each) => each.kind === 'edit' && each.target === seq)
  expect(edit).toMatchObject({ body: 'the pump' })
  expect(edit.files).toBeUndefined()
})

test('the SDK goes on with an upload that was begun before', async () => {
  const { node, anna } = await pair()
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

test('an upload that breaks off goes on where it stopped, also after the node was killed', async () => {
  await using node = await startNode()
  const { owner } = node
  const path = await announce(node, owner, { ...photo, size: content.length })
  const offset = async () => {
    const answer = await ask(node, owner, path, { method: 'HEAD' })
    return Number(answer?.headers['upload-offset'])
  }
  await patch(node, owner, path, { from: 0, body: content, cutAfter: 300_000 })
  const cut = await offset()
  expect(cut).toBeGreaterThan(0)
  expect(cut).toBeLessThanOrEqual(300_000)
  await patch(node, owner, path, { from: cut, body: content.subarray(cut), cutAfter: 200_000 })
  await node.kill('SIGKILL')
  await node.startAgain()
  const later = await offset()
  expect(later).toBeGreaterThanOrEqual(Math.floor(cut / 65536) * 65536)
  expect((await patch(node, owner, path, { from: later, body: content.subarray(later) }))?.status).toBe(204)
  expect(await offset()).toBe(content.length)
  expect((await ask(node, owner, `/files/${path.split('/').at(-1)}`))?.body.equals(content)).toBe(true)
})

test('an upload that nobody continues is given up, and none that goes on or has become a file', async () => {
  await using node = await startNode()
  const { owner } = node
  const [path, other] = [
    await announce(node, owner, { ...photo, size: content.length }),
    await announce(node, owner, { ...photo, size: content.length }),
  ]
  await patch(node, owner, path, { from: 0, body: content.subarray(0, 300_000) })
  const told = (await ask(node, owner, path, { method: 'HEAD' }))?.headers
  expect(told?.['upload-metadata']).toMatch(/^filename [\w+/=]+,filetype [\w+/=]+$/)
  const expires = told?.['upload-expires']
  expect(Date.parse(String(expires))).toBeGreaterThan(Date.now())
  const file = await upload(node, owner, content, photo)
  await node.stop()
  const recordOf = (of: string) => join(node.dataDir, 'uploads', `${of.split('/').at(-1)}.json`)
  const change = (of: string, more: object, to = of) =>
    writeFileSync(
      recordOf(to),
      JSON.stringify({ ...JSON.parse(readFileSync(recordOf(of), 'utf8')), ...more }),
    )
  change(path, { expiresAt: 1 })
  change(other, { expiresAt: Date.now() + 3600_000 })
  // As a process leaves it that is killed just when the log has taken the file.
  change(path, { id: file }, file)
  await node.startAgain()
  const id = other.split('/').at(-1) ?? ''
  await eventually('its room is free', async () =>
    readdirSync(join(node.dataDir, 'uploads')).every((name) => name.startsWith(id)),
  )
  expect((await ask(node, owner, path, { method: 'HEAD' }))?.status).toBe(404)
  expect((await ask(node, owner, `/files/${file}`))?.body.equals(content)).toBe(true)
  const continued = await patch(node, owner, other, { from: 0, body: content.subarray(0, 300_000) })
  expect(Date.parse(String(continued?.headers['upload-expires']))).toBeGreaterThan(Date.now() + 23 * 3600_000)
})

test('what a node took is whole after a power cut, and a download goes on where it was', async () => {
  await using node = await startNode()
  const { owner } = node
  const film = randomBytes(30_000_000)
  const id = await upload(node, owner, film, photo)
  const taken = new Map<string, Buffer>()
  const sending = Array.from({ length: 8 }, async () => {
    for (;;) {
      const small = randomBytes(20_000)
      const path = await announce(node, owner, { name: 'small', size: small.length }, small).catch(() => null)
      if (path === null) return
      taken.set(path.replace('/uploads', ''), small)
    }
  })
  const access = { urls: [node.url], ca: node.ca, token: owner.token }
  const content = download({ ...access, id })
  const parts = [(await content.next()).value as Buffer]
  await eventually('some are there', async () => taken.size > 50)
  await node.kill('SIGKILL')
  await Promise.all(sending)
  // A power cut takes what the system had not written yet: of small files that may be the content or the name, too.
  for (const [n, path] of [...taken.keys()].entries()) {
    const there = join(node.dataDir, path)
    if (n % 2 === 0) truncateSync(there, 0)
    else rmSync(there)
  }
  await node.startAgain()
  for await (const part of content) parts.push(part)
  expect(Buffer.concat(parts).equals(film)).toBe(true)
  for (const [path, small] of taken) expect((await ask(node, owner, path))?.body.equals(small)).toBe(true)
  // What it had begun is no file.
  const { files } = await node.status()
  expect(files?.count).toBeLessThanOrEqual(taken.size + 1 + sending.length)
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
  const { node, anna, ben } = await pair()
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
  const other = await node.newPerson()
  expect((await ask(node, other, path, { method: 'HEAD' }))?.status).toBe(404)
  expect((await patch(node, other, path, { from: 0, body: ten }))?.status).toBe(404)
  const asJava = { method: 'POST', headers: { 'x-http-method-override': 'PATCH' } }
  expect((await patch(node, owner, path, { from: 0, body: ten, ...asJava }))?.status).toBe(204)
  expect((await ask(node, owner, path, { method: 'DELETE' }))?.status).toBe(404)
})

test('one person has at most 20 unfinished uploads, however many begin at once', async () => {
  const { node, anna } = await pair()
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
  const { node, anna } = await pair()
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

test('a download ends with its session', async () => {
  const { node, ben, channel, a, anna } = await pair()
  const id = await upload(node, anna, randomBytes(30_000_000), photo)
  await a.say(channel, 'the pump', { files: [id] })
  const download = await begunDownload(node, ben, `/files/${id}`)
  await node.owner.api.people.endSessions.mutate({ id: ben.id })
  expect(await download.rest()).toBe('cut')
})

test('regression: a download ends with the membership that allowed it', async () => {
  const { node, anna, ben, channel, a } = await pair()
  const id = await upload(node, anna, randomBytes(30_000_000), photo)
  await a.say(channel, 'the pump', { files: [id] })
  const download = await begunDownload(node, ben, `/files/${id}`)
  await node.owner.api.channels.removeMembers.mutate({ id: channel, members: [ben.id] })
  expect(await download.rest()).toBe('cut')
})

/** The command on a machine of its own, signed in with a session bound to a device. */
async function terminal({ url, ca }: { url: string; ca: string }) {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-files-'))
  const env = { XDG_CONFIG_HOME: home }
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
  /** Begins a command and ends it with a signal as soon as `when` holds. @returns its exit code, null: the signal's */
  const interrupt = async (args: string[], signal: NodeJS.Signals, when: () => boolean) => {
    const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: 'ignore' })
    const ended = once(child, 'exit')
    while (child.exitCode === null && !when()) await turn()
    child.kill(signal)
    return (await ended)[0] as number | null
  }
  const secret = file('password', testPassword)
  const access = ['--user', ownerName, '--password-file', secret, '--ca', file('ca.pem', ca)]
  expect(await holdfast('login', '--url', url, ...access)).toMatchObject({ code: 0 })
  return {
    home,
    file,
    holdfast,
    json,
    interrupt,
    [Symbol.asyncDispose]: async () => rmSync(home, { recursive: true }),
  }
}

test('the command sends, lists, saves and deletes files', async () => {
  await using machine = await terminal(shared.node)
  const { home, file, holdfast, json } = machine
  await json('channel', 'create', 'plans')
  const plan = file('plan.pdf', Buffer.alloc(200_000, 'plan'))
  const before = stored(shared.node.dataDir)
  // Nothing stays of a message that cannot be sent.
  for (const wrong of [[join(home, 'none')], ['--reply', '99']])
    expect(await holdfast('send', 'plans', '--file', plan, ...wrong)).toMatchObject({ code: 1 })
  await eventually('its files are gone', async () =>
    stored(shared.node.dataDir).every((id) => before.includes(id)),
  )
  await json('send', 'plans', '--file', plan)
  await json('send', 'plans', 'two of them', '--file', plan, file('empty', ''))
  const files = await json('files', 'list', 'plans')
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
  expect(await json('files', 'list', 'plans')).toHaveLength(2)
  expect(await holdfast('files', 'get', id, '--out', '-')).toMatchObject({ code: 1 })
  expect(await holdfast('files', 'get', id, '--out', copy)).toMatchObject({ code: 1 })
  expect(readdirSync(home).filter((name) => name.startsWith('copy.pdf'))).toEqual([])
})

test('regression: a download that was interrupted leaves nothing in the next file of that name', async () => {
  const { node } = shared
  await using machine = await terminal(node)
  const { home, json, interrupt } = machine
  const channel = await node.newChannel([node.owner])
  const client = await node.connect(node.owner)
  const big = await upload(node, node.owner, Buffer.alloc(60_000_000, 'big'), photo)
  const other = await upload(node, node.owner, content, photo)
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
  await using machine = await terminal(node)
  const { home, json, interrupt } = machine
  await json('channel', 'create', 'films')
  const film = join(home, 'film.mp4')
  writeFileSync(film, '')
  truncateSync(film, 200_000_000)
  const uploads = () => readdirSync(join(node.dataDir, 'uploads'))
  const before = uploads()
  const hasBegun = () => uploads().length > before.length
  const code = await interrupt(['send', 'films', '--file', film], 'SIGINT', hasBegun)
  expect({ code, uploads: uploads() }).toEqual({ code: 130, uploads: before })
  const begun = () => uploads().find((name) => !before.includes(name) && !name.includes('.')) ?? ''
  const hasContent = () => begun() !== '' && bytesOf(join(node.dataDir, 'uploads', begun())) > 100_000
  await interrupt(['send', 'films', '--file', film], 'SIGKILL', hasContent)
  const id = begun()
  await json('send', 'films', '--file', film)
  expect(await json('files', 'list', 'films')).toMatchObject([{ id, size: 200_000_000 }])
})
