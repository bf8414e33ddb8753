/** examples/client.py, written from the client document alone, on Debian's Python against real nodes. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { eventually, type TestNode, testPassword } from '../harness.ts'
import { pauseProcesses } from '../lab/fault.ts'
import { sharedNode } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'

const shared = sharedNode({ policy: { deviceApproval: 'manual' } })

const clusterGuardMs = 8 * 60_000
/** Debian's own, whatever Python stands first in the PATH. */
const python = '/usr/bin/python3'
const program = join(repoRoot, 'examples/client.py')

interface Shown {
  t: string
  seq: number
  body: string
}

/** A run of the program. */
class Run {
  readonly child: ChildProcess
  readonly ended: Promise<unknown>
  /** What it has printed: a frame a line. */
  readonly frames: Shown[] = []
  stderr = ''

  constructor(args: readonly string[], input = '') {
    const child = spawn(python, [program, ...args])
    this.child = child
    this.ended = once(child, 'close')
    createInterface(child.stdout).on('line', (line) => this.frames.push(JSON.parse(line) as Shown))
    child.stderr.on('data', (chunk: Buffer) => {
      this.stderr += chunk.toString()
    })
    child.stdin.end(input)
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.ended
  }

  /** @throws Error with what it said when it ended with a failure */
  async done(): Promise<Shown[]> {
    await this.ended
    if (this.child.exitCode !== 0)
      throw new Error(`client.py ended with ${this.child.exitCode}: ${this.stderr}`)
    return this.frames
  }
}

/** One person's folder, and what runs with it. */
class PythonClient implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-python-'))
  readonly runs: Run[] = []

  run(args: readonly string[], input = ''): Run {
    const run = new Run(['--home', join(this.folder, 'home'), '--json', ...args], input)
    this.runs.push(run)
    return run
  }

  login(node: TestNode, name: string, ...more: string[]): Run {
    const ca = join(this.folder, 'ca.pem')
    writeFileSync(ca, node.ca)
    return this.run(['login', name, '--node', node.url, '--ca', ca, ...more], `${testPassword}\n`)
  }

  async send(channel: string, text: string): Promise<Shown> {
    const [ack] = await this.run(['send', channel, text]).done()
    return ack as Shown
  }

  /** Everything that `tail` has shown, in all its runs. */
  get shown(): Shown[] {
    return this.runs.flatMap((run) => (run.child.spawnargs.includes('tail') ? run.frames : []))
  }

  /** Where the next run of `tail` continues. It is saved just after the entries are printed. */
  savedPosition(channel: string): number {
    return JSON.parse(readFileSync(join(this.folder, 'home/places.json'), 'utf8'))[1][channel]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const run of this.runs) await run.stop()
    rmSync(this.folder, { recursive: true })
  }
}

const numbers = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i)

test('it enrols its device, talks with others, and goes on after a crash of the node and its own, with nothing lost or doubled', async () => {
  const { node } = shared
  await using ada = new PythonClient()
  const { owner } = node
  const person = await node.newPerson({ name: 'ada' })
  const { id: channel } = await owner.api.channels.create.mutate({
    name: 'ops',
    kind: 'group',
    members: [person.id],
  })

  const login = ada.login(node, 'ada', '--device', 'Ward display')
  const device = await eventually('the device waits for approval', async () => {
    const { rows } = await owner.api.devices.list.query({})
    return rows.find(({ name, status }) => name === 'Ward display' && status === 'pending')
  })
  await owner.api.devices.approve.mutate({ id: device.id })
  await login.done()

  const sdk = node.sdk(owner)
  const say = (from: number, to: number) =>
    Promise.all(numbers(from, to).map((n) => sdk.send(channel, `message ${n}`)))
  await say(1, 250)
  const tail = ada.run(['tail'])
  await eventually('it has what was there before', async () => ada.shown.length >= 250)
  expect(await ada.send('ops', 'Gate 4 is open')).toMatchObject({ t: 'ack', channel, seq: 251 })
  await say(252, 260)

  await node.kill('SIGKILL')
  const waiting = [ada.send('ops', 'sent while the node was away'), say(262, 300)]
  await node.startAgain()
  await Promise.all(waiting)
  await eventually('it has all after the crash of the node', async () => ada.savedPosition(channel) === 300)
  await tail.stop()
  await say(301, 320)
  ada.run(['tail'])
  await eventually('it goes on where it was', async () => ada.shown.length >= 320)

  const { entries } = await owner.api.messages.page.query({ channel, limit: 200 })
  expect(ada.shown.map(({ t, seq }) => `${t} ${seq}`)).toEqual(numbers(1, 320).map((seq) => `entry ${seq}`))
  expect(ada.shown.slice(-200).map(({ body }) => body)).toEqual(entries.map(({ body }) => body))
  await eventually('its marks have arrived', async () => {
    const receipts = await owner.api.messages.marks.query({ channel })
    return receipts.find(({ name }) => name === 'ada')?.delivered === 320
  })

  await owner.api.people.endSessions.mutate({ id: person.id })
  const last = ada.runs.at(-1) as Run
  await last.ended
  expect([last.child.exitCode, last.stderr]).toEqual([1, expect.stringContaining('(session-ended)')])
})

test('it asks for what it was too slow for, and goes back with a node that was set back', async () => {
  const { node } = shared
  await using ada = new PythonClient()
  const person = await node.newPerson()
  const members = [person.id]
  const { id: channel } = await node.owner.api.channels.create.mutate({
    name: 'yard',
    kind: 'group',
    members,
  })
  await ada.login(node, person.name).done()
  const tail = ada.run(['tail'])
  const sdk = node.sdk(node.owner)
  await sdk.send(channel, 'first')
  await eventually('it is live', async () => ada.shown.length === 1)

  // Twice what the sockets (4 MB, tcp_wmem in tcp(7)) and the node's queue hold.
  const count = 320
  await using pause = pauseProcesses([tail.child.pid ?? 0])
  const large = 'x'.repeat(limits.bodyBytes)
  await Promise.all(numbers(2, count).map(() => sdk.send(channel, large)))
  await pause.heal()
  await eventually('it has all of it', async () => ada.shown.length >= count)
  sdk.close()

  await node.stop()
  const copy = `${node.dataDir}-before`
  cpSync(node.dataDir, copy, { recursive: true })
  await node.startAgain()
  for (const text of ['lost', 'lost too']) await ada.send('yard', text)
  await eventually('it has what will be lost', async () => ada.shown.length >= count + 2)
  await node.kill('SIGKILL')
  rmSync(node.dataDir, { recursive: true })
  renameSync(copy, node.dataDir)
  await node.startAgain()
  await ada.send('yard', 'another past')
  await eventually('it has what is there now', async () => ada.shown.length >= count + 4)
  expect(ada.shown.map(({ t, seq }) => `${t} ${seq}`)).toEqual([
    ...numbers(1, count + 2).map((seq) => `entry ${seq}`),
    'undone undefined',
    `entry ${count + 1}`,
  ])
  expect(ada.shown.at(-2)).toEqual({ t: 'undone', channel, from: count + 1, to: count + 2 })
  expect(ada.shown.at(-1)).toMatchObject({ body: 'another past' })
})

test('it leaves a node that dies, and one that can store nothing', {
  tags: 'full',
  timeout: clusterGuardMs,
}, async () => {
  await using cluster = await startCluster(3)
  const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
  const person = await first.newPerson({ name: 'ada' })
  const members = [person.id]
  const { id } = await first.owner.api.channels.create.mutate({ name: 'ops', kind: 'group', members })
  await first.sdk(first.owner).send(id, 'welcome')
  await cluster.settled()
  await using ada = new PythonClient()
  await using other = new PythonClient()
  // Each begins at the node of its login.
  await Promise.all([ada.login(second, 'ada').done(), other.login(third, 'ada').done()])
  for (const client of [ada, other]) client.run(['tail'])
  const texts = ['welcome']
  const arrives = async (client: PythonClient, text: string) => {
    await client.send('ops', text)
    texts.push(text)
    await eventually(`both have ${text}`, async () =>
      [ada, other].every(({ shown }) => shown.length === texts.length),
    )
  }
  await arrives(ada, 'one')

  await second.kill('SIGKILL')
  await arrives(ada, 'two')
  await second.startAgain()
  await cluster.settled()

  // A member without its etcd learns of no new messages.
  const etcd = Number(readFileSync(join(third.dataDir, 'etcd/etcd.pid'), 'utf8'))
  await using _paused = pauseProcesses([etcd])
  await arrives(ada, 'three')
  await arrives(other, 'four')
  for (const { shown } of [ada, other])
    expect(shown.map(({ seq, body }) => `${seq} ${body}`)).toEqual(texts.map((text, i) => `${i + 1} ${text}`))
})
