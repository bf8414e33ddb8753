/** The commands about a cluster, as an operator types them, over real nodes on loopback. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ClusterMember, ClusterView, RecoveryPlan } from '@holdfast/api/contract/cluster'
import { openDatabase } from '@holdfast/db'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newPorts, portFlags, TestNodes } from '../../../test/cluster-harness.ts'
import { command } from '../../../test/command.ts'
import { freePort } from '../../../test/free-ports.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../../../test/harness.ts'
import { changeClusterDb, type Finished, holdfast } from '../../../test/node-process.ts'
import { goOnAlone } from '../../machine/console/lost-majority.ts'
import { LocalNode } from '../../machine/local-node.ts'
import { appliancePaths } from '../../machine/paths.ts'

const address = '127.0.0.1'
/** Hang guard: several nodes start and join within one test. */
const guardMs = 240_000

let folder: string
let cluster: TestNodes

/** These ask for the password again five minutes after the login, and this file may take longer. */
const proven = new Set(['create', 'invite', 'add', 'remove', 'leave', 'recover'])

/** The command, with the owner's login. */
function run(...args: string[]): Promise<Finished> {
  const proof = proven.has(args[1] ?? '') ? ['--password-file', join(folder, 'password')] : []
  return holdfast([...args, ...proof], { env: { XDG_CONFIG_HOME: join(folder, 'home') } })
}

/** `holdfast cluster status`, as soon as it says so: it shows the last five seconds, and a leader may change at any time. */
async function statusSays(expected: RegExp, ...args: string[]): Promise<Finished> {
  let output: Finished | undefined
  const look = async () => {
    output = await run('cluster', 'status', ...args)
    return output.stdout
  }
  await expect.poll(look, { timeout: 60_000, interval: 300 }).toMatch(expected)
  return output as Finished
}

async function done(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await run(...args)
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.not.stringMatching(/^holdfast:/m) })
  return stdout
}

async function json<T>(...args: string[]): Promise<T> {
  return JSON.parse(await done(...args, '--json')) as T
}

const refused = (message: RegExp | string) => ({
  code: 1,
  stderr: typeof message === 'string' ? `holdfast: ${message}\n` : expect.stringMatching(message),
})

const status = (node: TestNode = cluster.first): Promise<ClusterView> => cluster.view(node)

async function openInvitations(): Promise<ClusterView['invitations']> {
  // The command may have made or revoked one at another node.
  await cluster.settled()
  const { invitations } = await status()
  return invitations.filter((each) => each.usedAt === null && each.expiresAt > Date.now())
}

const invite = async (): Promise<{ id: string; code: string }> => json('cluster', 'invite')

/** `holdfast cluster join` with this code, in a folder of its own. */
function joinWith(code: string, name = 'stranger'): Promise<Finished> {
  const file = join(folder, 'code')
  writeFileSync(file, code, { mode: 0o600 })
  const data = mkdtempSync(join(folder, `${name}-`))
  return run('cluster', 'join', '--code-file', file, '--data', data, '--node', name, '--address', address)
}

async function memberOf(node: TestNode): Promise<ClusterMember> {
  const found = (await status(node)).members.find((member) => member.self)
  if (found === undefined) throw new Error(`${node.url} is no member`)
  return found
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-cli-cluster-'))
  const ports = await newPorts()
  const first = await startNode({
    dataDir: join(folder, 'node1'),
    port: ports.https,
    flags: portFlags(ports),
  })
  cluster = new TestNodes(folder, [first])
  writeFileSync(join(folder, 'ca.pem'), first.ca)
  writeFileSync(join(folder, 'password'), `${testPassword}\n`, { mode: 0o600 })
  const who = ['--user', ownerName, '--password-file', join(folder, 'password')]
  await done('login', '--url', first.url, ...who, '--ca', join(folder, 'ca.pem'))
})

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true, force: true })
})

test('a single node says what it is, and becomes a cluster once', async () => {
  expect(await done('cluster', 'status')).toContain('node1 is a single node')
  expect(await run('cluster', 'invite')).toMatchObject(refused(/Create a cluster first/))
  const made = await done('cluster', 'create', '--address', address)
  expect(made).toContain(`node1 is the first member of a cluster, at ${address}.`)
  expect(await run('cluster', 'create')).toMatchObject(refused(/already belongs to a cluster/))
  expect(await done('cluster', 'status')).toMatch(
    /^Writable: 1 of 1 voter available, 1 needed, the next failure makes it read-only; led by node1/,
  )
  expect(await json('status')).toMatchObject({ mode: 'cluster' })
  expect(await json('cluster', 'status')).toMatchObject({ mode: 'cluster', writable: true, voters: 1 })
})

test('a code that is wrong, revoked or too old lets nobody in', async () => {
  expect(await run('cluster', 'invite', '--minutes', '0')).toMatchObject({ code: 2 })
  const [revoked, old] = [await invite(), await invite()]
  const listed = await done('cluster', 'invitations')
  expect(listed).toContain(revoked.id)
  expect(listed).not.toContain(revoked.code)
  expect(await done('cluster', 'revoke-invitation', revoked.id)).toContain('Revoked invitation')
  expect(await done('cluster', 'invitations')).not.toContain(revoked.id)
  expect(await run('cluster', 'revoke-invitation', revoked.id)).toMatchObject(refused(/no open invitation/))

  changeClusterDb(cluster.first.dataDir, 'UPDATE invitation SET expiresAt = createdAt WHERE id = ?', old.id)
  expect(await done('cluster', 'invitations')).toMatch(new RegExp(`${old.id}\\s+expired`))

  expect(await joinWith('AAAA-BBBB-CCCC-DDDD-EEEE')).toMatchObject(refused(/not a join code/))
  expect(await joinWith('short')).toMatchObject({ code: 2 })
  expect(await joinWith(revoked.code)).toMatchObject(refused(/The invitation is unknown/))
  expect(await joinWith(old.code)).toMatchObject(refused(/The invitation has expired/))
  expect((await status()).members).toHaveLength(1)
})

test(
  'two nodes join at the same time, one after the other; the members are shown as they are',
  async () => {
    await Promise.all([cluster.join('node2'), cluster.join('node3')])
    await cluster.settled()
    const used = (await status()).invitations.find((each) => each.usedBy === 'node2')
    expect(await done('cluster', 'invitations')).toMatch(new RegExp(`${used?.id}\\s+used by node2 at`))
    const whole =
      /^Writable: 3 of 3 voters available, 2 needed, 1 more may fail; led by node\d in term \d+\.\n/
    for (const node of cluster.nodes) expect((await statusSays(whole, '--url', node.url)).code).toBe(0)
    const other = cluster.nodes[1] as TestNode
    const { name } = await memberOf(other)
    const { stdout: lines } = await statusSays(/matches[\s\S]*matches/, '--url', other.url)
    expect(lines).toMatch(new RegExp(`^${name} \\*`, 'm'))
    expect(lines.match(/matches/g)).toHaveLength(2)
  },
  guardMs,
)

test('a code is good once, and a name too', async () => {
  // What the command prints is what --code-file takes.
  const code = await done('cluster', 'invite')
  expect(await joinWith(code, 'node2')).toMatchObject(
    refused(/A node named node2 already exists.*holdfast cluster remove node2/),
  )
  const [open, ...more] = await openInvitations()
  expect(more).toEqual([])
  await done('cluster', 'revoke-invitation', open?.id ?? '')
})

test('a node that is not added for its code leaves no invitation behind', async () => {
  await using stranger = await startNode({ dataDir: mkdtempSync(join(folder, 'stranger-')), setUp: false })
  const file = join(folder, 'setup-code')
  const add = () =>
    run('cluster', 'add', `${address}:${stranger.port}`, '--node', 'late', '--setup-code-file', file)
  writeFileSync(file, 'SHORT')
  expect(await add()).toMatchObject(refused(/has 8 characters/))
  writeFileSync(file, 'AAAA-AAAA')
  expect(await add()).toMatchObject(refused(/The set-up code is wrong/))
  expect(await openInvitations()).toEqual([])
})

test('the state is shown again every second, across a restart of the node that is asked, until Ctrl-C', async () => {
  const node = cluster.nodes[2] as TestNode
  const child = spawn(command, ['cluster', 'status', '--watch', '--url', node.url], {
    env: { ...process.env, XDG_CONFIG_HOME: join(folder, 'home') },
  })
  let out = ''
  let err = ''
  child.stdout.on('data', (chunk) => (out += chunk))
  child.stderr.on('data', (chunk) => (err += chunk))
  const ended = new Promise((resolve) => child.once('close', resolve))
  const shown = () => out.match(/^Writable: 3 of 3/gm)?.length ?? 0
  await eventually('it is shown again', async () => shown() >= 2)
  await node.stop()
  await eventually('the silence is told', async () => err !== '')
  expect(err).not.toContain('    at ')
  await node.startAgain()
  const before = shown()
  await eventually('it goes on', async () => shown() > before)
  child.kill('SIGINT')
  expect(await ended).toBe(0)
  await cluster.whole()
})

test('a node tells the others its new address', async () => {
  const node = cluster.nodes[1] as TestNode
  expect(await run('cluster', 'address', 'https://no', '--url', node.url)).toMatchObject({ code: 2 })
  const { name, startedAt } = await memberOf(node)
  expect(await done('cluster', 'address', '127.0.0.2', '--url', node.url)).toMatch(
    new RegExp(`^${name} now has the address 127.0.0.2 \\(done by node\\d \\(leader\\)`),
  )
  // It answers first, and restarts a moment later.
  await cluster.allSay('it has restarted', ({ members }) =>
    members.some((member) => member.name === name && (member.startedAt ?? 0) > (startedAt ?? 0)),
  )
  await cluster.settled()
  for (const each of cluster.nodes) {
    const { members } = await status(each)
    expect(members.find((member) => member.name === name)?.address).toBe('127.0.0.2')
  }
})

test(
  'a lost node is taken out, and no other one while it is missing',
  async () => {
    const [leader, lost, kept] = (await cluster.leaderFirst()) as [TestNode, TestNode, TestNode]
    const names = { lost: (await memberOf(lost)).name, kept: (await memberOf(kept)).name }
    expect(await run('cluster', 'remove', 'node9', '--yes')).toMatchObject(refused(/no member called node9/))
    expect(await run('cluster', 'remove', names.lost)).toMatchObject(refused(/Use --yes/))
    // The command may have signed in at the node that is lost; it goes on at one that it has seen in the list.
    await statusSays(/^Writable: 3 of 3/)
    await lost.kill('SIGKILL')
    // The command asks all, and shows the view of the node that still hears the most.
    await cluster.missed(lost)
    const output = await statusSays(
      new RegExp(
        `2 of 3 voters available.*the next failure makes it read-only[\\s\\S]*${names.lost}: last seen`,
      ),
    )
    expect(output.code).toBe(0)
    await statusSays(new RegExp(`To replace ${names.lost}:.*cluster remove ${names.lost}.*cluster add`, 's'))
    const newNode = { address, port: await freePort(), setupCode: 'AAAA-AAAA', nodeName: 'new' }
    const add = () => cluster.api(kept).cluster.add.mutate(newNode)
    await expect(add()).rejects.toMatchObject({
      code: 'conflict',
      message: expect.stringContaining(`${names.lost} is unavailable`),
    })
    expect(await run('cluster', 'remove', names.kept, '--yes')).toMatchObject(
      refused(new RegExp(`Without ${names.kept}, only 1 of 2 voters would be available`)),
    )
    expect(await done('cluster', 'remove', names.lost, '--yes')).toMatch(
      new RegExp(`^${names.lost} is no longer a member \\(done by node\\d \\(leader\\)`),
    )
    await eventually('etcd has two members', async () => (await status(leader)).voters === 2)
    await cluster.whole([leader, kept])
    await expect(add()).rejects.toMatchObject({
      code: 'not-found',
      message: expect.stringContaining('Check the address and the port'),
    })

    // It was off when it was removed: another member tells it, and then it serves nobody.
    await lost.startAgain()
    const why = /removed from the cluster/
    await eventually('the node knows that it is out', async () => {
      const { status, body } = await lost.http().call('/readyz')
      return status === 503 && why.test(body)
    })
    await expect(cluster.view(lost)).rejects.toThrow(why)
    const client = await lost.raw()
    expect((await client.closed).code).toBe(1001)
    expect(client.frames).toEqual([expect.objectContaining({ t: 'error', code: 'no-quorum', fatal: true })])
    await cluster.forget(lost)
    await cluster.whole()
  },
  guardMs,
)

// From here on there are at most 2 voters. With 3, each removal would restart every etcd to replace the keys.
test('a node that ended in the middle of joining joins again with the same code, and nobody else does', async () => {
  const { code } = await invite()
  const data = mkdtempSync(join(folder, 'interrupted-'))
  const file = join(folder, 'interrupted-code')
  writeFileSync(file, code, { mode: 0o600 })
  const place = ['--address', '127.0.0.9', '--raft-port', '17446']
  const again = () => run('cluster', 'join', '--code-file', file, '--data', data, '--node', 'late', ...place)
  expect(await again()).toMatchObject({ code: 0 })
  expect(await again()).toMatchObject({ code: 0 })
  // As a power cut leaves it between the answer and the note of it.
  const db = openDatabase(join(data, 'node.db'), { role: 'writer' })
  db.exec("DELETE FROM membership; UPDATE identity SET facility = ''")
  db.close()
  expect(await joinWith(code, 'thief')).toMatchObject(refused(/The invitation was already used/))
  expect(await again()).toMatchObject({ code: 0 })
  await cluster.allSay('it is a member', ({ members }) => members.some(({ name }) => name === 'late'))
  expect(await done('cluster', 'remove', 'late', '--yes')).toContain('late is no longer a member')
  expect(await joinWith(code, 'thief')).toMatchObject(refused(/The invitation was already used/))
  await cluster.whole()
})

const makeChannel = (node: TestNode, name: string) =>
  cluster.api(node).channels.create.mutate({ name, kind: 'group', members: [] })

test(
  'after the loss of the majority one survivor goes on alone, when its operator says so',
  async () => {
    const [survivor, lost] = cluster.nodes as [TestNode, TestNode]
    const name = (await memberOf(survivor)).name
    const at = ['--url', survivor.url]
    expect(await run('cluster', 'recover', ...at, '--confirm', 'Testbed')).toMatchObject(
      refused('The cluster has a quorum; no recovery is needed.'),
    )
    await lost.kill('SIGKILL')
    await eventually('it cannot write, and misses the other one', async () => {
      const { writable, reachableVoters } = await status(survivor)
      return !writable && reachableVoters === 1
    })
    expect((await statusSays(/^READ-ONLY: 1 of 2 voters available, 2 needed/, ...at)).code).toBe(1)
    await expect(makeChannel(survivor, 'none')).rejects.toMatchObject({ code: 'no-quorum' })
    expect(await json<RecoveryPlan>('cluster', 'recover', '--plan', ...at)).toMatchObject({
      possible: true,
      knownLoss: 0,
    })
    expect(await done('cluster', 'recover', '--plan', ...at)).toContain(
      'No known entry is missing on this node.',
    )
    expect(await run('cluster', 'recover', ...at)).toMatchObject(refused(/Use --confirm FACILITY/))
    expect(await run('cluster', 'recover', ...at, '--confirm', 'Elsewhere')).toMatchObject(
      refused(/is not the name of the facility/),
    )
    // Nobody can sign in now. Who is root on the machine needs no login.
    const asRoot = ['--data', survivor.dataDir, '--port', String(survivor.port)]
    expect(await run('doctor', ...asRoot)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^FAIL {3}node: .*cannot reach the other nodes/m),
    })
    expect(await done('health', ...asRoot)).toContain('The node is read-only')
    expect(await done('cluster', 'recover', '--plan', ...asRoot)).toContain('No known entry is missing')
    const asked: string[] = []
    const machine = {
      dataDir: survivor.dataDir,
      node: new LocalNode({ ...appliancePaths(), node: survivor.dataDir }, survivor.port),
    }
    await goOnAlone(machine, {
      ask: async (question) => {
        asked.push(question)
        return ''
      },
      tell: async (text) => void asked.push(text),
    })
    expect(asked).toEqual([expect.stringMatching(/, unreachable[\s\S]*type the facility's name, Testbed/)])
    expect(await done('cluster', 'recover', ...asRoot, '--confirm', 'Testbed')).toContain(
      'is restarting as the only member',
    )
    await eventually('it goes on alone', async () => {
      const view = await status(survivor).catch(() => null)
      return view?.writable === true && view.voters === 1
    })
    expect((await statusSays(/^Writable: 1 of 1 voter available/, ...at)).code).toBe(0)
    // It is written as soon as the log takes changes again.
    const recovered = await eventually('the recovery is audited', async () => {
      const { rows } = await cluster.api(survivor).audit.search.query({ action: 'cluster.recovered' })
      return rows[0]
    })
    expect(recovered).toMatchObject({ actorName: `root on ${name}` })
    await makeChannel(survivor, `alone-${name}`)
    await cluster.forget(lost)
    await cluster.join('node6')
    await cluster.settled()
  },
  guardMs,
)

test('the leader leaves, and the other node continues', async () => {
  const [node] = (await cluster.leaderFirst()) as [TestNode]
  const { name } = await memberOf(node)
  expect(await done('cluster', 'leave', '--yes', '--url', node.url)).toMatch(
    new RegExp(`^${name} is no longer a member \\(done by node\\d \\(leader\\)`),
  )
  const rest = cluster.nodes.filter((each) => each !== node)
  await cluster.whole(rest)
  for (const each of rest) await makeChannel(each, `after-${name}-at-${each.port}`)
  await eventually(`${name} knows that it is out`, async () => node.log.includes('was removed'))
  expect(await run('cluster', 'status', '--url', node.url)).toMatchObject({ code: 1 })
  expect(await run('doctor', '--data', node.dataDir, '--port', String(node.port))).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/FAIL.* cluster: The node is fenced and serves no clients: .*was removed/),
  })
})
