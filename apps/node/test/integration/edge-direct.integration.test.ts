/** Direct conversations that start at an edge node during an outage. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { newRecoveryKey } from '../../src/services/operations/backup/recovery-key.ts'
import { bodiesAt, courierWith, startEdge } from '../edge-harness.ts'
import { eventually, type Person, startNode, type TestNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { nextId, type RawClient } from '../raw-client.ts'

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-direct-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

async function queue(client: RawClient, channel: string, body: string): Promise<string> {
  const id = nextId()
  client.send({ t: 'send', channel, id, body })
  await client.next('pending', (frame) => frame.id === id)
  return id
}

const open = async (from: Person, person: string) => (await from.api.channels.direct.mutate({ person })).id

async function commandLine(node: TestNode, user: string) {
  const folder = newFolder()
  const [ca, password] = [join(folder, 'ca.pem'), join(folder, 'password')]
  writeFileSync(ca, node.ca)
  writeFileSync(password, testPassword, { mode: 0o600 })
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await holdfast(args, { env: { XDG_CONFIG_HOME: folder } })
    expect(code, stderr).toBe(0)
    return stdout
  }
  const login = () => run('login', '--url', node.url, '--user', user, '--password-file', password, '--ca', ca)
  await login()
  return { run, login }
}

test('messages are stored once and in order in the channel of their pair, by link and by courier', {
  timeout: 180_000,
}, async () => {
  await using core = await startNode({ policy: { deviceApproval: 'auto' } })
  const add = (name: string) => core.newPerson({ name })
  const [annAtCore, boAtCore] = [await add('ann'), await add('bo'), await add('cy'), await add('di')]
  await using edge = await startEdge(core, { channels: [await core.newChannel([annAtCore])] })
  const [ann, bo] = [await edge.node.signIn('ann'), await edge.node.signIn('bo')]
  const { run, login } = await commandLine(edge.node, 'ann')
  let bos = await edge.node.connect(bo)
  edge.line.cut()
  await bos.next('notice', ({ code }) => code === 'home')

  // In a session that the site opened, the device signs the message with its channel's id.
  await login()
  expect(JSON.parse(await run('send', '@bo', 'first', '--json'))).toMatchObject({ pending: true })
  const { channel } = await bos.next('pending', ({ body }) => body === 'first')
  expect(bos.all('channel')).toMatchObject([{ change: 'added', channel: { id: channel, provisional: true } }])
  expect(await open(bo, 'ann')).toBe(channel)
  await queue(bos, channel, 'second')
  await expect(open(ann, 'nobody')).rejects.toThrow('There is no person nobody')
  const [withCy, unused] = [await open(bo, 'cy'), await open(bo, 'di')]
  await queue(bos, withCy, 'to another site')
  // The core creates the same channel meanwhile.
  expect(await open(boAtCore, 'ann')).toBe(channel)
  await (await core.connect(boAtCore)).say(channel, 'at the core')

  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  bos = await edge.node.connect(bo)
  const anns = await edge.node.connect(ann)
  await bos.next('pending', (frame) => frame.body === 'first' && frame.channel === channel)
  const last = await queue(anns, channel, 'third')
  edge.line.repair()
  expect(await anns.next('ack', ({ id }) => id === last)).toMatchObject({ channel, seq: 4 })
  await bos.say(channel, 'with the link')
  const all = ['1 at the core', '2 first', '3 second', '4 third', '5 with the link']
  expect(await bodiesAt(core, boAtCore, channel)).toEqual(all)
  await anns.next('entry', ({ seq }) => seq === 5)
  expect(anns.all('entry').map(({ seq, body }) => `${seq} ${body}`)).toEqual(all)
  const changes = anns.all('channel').filter((frame) => frame.channel.id === channel)
  expect(changes.map(({ change }) => change)).toEqual(['added'])
  expect(await bodiesAt(core, boAtCore, withCy)).toEqual(['1 to another site'])
  // A conversation without messages stays usable.
  expect(await bos.say(unused, 'after the outage')).toMatchObject({ channel: unused, seq: 1 })
  const listed = async (person: Person) => (await edge.node.connect(person)).all('ready')[0]?.channels ?? []
  expect((await listed(bo)).map(({ peer, provisional }) => [peer?.name, provisional]).sort()).toEqual(
    ['ann', 'cy', 'di'].map((name) => [name, undefined]),
  )

  const live = await edge.node.connect(ann)
  edge.line.cut()
  await live.next('notice', ({ code }) => code === 'home')
  const carried = await open(ann, 'cy')
  await queue(live, carried, 'by courier')
  const courier = courierWith(join(newFolder(), 'courier'))
  await courier('export', edge.node)
  expect(await courier('import', core)).toMatchObject({ entries: 1, refused: 0 })
  // The site has not seen the answer, so the next file repeats the first message.
  await queue(live, carried, 'by the next courier')
  await courier('export', edge.node)
  expect(await courier('import', core)).toMatchObject({ entries: 2, refused: 0 })
  await courier('import', edge.node)
  for (const [node, person] of [
    [core, annAtCore],
    [edge.node, ann],
  ] as const)
    expect(await bodiesAt(node, person, carried)).toEqual(['1 by courier', '2 by the next courier'])
})

test('an undelivered message names its addressee after a restore has lost the channel, and is posted there', {
  timeout: 180_000,
}, async () => {
  await using core = await startNode()
  const [, { id: boId }] = [await core.newPerson({ name: 'ann' }), await core.newPerson({ name: 'bo' })]
  await using edge = await startEdge(core)
  const ann = await edge.node.signIn('ann')
  const { backups } = core.owner.api
  const { secret, ...key } = await newRecoveryKey()
  await backups.setKey.mutate({ version: 0, ...key })
  await backups.create.mutate()
  const { file } = await eventually('the backup', async () => (await backups.list.query()).files[0])
  const { id: channel, title } = await ann.api.channels.direct.mutate({ person: 'bo' })
  await (await edge.node.connect(ann)).say(channel, 'after the backup', { format: 'markdown' })
  await core.stop()
  const [dataDir, keyFile] = [newFolder(), join(newFolder(), 'key')]
  writeFileSync(keyFile, secret, { mode: 0o600 })
  const backup = join(core.dataDir, 'backups', file)
  const restore = await holdfast(['backup', 'restore', backup, '--data', dataDir, '--key-file', keyFile])
  expect(restore).toMatchObject({ code: 0 })
  await using restored = await startNode({ dataDir, port: core.port, setUp: false })
  await restored.start({ signInOwner: true })
  // This one takes the lost channel's number.
  await open(restored.owner, boId)

  const { messages } = (await restored.signIn('ann')).api
  const { id, ...undelivered } = await eventually(
    'the message returns',
    async () => (await messages.setAside.query())[0],
  )
  expect(undelivered).toMatchObject({ body: 'after the backup', channelTitle: title })
  expect(await messages.settle.mutate({ ids: [id], post: true })).toEqual({ refused: [] })
  expect((await messages.page.query({ channel })).entries).toMatchObject([{ data: { format: 'markdown' } }])
  const bo = await edge.node.signIn('bo')
  await expect.poll(() => bodiesAt(edge.node, bo, channel)).toEqual(['1 after the backup'])
})
