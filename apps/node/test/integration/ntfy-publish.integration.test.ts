/** Publishing with the real ntfy client, and a comparison with the real ntfy server. Both come from conda-forge. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createNodeFetch } from '@holdfast/api/client/node'
import { expect, onTestFinished, test } from 'vitest'
import { freePort } from '../free-ports.ts'
import { eventually } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { caFile, tempFolder } from '../terminal.ts'

const run = promisify(execFile)
const ntfy = join(repoRoot, '.tools/conda/bin/ntfy')
const shared = sharedFacility()
const basic = (password: string) => `Basic ${btoa(`tool:${password}`)}`

async function topic(name: string) {
  const { api } = shared.node.owner
  const { id: channel } = await api.channels.create.mutate({ name, kind: 'group' })
  const { token } = await api.tokens.create.mutate({
    name: `${name}-tool`,
    channels: [channel],
    can: ['post'],
  })
  const messages = async () =>
    (await api.messages.page.query({ channel })).entries.filter(({ kind }) => kind === 'text')
  return { token, messages }
}

const ask = (path: string, init: RequestInit) =>
  createNodeFetch({ ca: shared.node.ca })(`${shared.node.url}${path}`, init)

test('ntfy publish posts with a token or a password', async () => {
  // The console has a page of this name.
  const { token, messages } = await topic('alerts')
  const config = join(tempFolder(), 'client.yml')
  writeFileSync(config, `default-host: ${shared.node.url}\n`)
  const env = { SSL_CERT_FILE: caFile(shared.node) }
  const publish = (flags: string[], text: string, query = '') =>
    run(ntfy, ['publish', '--config', config, ...flags, `${shared.node.url}/alerts${query}`, text], { env })
  const details = ['--title', 'Kühlung', '--tags', 'fire,pump', '--click', 'https://scada.internal/3']
  const { stdout } = await publish(['--token', token, '--priority', 'high', ...details], 'Pump 3 is hot')
  expect(JSON.parse(stdout)).toMatchObject({
    event: 'message',
    topic: 'alerts',
    title: 'Kühlung',
    priority: 4,
  })
  await publish(['--user', `anyone:${token}`, '--markdown'], '**Fire**', '?ack=10m&key=fire')
  await expect(publish(['--token', 'hf_wrong'], 'lost')).rejects.toThrow('40101')
  await expect(publish(['--token', token, '--delay', '1h'], 'lost')).rejects.toThrow('Scheduled delivery')
  expect(await messages()).toMatchObject([
    { body: 'Kühlung\nPump 3 is hot\nTags: fire, pump\nhttps://scada.internal/3', priority: 'high' },
    {
      body: '**Fire**',
      priority: 'urgent',
      data: { format: 'markdown', alarmKey: 'fire', ack: { withinMs: 600_000, from: 'any' } },
    },
  ])
  const photo = join(tempFolder(), 'gate.jpg')
  writeFileSync(photo, Buffer.alloc(3_000_000, 0xff))
  await publish(['--token', token, '--file', photo], 'Motion')
  expect((await messages()).at(-1)).toMatchObject({ body: 'Motion\n[File not stored: gate.jpg]' })
})

/** @returns the URL of a server on which the user `tool` may publish to one topic */
async function startNtfy(name: string, password: string): Promise<string> {
  const folder = tempFolder()
  const [config, authFile] = [join(folder, 'server.yml'), join(folder, 'auth.db')]
  const address = `127.0.0.1:${await freePort()}`
  writeFileSync(
    config,
    JSON.stringify({ 'listen-http': address, 'auth-file': authFile, 'auth-default-access': 'deny-all' }),
  )
  const child = spawn(ntfy, ['serve', '--config', config], { stdio: 'ignore', env: {} })
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await closed
  })
  await eventually('ntfy', async () => (await fetch(`http://${address}/v1/health`).catch(() => null))?.ok)
  await run(ntfy, ['user', '--config', config, 'add', 'tool'], { env: { NTFY_PASSWORD: password } })
  await run(ntfy, ['access', '--config', config, 'tool', name, 'write'], { env: {} })
  return `http://${address}`
}

test('the answers equal those of the ntfy server', async () => {
  const pumps = uniqueName('pumps')
  const { token } = await topic(pumps)
  const reference = await startNtfy(pumps, token)
  const authorization = basic(token)
  const post = (body: string, headers = {}) => ({
    method: 'POST',
    body,
    headers: { authorization, ...headers },
  })
  const all = {
    title: 'T',
    message: 'a\nb',
    priority: 5,
    tags: ['x', 'y'],
    click: 'https://a.internal',
    markdown: true,
  }
  const requests: [string, RequestInit][] = [
    [`/${pumps}`, post(' hot\n')],
    [`/${pumps}`, { ...post('hot', { t: 'T', prio: 'max', ta: 'a, b', md: 'yes' }), method: 'PUT' }],
    [
      `/${pumps}?title=query&p=2&m=unused`,
      post('hot', { 'x-title': '=?UTF-8?B?S8O8aGx1bmc=?=', priority: 'u=3, i' }),
    ],
    [
      `/${pumps}`,
      post('', { 'x-message': 'a\\nb', title: '=?utf-8?Q?K=C3=BChl_3?=', 'content-type': 'text/markdown' }),
    ],
    ['/', post(JSON.stringify({ topic: pumps, ...all }))],
    [`/${pumps}/trigger`, { headers: { authorization } }],
    [`/${pumps}/send?message=hot&tags=a`, { headers: { authorization } }],
    [`/${pumps}/publish?m=hot&auth=${Buffer.from(authorization).toString('base64url')}`, {}],
    [`/${pumps}`, { method: 'POST', body: 'no credential' }],
    [`/${pumps}`, post('hot', { authorization: basic('wrong') })],
    ['/other', post('hot')],
    [`/${pumps}?priority=9`, post('hot')],
    ['/', post('{')],
    ['/', post('{"message": "no topic"}')],
  ]
  const summary = async (response: Response) => {
    const {
      id,
      time,
      error,
      expires: _,
      link: __,
      ...fields
    } = (await response.json()) as Record<string, unknown>
    return { status: response.status, ...fields, shape: [String(id).length, typeof time, typeof error] }
  }
  for (const [path, init] of requests)
    expect
      .soft(await summary(await ask(path, init)), path)
      .toEqual(await summary(await fetch(reference + path, init)))
})

test('an invalid topic is refused with the rule for topics', async () => {
  const headers = { authorization: `Bearer ${(await topic(uniqueName('cranes'))).token}` }
  for (const name of ['a'.repeat(65), 'pump.3', 'T%C3%BCr'])
    for (const [method, path] of [
      ['POST', `/${name}`],
      ['PUT', `/${name}`],
      ['GET', `/${name}/publish`],
    ] as const) {
      const { body } = await shared.node.http().call(path, { method, headers })
      expect(JSON.parse(body)).toEqual({
        code: 40009,
        http: 400,
        error: expect.stringContaining('1 to 64 letters'),
      })
    }
})

test("sessions, cookies and other sites cannot publish, and the node's own paths keep their answers", async () => {
  const gates = uniqueName('gates')
  const { token, messages } = await topic(gates)
  const { token: session } = shared.node.owner
  const status = async (path: string, headers: Record<string, string>, method = 'POST') =>
    (await ask(path, { method, headers })).status
  const authorization = `Bearer ${token}`
  expect(await status(`/${gates}`, { cookie: `__Host-holdfast=${session}` })).toBe(403)
  expect(await status(`/${gates}`, { authorization: `Bearer ${session}` })).toBe(403)
  expect(await status(`/${gates}`, { authorization: basic(token), origin: 'https://other.internal' })).toBe(
    403,
  )
  expect(await status(`/${gates}/trigger`, { authorization }, 'HEAD')).toBe(404)
  expect(await status('/healthz', { authorization })).toBe(405)
  expect(await status('/', {})).toBe(405)
  expect(await messages()).toEqual([])
  expect(await status(`/${gates}/trigger?auth=${token}`, {}, 'GET')).toBe(200)
  expect(await messages()).toMatchObject([{ body: 'triggered' }])
})
