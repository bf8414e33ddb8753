/** Search filters through the API, the command line and both SDKs, and at an edge node during an outage. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { cutLink, startEdge } from '../edge-harness.ts'
import { upload } from '../file-client.ts'
import { eventually, type Person, startNode, type TestNode, testPassword } from '../harness.ts'

const folder = mkdtempSync(join(tmpdir(), 'holdfast-search-'))
const [ca, password] = [join(folder, 'ca.pem'), join(folder, 'password')]
let node: TestNode
let anna: Person
let ben: Person
let ops: string

const find = async (text: string, { api } = anna) =>
  (await api.messages.search.query({ text, filters: true })).hits.map(({ body }) => body)

beforeAll(async () => {
  node = await startNode()
  writeFileSync(ca, node.ca)
  writeFileSync(password, testPassword, { mode: 0o600 })
  const { people, channels } = node.owner.api
  anna = await node.newPerson({ name: 'anna' })
  await people.add.mutate({ name: 'ben', displayName: 'Bén Øster', role: 'member', password: testPassword })
  await people.add.mutate({ name: 'ida', displayName: 'Ida Øster', role: 'member', password: testPassword })
  for (const [name, displayName] of Object.entries({ taro: '田中 太郎', jm: 'Jörg Mueller' }))
    await people.add.mutate({ name, displayName, role: 'member', password: testPassword })
  ben = await node.signIn('ben')
  ops = (await channels.create.mutate({ name: 'ops', kind: 'group', members: [anna.id, ben.id] })).id
  await channels.create.mutate({ name: 'board', kind: 'group', members: [ben.id] })
  const direct = await anna.api.channels.direct.mutate({ person: ben.id })
  const files = [await upload(node, ben, Buffer.from('wires'), { name: 'wiring.pdf' })]
  const group = await anna.api.channels.directGroup.mutate({ people: ['ben', 'ida'] })
  await ben.api.messages.post.mutate({ channel: group.id, text: 'lunch?' })
  await anna.api.messages.post.mutate({ channel: ops, text: 'pump is in:ops' })
  await ben.api.messages.post.mutate({ channel: ops, text: 'pump plan', files })
  await ben.api.messages.post.mutate({ channel: 'board', text: 'pump budget' })
  await ben.api.messages.post.mutate({ channel: direct.id, text: 'pump for you' })
  await eventually('the messages are indexed', async () => (await find('pump', ben)).length === 4)
})
afterAll(async () => {
  await node?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

test.for<[string, string[]]>([
  ['from:me', ['pump is in:ops']],
  ['pump from:@ben', ['pump for you', 'pump plan']],
  ['from:"ben oster" in:#ops', ['pump plan']],
  ['from:me from:ben in:ops', ['pump plan', 'pump is in:ops']],
  ['from:田中太郎 from:太郎 from:joerg from:Müller from:me', ['pump is in:ops']],
  ['in:@ben', ['pump for you']],
  ['in:@ida', []],
  ['in:@ida,@ben', ['lunch?']],
  ['has:file', ['pump plan']],
  ['wiring after:2020-01-01 before:2999-01-01', ['pump plan']],
  ['pump before:yesterday', []],
  ['"in:ops"', ['pump is in:ops']],
  ['pump -plan -"for you"', ['pump is in:ops']],
  ['in:ops -wiring', ['pump is in:ops']],
  ['pump on:2020-01-01', []],
  ['pump from: ben', ['pump for you', 'pump plan']],
  ['in: ops', ['pump is in:ops']],
  ['pump from: Hamburg', []],
])('%s', async ([text, bodies]) => {
  expect(await find(text)).toEqual(bodies)
})

test.for([
  ['from:nobody', 'There is no person called nobody.'],
  ['from:oster', '2 people are called oster. Use a login name, such as @ben, @ida.'],
  ['in:#board', 'You are not in a channel called board.'],
  ['in:#nowhere', 'You are not in a channel called nowhere.'],
  ['pump -from:ben', '-from: is not supported.'],
  ['on:gestern', 'on:gestern is not a valid date.'],
  ['before:2026-02-30', 'before:2026-02-30 is not a valid date.'],
] as const)('%s is rejected', async ([text, message]) => {
  await expect(find(text)).rejects.toThrow(message)
})

test('a call without `filters` searches for all of its text, and its fields narrow the filters', async () => {
  const count = async (input: Parameters<typeof anna.api.messages.search.query>[0]) =>
    (await anna.api.messages.search.query(input)).hits.length
  expect(await count({ text: 'in:ops' })).toBe(1)
  expect(await count({ text: 'pump', channel: 'ops', from: ben.id })).toBe(1)
  expect(await count({ text: 'from:me', filters: true, from: ben.id })).toBe(0)
})

test('the command line and both SDKs take filters', async () => {
  const run = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
  await run(
    'login',
    '--url',
    node.url,
    '--ca',
    ca,
    '--user',
    'anna',
    '--password-file',
    password,
    '--no-device',
  )
  expect(JSON.parse((await run('search', 'has:file after:2020-01-01', '--json')).out).body).toBe('pump plan')
  const mail = await node.newChannel([anna])
  await node.owner.api.messages.post.mutate({ channel: mail, text: 'mail from:anna bounced' })
  await eventually('the message is indexed', async () => (await find('bounced')).length === 1)
  const bodies = async (...flags: string[]) =>
    (await run('search', 'from:anna', '--json', ...flags)).out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).body)
  expect(await bodies()).toEqual(['mail from:anna bounced', 'pump is in:ops'])
  expect(await bodies('--literal')).toEqual(['mail from:anna bounced'])
  expect(await bodies('--no-literal')).toEqual(['pump is in:ops'])
  const lines = async (...args: string[]) => (await run('search', '--json', ...args)).out.trim().split('\n')
  expect(await lines('pump -plan')).toHaveLength(2)
  expect(await lines('pump -plan', '--literal')).toEqual([expect.stringContaining('pump plan')])
  expect(await lines('pump from: ben')).toHaveLength(2)
  const day = new Date(JSON.parse((await lines('lunch'))[0] ?? '').at).toLocaleDateString('sv')
  expect(await lines(`lunch on:${day}`)).toEqual([expect.stringContaining('lunch?')])
  expect(await run('search', 'in:nowhere', '--json')).toMatchObject({
    out: '',
    err: expect.stringContaining('as typed'),
  })
  for (const [text, reason] of [
    ['on:gestern', 'on:gestern is not a valid date.'],
    ['von:anna', 'von: is not a filter'],
  ] as const)
    expect(await run('search', text)).toMatchObject({
      out: 'No message contains this text.\n',
      err: expect.stringContaining(reason),
    })

  const { token } = await node.owner.api.tokens.create.mutate({ name: 'bot', channels: [ops], can: ['read'] })
  const sdk = await connect({ url: node.url, ca: node.ca, token })
  onTestFinished(() => sdk.close())
  await expect(sdk.search('from:ida')).rejects.toMatchObject({ code: 'not-found' })
  expect(await sdk.search('from:ben after:2020-01-01')).toMatchObject({
    messages: [{ text: 'pump plan', from: { name: 'Bén Øster' }, files: [{ name: 'wiring.pdf' }] }],
    more: false,
  })

  const program = `
import sys; sys.path.insert(0, sys.argv[1])
from holdfast import Client
print(Client(sys.argv[2], sys.stdin.read(), ca=sys.argv[3]).search("has:file after:2020-01-01")["hits"][0]["body"])`
  const sdkFolder = join(import.meta.dirname, '../../../../packages/api/src/sdk')
  const python = promisify(execFile)('/usr/bin/python3', ['-Bc', program, sdkFolder, node.url, ca])
  python.child.stdin?.end(token)
  expect((await python).stdout).toBe('pump plan\n')
})

test('during an outage an edge node applies the filters to stored and queued messages', async () => {
  await using edge = await startEdge(node)
  const [annaThere, benThere] = [await edge.node.signIn('anna'), await edge.node.signIn('ben')]
  const client = await edge.node.connect(benThere)
  await cutLink(edge)
  // Until the outage, the core answers searches from its own index.
  await eventually('the edge node has indexed', async () => (await find('pump', annaThere)).length === 3)
  client.send({ t: 'send', channel: ops, id: 'queued', body: 'valve queued' })
  await eventually('the message is queued', async () => (await find('valve', annaThere)).length === 1)
  expect(await find('from:ben in:ops after:2020-01-01', annaThere)).toEqual(['valve queued', 'pump plan'])
  expect(await find('from:ben in:ops -queued', annaThere)).toEqual(['pump plan'])
  expect(await find('"queued valve"', annaThere)).toEqual([])
  expect(await find('has:file', annaThere)).toEqual(['pump plan'])
  expect(await find('from:me', annaThere)).toEqual(['pump is in:ops'])
  expect(await find('valve before:2020-01-01', annaThere)).toEqual([])
})
