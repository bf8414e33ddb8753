import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'

/** The files of a data folder that contain a text. */
function filesWith({ dataDir }: TestNode, text: string): string[] {
  const contains = (name: string) => {
    try {
      return readFileSync(join(dataDir, name)).includes(text)
    } catch {
      // A folder, a socket, or a file that was removed meanwhile.
      return false
    }
  }
  return readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter(contains)
}

test('deleted and replaced text leaves the disks of the edge node and the core', async () => {
  await using core = await startNode()
  const channel = await core.newChannel([await core.newPerson({ name: 'anna' })])
  await using edge = await startEdge(core)
  const anna = await edge.node.signIn('anna')
  const client = await edge.node.connect(anna)
  await client.say(channel, 'keptword')
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  // The long text fills overflow pages.
  const bodies = ['a qzsecretone', 'b qzsecrettwo '.repeat(1000), 'c qzsecretthree']
  for (const [i, body] of bodies.entries()) client.send({ t: 'send', channel, id: `m${i}`, body })
  await client.next('pending', ({ id }) => id === 'm2')
  edge.line.repair()
  await client.next('entry', ({ seq }) => seq === 4)
  const found = (node: TestNode) => filesWith(node, 'zsecret')
  for (const node of [core, edge.node])
    await eventually('the text is indexed', () => found(node).some((name) => name.startsWith('search.db')))

  await client.remove(channel, 2)
  await client.remove(channel, 3)
  await client.edit(channel, 4, 'corrected')
  await expect
    .poll(() => [found(core), found(edge.node)], { timeout: 90_000, interval: 500 })
    .toEqual([[], []])
  expect(filesWith(edge.node, 'keptword')).toEqual(expect.arrayContaining(['cluster.db', 'search.db']))
}, 150_000)

test('status, tail and courier inform people at both ends of a link that is down', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-operator-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [password, ca, file] = [join(folder, 'password'), join(folder, 'ca.pem'), join(folder, 'courier')]
  await using core = await startNode()
  const [anna, ben] = [await core.newPerson({ name: 'anna' }), await core.newPerson({ name: 'ben' })]
  const channel = await core.newChannel([anna, ben])
  await (await core.connect(ben)).say(channel, 'written at the core')
  await using edge = await startEdge(core)
  writeFileSync(password, testPassword, { mode: 0o600 })
  writeFileSync(ca, core.ca)
  const signIn = async ({ url }: TestNode, user: string) => {
    const run = (...args: string[]) => holdfast(args, { env: { XDG_CONFIG_HOME: join(folder, user) } })
    const login = ['--url', url, '--user', user, '--password-file', password, '--ca', ca, '--no-device']
    expect(await run('login', ...login)).toMatchObject({ code: 0 })
    return run
  }
  const [owner, member] = [await signIn(core, ownerName), await signIn(edge.node, 'anna')]
  expect(await member('status')).toMatchObject({
    code: 0,
    stdout: 'Link: connected to the core, 0 messages queued\n',
  })
  expect((await owner('status')).stdout).not.toContain('Disconnected')

  edge.line.cut()
  await member('send', channel, 'queued')
  expect((await member('status')).stdout).toMatch(
    /^Link: disconnected from the core since .*, 1 message queued/,
  )
  expect((await owner('status')).stdout).toMatch(/^Disconnected: +pier \(for /m)
  // docs/operating/restore.md recommends this for saving messages that a restored core has lost.
  const saved = await member('tail', channel, '--since', '0', '--no-follow', '--json')
  expect(saved).toMatchObject({ code: 0, stdout: expect.stringContaining('"body":"written at the core"') })
  expect(await member('export', '--channel', channel)).toMatchObject({ code: 1 })

  const courier = (verb: string, { dataDir, port }: TestNode) =>
    holdfast(['courier', verb, file, '--data', dataDir, '--port', String(port)])
  await courier('export', edge.node)
  for (const node of [core, edge.node])
    expect((await courier('import', node)).stdout).toContain(
      'The core stored 1 message or change and rejected 0.',
    )
}, 150_000)
