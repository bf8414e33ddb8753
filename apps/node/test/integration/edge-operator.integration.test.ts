import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { connectAtSite, cutLink } from '../edge-harness.ts'
import { ownerName, type TestNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { settled } from '../settled.ts'
import { sharedFacility } from '../shared-facility.ts'
import { tempFolder, terminal } from '../terminal.ts'

const shared = sharedFacility()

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
  // The ballast is large and empty.
  return readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name !== 'ballast' && contains(name),
  )
}

test('deleted and replaced text leaves the disks of the edge node and the core', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const client = await connectAtSite(edge, anna)
  await client.say(channel, 'keptword')
  await cutLink(edge)
  // The long text fills overflow pages.
  const bodies = ['a qzsecretone', 'b qzsecrettwo '.repeat(1000), 'c qzsecretthree']
  for (const [i, body] of bodies.entries()) client.send({ t: 'send', channel, id: `m${i}`, body })
  await client.next('pending', ({ id }) => id === 'm2')
  edge.line.repair()
  await client.next('entry', ({ seq }) => seq === 4)
  const found = (node: TestNode) => filesWith(node, 'zsecret')
  await settled(core, edge.node)
  for (const node of [core, edge.node])
    expect(found(node)).toContainEqual(expect.stringMatching(/^search\.db/))

  await client.remove(channel, 2)
  await client.remove(channel, 3)
  await client.edit(channel, 4, 'corrected')
  await expect
    .poll(() => [found(core), found(edge.node)], { timeout: 90_000, interval: 2000 })
    .toEqual([[], []])
  expect(filesWith(edge.node, 'keptword')).toEqual(expect.arrayContaining(['cluster.db', 'search.db']))
}, 150_000)

test('status, tail and courier inform people at both ends of a link that is down', async () => {
  const file = join(tempFolder(), 'courier')
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  await (await core.connect(ben)).say(channel, 'written at the core')
  const edge = await shared.edge()
  const { result: owner } = await terminal(core, ownerName, '--no-device')
  const { result: member } = await terminal(edge.node, anna.name, '--no-device')
  expect(await member('status')).toMatchObject({
    code: 0,
    out: 'Link: connected to the core, 0 messages queued\n',
  })
  expect((await owner('status')).out).not.toContain('Disconnected')

  await cutLink(edge)
  await member('send', channel, 'queued')
  expect((await member('status')).out).toMatch(/^Link: disconnected from the core since .*, 1 message queued/)
  expect((await owner('status')).out).toMatch(/^Disconnected: +pier \(for /m)
  // docs/operating/restore.md recommends this for saving messages that a restored core has lost.
  const saved = await member('tail', channel, '--since', '0', '--no-follow', '--json')
  expect(saved).toMatchObject({ code: 0, out: expect.stringContaining('"body":"written at the core"') })
  expect(await member('export', '--channel', channel)).toMatchObject({ code: 1 })

  const courier = (verb: string, { dataDir, port }: TestNode) =>
    holdfast(['courier', verb, file, '--data', dataDir, '--port', String(port)])
  await courier('export', edge.node)
  for (const node of [core, edge.node])
    expect((await courier('import', node)).stdout).toContain(
      'The core stored 1 message or change and rejected 0.',
    )
}, 150_000)
