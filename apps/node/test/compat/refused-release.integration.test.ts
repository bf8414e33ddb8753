/** Real nodes of the newest release that is too old for this version are refused, and lose nothing. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { version } from '../../src/platform/version.ts'
import { isTooOld, oldestCompatible } from '../../src/platform/version-window.ts'
import { startCluster } from '../cluster-harness.ts'
import { bodiesAt, courierWith, startEdge } from '../edge-harness.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { nextId } from '../raw-client.ts'
import { tempFolder } from '../terminal.ts'
import { runBy, useRelease } from './built-releases.ts'
import { releases } from './release-build.ts'

const release = releases.findLast((each) => isTooOld(each.version, version))!
const refusal = (subject: string) =>
  `${subject} runs version ${release.version}, which is too old to work with ${version}. Update it to ${oldestCompatible(version)} or later first.`
const memberRefusal = (name: string) =>
  `The node ${name} runs version ${release.version}, but a cluster that skips ${oldestCompatible(version)} needs ${version} on every member. Update it to ${version}.`
const logged = (node: TestNode, text: string) => expect.poll(() => node.log).toContain(text)
const alertAt = async (node: TestNode, { token }: Person) =>
  (await node.api(token).overview.status.query()).alerts.find(({ code }) => code === 'version-gap')?.message

/** Each attempt opens a connection, and a user's connections are limited. */
const expectBodies = (node: TestNode, person: Person, channel: string, expected: string[]) =>
  expect.poll(() => bodiesAt(node, person, channel), { interval: 1000 }).toEqual(expected)

async function update(node: TestNode) {
  node.program = undefined
  await node.restart()
}

async function queue(node: TestNode, person: Person, channel: string, body: string) {
  const [client, id] = [await node.connect(person), nextId()]
  client.send({ t: 'send', channel, id, body, format: 'markdown' })
  await client.next('pending', (frame) => frame.id === id)
}

describe(`nodes of ${release.version}`, { tags: 'full', timeout: 600_000 }, () => {
  const built = useRelease(release)

  /** A core with an edge node and a relay, all of the old release. */
  async function facility() {
    const stack = new AsyncDisposableStack()
    const core = stack.use(await startNode(runBy(built())))
    const channel = await core.newChannel([await core.newPerson({ name: 'anna' })])
    const site = stack.use(await startEdge(core, runBy(built())))
    const relay = stack.use(await startEdge(core, { name: 'gate', isRelay: true, ...runBy(built()) }))
    const anna = await site.node.signIn('anna')
    await (await site.node.connect(anna)).say(channel, 'before')
    const courier = courierWith(join(tempFolder(), 'pier'))
    const expectDelivered = async (...bodies: string[]) => {
      const expected = bodies.map((body, i) => `${i + 1} ${body}`)
      await expect
        .poll(async () =>
          (await core.owner.api.edges.list.query()).filter(({ state }) => state !== 'invited'),
        )
        .toMatchObject([
          { state: 'connected', version },
          { state: 'connected', version },
        ])
      for (const node of [core, site.node]) await expectBodies(node, anna, channel, expected)
    }
    const expectJoinRefused = async (text: string, program?: readonly string[]) => {
      const { code } = await core.owner.api.edges.invite.mutate({ name: 'dock' })
      const args = ['edge', 'join', code, '--data', join(tempFolder(), 'dock'), '--node', 'dock']
      const joined = await holdfast(args, program && { program })
      expect(joined).toMatchObject({ code: 1, stderr: expect.stringContaining(text) })
    }
    const dispose = { [Symbol.asyncDispose]: () => stack.disposeAsync() }
    return {
      core,
      site: site.node,
      relay: relay.node,
      anna,
      channel,
      courier,
      expectDelivered,
      expectJoinRefused,
      ...dispose,
    }
  }

  test('an updated core refuses its sites, whose messages arrive once after their update', async () => {
    await using nodes = await facility()
    const { core, site, relay, anna, channel, courier } = nodes
    await update(core)
    for (const name of ['pier', 'gate']) {
      await logged(core, refusal(`The node ${name}`))
      expect(await alertAt(core, core.owner)).toContain(refusal(`The node ${name}`))
    }
    await nodes.expectJoinRefused(refusal('The node dock'), [built().program])

    await queue(site, anna, channel, 'by courier')
    await courier('export', site)
    expect(await courier('import', core)).toMatchObject({
      entries: 1,
      refused: 0,
      tooOld: refusal('The node pier'),
    })
    expect(await courier('import', site)).toMatchObject({ entries: 0, refused: 0 })
    await queue(site, anna, channel, 'queued')
    expect(await bodiesAt(core, anna, channel)).toEqual(['1 before', '2 by courier'])

    for (const node of [site, relay]) await update(node)
    await nodes.expectDelivered('before', 'by courier', 'queued')
    expect(await alertAt(core, core.owner)).toBeUndefined()
  })

  test('updated sites refuse their core, and deliver their messages after its update', async () => {
    await using nodes = await facility()
    const { core, site, relay, anna, channel, courier } = nodes
    const { nodeName } = await core.owner.api.setup.state.query()
    for (const node of [site, relay]) {
      await update(node)
      await logged(node, refusal(`The node ${nodeName}`))
    }
    await nodes.expectJoinRefused(refusal(`The node ${nodeName}`))

    await queue(site, anna, channel, '*queued*')
    expect(await courier('export', site)).toEqual({ entries: 0, tooOld: refusal('The core') })
    for (const node of [core, site])
      expect(await courier('import', node)).toMatchObject({ entries: 0, refused: 0 })
    expect(await bodiesAt(core, anna, channel)).toEqual(['1 before'])

    await update(core)
    await nodes.expectDelivered('before', '*queued*')
  })

  test('an updated member waits while the old ones are the majority, and then refuses the last one', async () => {
    await using cluster = await startCluster(3, () => runBy(built()))
    const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
    const { owner } = first
    const channel = await first.newChannel([])
    const expected: string[] = []
    const sayAt = async (node: TestNode, body: string) => {
      const { seq } = await (await node.connect(owner)).say(channel, body, { format: 'markdown' })
      expected.push(`${seq} ${body}`)
    }

    await update(first)
    await logged(first, memberRefusal('node2'))
    const readiness = await first.http().call('/readyz')
    expect([readiness.status, JSON.parse(readiness.body).reason]).toEqual([
      503,
      expect.stringContaining(memberRefusal('node2')),
    ])
    await cluster.writesWithout(first)
    await sayAt(second, 'by the old majority')

    await update(second)
    await cluster.allSay('the updated members write', ({ writable }) => writable, [first, second])
    await expect.poll(() => alertAt(first, owner)).toContain(memberRefusal('node3'))
    expect((await cluster.view(first)).members).toMatchObject([
      { version },
      { version },
      { version: release.version, refusal: expect.stringContaining(memberRefusal('node3')) },
    ])
    // The old member cannot apply this command.
    await sayAt(first, 'by the new majority')
    await logged(first, 'The state of node3 differs')

    await update(third)
    await cluster.settled()
    await sayAt(third, 'by the last member')
    for (const node of cluster.nodes) {
      await expectBodies(node, owner, channel, expected)
      await eventually('the alert has ended', async () => (await alertAt(node, owner)) === undefined)
      expect(await cluster.api(node).audit.verify.mutate()).toMatchObject({ ok: true })
    }
  })
})
