/** The SDK as a programmer of a facility gets it: from the node, into an empty project, without internet. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { connect, type Message } from '@holdfast/api/sdk/node'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { eventually, type Person, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { tempFolder } from '../terminal.ts'

const shared = sharedNode()
const python = '/usr/bin/python3'

const sdk = '@holdfast/client'
const typed = `
import { connect, fileStore, type HoldfastError, type Message, type Stored } from '${sdk}'
const bot = await connect({ url: ['https://a:7443'], token: 't', ca: 'pem', store: fileStore('x') })
const stored: Stored = await bot.send('alarms', 'hot', { priority: 'urgent', signal: AbortSignal.timeout(1000) })
bot.onMessage(/(\\d+)/, (message: Message, match) => message.reply(match[1] ?? ''))
for await (const { text, from, files } of bot.messages()) console.log(text.length, from.name, stored.seq, files[0]?.name)
const id: string = await bot.upload(new Uint8Array(9), { name: 'nine' })
for await (const piece of bot.download(id)) console.log(piece.length)
export const codeOf = (error: HoldfastError): string => error.code
// @ts-expect-error: there is no such priority
await bot.send('alarms', 'hot', { priority: 'hot' })
`

const sender = `
import { readFileSync } from 'node:fs'
import { connect } from '${sdk}'
const [url, token, channel] = process.argv.slice(2)
const program = await connect({ url, token, ca: readFileSync('ca.pem', 'utf8') })
await program.send(channel, 'from Node ' + process.versions.node)
await program.close()
`

const examples = join(repoRoot, 'examples')
/** Examples that have been started, for names that differ. */
const programs: string[] = []

/** An empty project with the package of the node. */
async function project(file?: string): Promise<string> {
  const { node } = shared
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-project-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const page = await node.http().call('/sdk/')
  const [archive = ''] = /holdfast-client-[\d.]+\.tgz/.exec(page.body) ?? []
  writeFileSync(join(folder, 'ca.pem'), node.ca)
  writeFileSync(join(folder, 'package.json'), '{"type":"module","private":true}')
  execFileSync('npm', ['install', '--no-audit', '--cafile', 'ca.pem', `${node.url}/sdk/${file ?? archive}`], {
    cwd: folder,
  })
  return folder
}

let installed: string | undefined
afterAll(() => installed && rmSync(installed, { recursive: true }))

/** The same as `project()`, but npm runs only once. */
async function copyOfProject(): Promise<string> {
  if (installed === undefined) {
    const first = await project()
    installed = mkdtempSync(join(tmpdir(), 'holdfast-project-'))
    cpSync(first, installed, { recursive: true })
  }
  const folder = tempFolder()
  cpSync(installed, folder, { recursive: true })
  return folder
}

async function bot(channel: string, name: string) {
  return shared.node.owner.api.tokens.create.mutate({ name, channels: [channel], can: ['read', 'post'] })
}

test('the package fits into an empty project with strict TypeScript', async () => {
  const { node } = shared
  const folder = await project()
  writeFileSync(join(folder, 'bot.ts'), typed)
  const compilerOptions = {
    ...{ strict: true, exactOptionalPropertyTypes: true, noUncheckedIndexedAccess: true },
    ...{ skipLibCheck: false, target: 'es2022', module: 'nodenext', noEmit: true, types: [] },
  }
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['bot.ts'] }))
  const tsc = join(repoRoot, 'node_modules/.bin/tsc')
  expect(execFileSync(tsc, ['-p', folder], { encoding: 'utf8' })).toBe('')
  const listed = execFileSync('npm', ['ls', '--all', '--parseable'], { cwd: folder, encoding: 'utf8' })
  expect(listed.trim().split('\n')).toHaveLength(2)

  writeFileSync(join(folder, 'sender.js'), sender)
  const channel = await node.newChannel([])
  const { token } = await bot(channel, 'sender')
  execFileSync(process.execPath, ['sender.js', node.url, token, channel], { cwd: folder })
  const { entries } = await node.owner.api.messages.page.query({ channel })
  expect(entries.map(({ body }) => body)).toEqual([`from Node ${process.versions.node}`])
})

/** A program of the examples in `folder`, once it is connected. */
async function start(folder: string, command: string, args: string[]): Promise<ChildProcess> {
  const child = spawn(command, [...args, shared.node.url], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  if (command !== python) await new Promise((resolve) => createInterface(child.stdout).once('line', resolve))
  return child
}

/** The project of an example, as a program in a channel with somebody. */
async function ponger(example: string) {
  const { node } = shared
  const folder = await copyOfProject()
  cpSync(join(examples, example), join(folder, example))
  writeFileSync(join(folder, 'holdfast.py'), (await node.http().call('/sdk/holdfast.py')).body)
  const anna = await node.newPerson({ name: `anna-${programs.length}` })
  const channel = await node.newChannel([anna])
  const name = `ponger-${programs.push(example)}`
  writeFileSync(join(folder, 'token'), `${(await bot(channel, name)).token}\n`)
  return { folder, anna, channel, name }
}
const pongers = [
  [process.execPath, 'bot.js'],
  [python, 'bot.py'],
]

test.each(pongers)(
  'regression: %s %s answers what came while it was away, also from somebody new, and nothing from before it first ran',
  async (command = '', example = '') => {
    const { folder, anna, name } = await ponger(example)
    const source = join(folder, example)
    writeFileSync(source, readFileSync(source, 'utf8').replace(', begin="oldest"', ''))
    const ping = async ({ api }: Person, text: string) => {
      const { id: channel } = await api.channels.direct.mutate({ person: name })
      await api.messages.post.mutate({ channel, text: `ping ${text}` })
      return async () => {
        const { entries } = await api.messages.page.query({ channel })
        return entries.flatMap(({ body }) => /^pong (\w+)/.exec(body)?.[1] ?? [])
      }
    }
    await ping(anna, 'before')
    const first = await start(folder, command, [example])
    await expect.poll(() => globSync(join(folder, 'bot.{json,state}'))).toHaveLength(1)
    first.kill('SIGKILL')
    const answers = [await ping(anna, 'away'), await ping(await shared.node.newPerson(), 'away')]
    await start(folder, command, [example])
    for (const each of answers) await expect.poll(each).toEqual(['away'])
  },
)

test.each(pongers)(
  '%s %s answers each message once, through kills of the node and its own',
  async (command = '', example = '') => {
    const { node } = shared
    const { folder, anna, channel } = await ponger(example)
    const first = await start(folder, command, [example])
    const client = node.sdk(anna)
    const ask = (from: number, to: number) =>
      Promise.all(
        Array.from({ length: to - from }, (_, i) => client.send(channel, `ping ${from + i} größer 🚢`)),
      )
    const answers = async () => {
      const { entries } = await client.history(channel, { limit: 200 })
      return entries.flatMap(({ body }) => /^pong (\d+) größer 🚢/.exec(body)?.[1] ?? [])
    }
    const all = (count: number) =>
      eventually(`${count} answers`, async () => (await answers()).length >= count)
    await ask(0, 20)
    await node.kill('SIGKILL')
    await node.startAgain()
    await all(10)
    first.kill('SIGKILL')
    await ask(20, 40)
    await start(folder, command, [example])
    await all(40)
    await client.send(channel, 'ping 40 größer 🚢')
    await all(41)
    expect(await answers()).toEqual(Array.from({ length: 41 }, (_, n) => String(n)))
  },
)

test('a program waits for its node, and a wrong token is an error that says so', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const { token } = await node.owner.api.tokens.create.mutate({
    name: 'bot',
    channels: [channel],
    can: ['post'],
  })
  const told: string[] = []
  const onError = ({ message }: Error) => told.push(message)
  const options = { url: node.url, ca: node.ca, onError }
  // Another one, and one that was not copied whole.
  for (const wrong of [`hf_${'A'.repeat(43)}`, token.slice(0, -1)])
    await expect(connect({ ...options, token: wrong })).rejects.toMatchObject({
      code: 'session-ended',
      message: expect.stringContaining('This token'),
    })
  const givenUp = new AbortController()
  const giveUp = (error: Error) => {
    onError(error)
    givenUp.abort()
  }
  await expect(connect({ url: node.url, onError: giveUp, token, signal: givenUp.signal })).rejects.toThrow()
  expect(told.at(-1)).toContain("the CA to trust is at the node's /ca.pem")
  await node.stop()
  await expect(connect({ ...options, token, signal: AbortSignal.timeout(300) })).rejects.toThrow(
    /timeout|aborted/i,
  )
  const connecting = connect({ ...options, token })
  await eventually('the program is told what it waits for', async () => told.at(-1)?.includes('ECONNREFUSED'))
  await node.startAgain()
  const bot = await connecting
  const { seq } = await bot.send(bot.channels[0]?.name ?? '', 'here')
  expect(seq).toBeGreaterThan(0)
  const lost = bot.send('nowhere', 'x')
  await expect(lost).rejects.toThrow(HoldfastError)
  await expect(lost).rejects.toThrow(`Its channels: ${bot.channels[0]?.name}`)
  await bot.close()
  expect(bot.status.state).toBe('closed')
})

test('a program sends files and reads them, also when its node is killed meanwhile', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const program = async (name: string) => {
    const made = await node.owner.api.tokens.create.mutate({
      name,
      channels: [channel],
      can: ['read', 'post'],
    })
    const connected = await connect({ url: node.url, ca: node.ca, token: made.token })
    onTestFinished(() => connected.close())
    return connected
  }
  const [camera, wall] = [await program('camera'), await program('wall')]
  const contents = [0, 5, 512 * 1024, 20_000_000].map((size) => randomBytes(size))
  const seen = new Promise<Message>((resolve) => wall.onMessage(resolve))
  let killed: Promise<unknown> | null = null
  const onProgress = (sent: number) => {
    if (sent >= 8_000_000) killed ??= node.kill('SIGKILL').then(() => node.startAgain())
  }
  const files: string[] = []
  for (const [n, content] of contents.entries())
    files.push(await camera.upload(new Blob([content]), { name: `Bild ${n} größer.jpg`, onProgress }))
  expect(killed).not.toBeNull()
  await camera.send(channel, 'the gate', { files })
  const message = await seen
  expect(message.files.map(({ name, size }) => [name, size])).toEqual(
    contents.map(({ length }, n) => [`Bild ${n} größer.jpg`, length]),
  )
  for (const [n, { id }] of message.files.entries()) {
    const pieces: Uint8Array[] = []
    for await (const piece of wall.download(id)) pieces.push(piece)
    expect(Buffer.concat(pieces).equals(contents[n]!)).toBe(true)
  }
  await expect(wall.download('f_00000000000000000000').next()).rejects.toMatchObject({ code: 'not-found' })
  const cancel = new AbortController()
  const cancelled = { name: 'cancelled', signal: cancel.signal, onProgress: () => cancel.abort() }
  await expect(camera.upload(contents[3]!, cancelled)).rejects.toThrow()
  expect(await node.owner.api.storedFiles.nodes.query()).toMatchObject([{ state: { uploads: [] } }])
})

test('holdfast.py sends a picture', async () => {
  const { node } = shared
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-python-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const content = randomBytes(5_000_000)
  const script = `import sys, holdfast
client = holdfast.Client(sys.argv[1], token=sys.argv[2], ca="ca.pem")
client.send(sys.argv[3], "the gate", files=[client.upload("Tor größer.jpg"), client.upload("empty")])`
  const files = { 'Tor größer.jpg': content, empty: '', 'ca.pem': node.ca, 'camera.py': script }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  writeFileSync(join(folder, 'holdfast.py'), (await node.http().call('/sdk/holdfast.py')).body)
  const channel = await node.newChannel([])
  const { token } = await bot(channel, 'python-camera')
  execFileSync(python, ['camera.py', node.url, token, channel], { cwd: folder })
  const { entries } = await node.owner.api.messages.page.query({ channel })
  const [picture, empty] = entries[0]?.files ?? []
  expect(picture).toMatchObject({ name: 'Tor größer.jpg', size: content.length, type: 'image/jpeg' })
  expect(empty).toMatchObject({ name: 'empty', size: 0 })
  const { headers } = await node.http().call(`/files/${picture?.id}`, {
    method: 'HEAD',
    headers: { authorization: `Bearer ${token}`, 'want-repr-digest': 'sha-256=10' },
  })
  const sum = createHash('sha256').update(content).digest('base64')
  expect(headers['repr-digest']).toBe(`sha-256=:${sum}:`)
})

test('a session of a program with a password is renewed when it ends', async () => {
  const { node } = shared
  const service = await node.newPerson({ name: 'old-bot', kind: 'service' })
  const channel = await node.newChannel([service])
  const user = { name: service.name, password: testPassword }
  const program = await connect({ url: node.url, ca: node.ca, user })
  onTestFinished(() => program.close())
  const heard: string[] = []
  program.onMessage(({ text }) => heard.push(text))
  const chat = node.sdk(node.owner)
  await chat.send(channel, 'before')
  await eventually('the first message', async () => heard.length === 1)
  await node.owner.api.people.endSessions.mutate({ id: service.id })
  await chat.send(channel, 'after')
  await eventually('the second message', async () => heard.length === 2)
  expect(heard).toEqual(['before', 'after'])
  const wrong = connect({ url: node.url, ca: node.ca, user: { ...user, password: 'not it' } })
  await expect(wrong).rejects.toMatchObject({ code: 'wrong-credentials' })
})

test.for(['', '-0.2.0', '-0.3.0'])('holdfast-client%s installs from the node and posts', async (suffix) => {
  const { node } = shared
  const folder = await project(`holdfast-client${suffix}.tgz`)
  const channel = await node.newChannel([])
  const { token } = await bot(channel, `address${suffix.replaceAll('.', '')}`)
  const program = `import { connect } from '@holdfast/client'
    const { channel, ...options } = JSON.parse(process.env.OPTIONS)
    const holdfast = await connect(options)
    await holdfast.send(channel, 'hello')
    await holdfast.close()`
  const env = { OPTIONS: JSON.stringify({ url: node.url, ca: node.ca, token, channel }) }
  execFileSync(process.execPath, ['--input-type=module', '--eval', program], { cwd: folder, env })
  expect((await node.owner.api.messages.page.query({ channel })).entries.at(-1)?.body).toBe('hello')

  const path = `/sdk/holdfast-client${suffix}.js`
  const { body, headers } = await node.http().call(path)
  expect(body).toBe(readFileSync(join(folder, 'node_modules/@holdfast/client/browser.js'), 'utf8'))
  expect(headers['cache-control']).toBe('no-cache')
  expect(await node.http().call(path, { headers: { 'if-none-match': String(headers.etag) } })).toMatchObject({
    status: 304,
    headers: { 'access-control-allow-origin': '*' },
  })
})
