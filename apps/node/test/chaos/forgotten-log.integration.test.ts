/** Members that lost their Raft log, or a part of it: they must not help to elect a leader that lacks acknowledged messages. */
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { RaftPositions } from '../../src/cluster/raft-safety/raft-positions.ts'
import { systemClock } from '../../src/platform/clock.ts'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import { eventually, type TestNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'

const minutes = (n: number) => n * 60_000
/** Longer than an election takes. */
const electionMs = 6000

let cluster: TestNodes
let channel = ''
const acknowledged: string[] = []

beforeAll(async () => {
  const program = process.env.TEST_PROGRAM
  cluster = await startCluster(3, () => (program === undefined ? {} : { program: [program] }))
  const { id } = await cluster.first.owner.api.channels.create.mutate({
    name: 'ops',
    kind: 'group',
    members: [cluster.first.owner.id],
  })
  channel = id
}, minutes(3))
afterAll(() => cluster?.[Symbol.asyncDispose]())

async function say(node: TestNode, count: number): Promise<void> {
  const client = node.sdk(cluster.first.owner)
  try {
    const texts = Array.from({ length: count }, (_, i) => `m${acknowledged.length + i}`)
    await Promise.all(texts.map((text) => client.send(channel, text)))
    acknowledged.push(...texts)
  } finally {
    client.close()
  }
}

async function bodies(node: TestNode): Promise<string[]> {
  const texts: string[] = []
  for (let before: number | undefined; ;) {
    const page = { channel, limit: 200, ...(before === undefined ? {} : { before }) }
    const { entries } = await cluster.api(node).messages.page.query(page)
    if (entries.length === 0) return texts
    texts.unshift(...entries.map(({ body }) => body))
    before = entries[0]?.seq
  }
}

/** The leader, and the two others. */
async function roles(): Promise<[TestNode, TestNode, TestNode]> {
  await cluster.settled()
  return (await cluster.leaderFirst()) as [TestNode, TestNode, TestNode]
}

/** Waits until `witness` has written down how far the log of `member` goes now: it does so once a second. */
async function remembers(witness: TestNode, member: TestNode): Promise<void> {
  const { nodeId, members } = await cluster.view(member)
  const index = members.find(({ self }) => self)?.index ?? 0
  await eventually('it is written down', async () => {
    const db = openDatabase(join(witness.dataDir, 'node.db'), { role: 'reader' })
    const place = new RaftPositions(db, systemClock).of(nodeId)
    db.close()
    return place !== null && place.entry >= index
  })
}

async function allThere(): Promise<void> {
  await cluster.whole()
  // One that came back with a history of its own shows that until it has heard of the others'. Then it restarts.
  const wanted = acknowledged.toSorted().join()
  for (const node of cluster.nodes)
    await eventually(
      'it has what the others have',
      async () => (await bodies(node).catch(() => null))?.toSorted().join() === wanted,
    )
  await cluster.whole()
}

test(
  'a follower whose etcd folder is lost becomes a new member by itself, while the leader stays',
  async () => {
    const [leader, follower] = await roles()
    await say(leader, 50)
    const before = await cluster.view(leader)
    await follower.kill('SIGKILL')
    rmSync(join(follower.dataDir, 'etcd'), { recursive: true })
    const { stdout } = await holdfast(['doctor', '--data', follower.dataDir])
    expect(stdout).toContain(
      'wal, is missing.\n         Start the node. It rejoins its cluster automatically',
    )
    await follower.startAgain()
    await allThere()
    expect(await cluster.view(leader)).toMatchObject({ leader: before.leader, term: before.term })
    expect(follower.log).toContain('its Raft log is gone')
  },
  minutes(3),
)

const losses = {
  'lost its etcd folder': {
    keep: async () => {},
    lose: (node: TestNode) => rmSync(join(node.dataDir, 'etcd'), { recursive: true }),
  },
  'was set back to an earlier state': {
    keep: async (node: TestNode) => {
      await node.stop()
      rmSync(`${node.dataDir}-before`, { recursive: true, force: true })
      cpSync(node.dataDir, `${node.dataDir}-before`, { recursive: true })
      await node.startAgain()
    },
    lose: (node: TestNode) => {
      rmSync(node.dataDir, { recursive: true })
      cpSync(`${node.dataDir}-before`, node.dataDir, { recursive: true })
    },
  },
}

for (const [what, { keep, lose }] of Object.entries(losses))
  test(
    `a member that ${what} elects nobody with one that is behind, and nothing acknowledged is lost`,
    async () => {
      const [leader, follower, behind] = await roles()
      await keep(follower)
      await cluster.whole()
      await say(leader, 20)
      await cluster.settled()
      await remembers(behind, follower)
      await behind.kill('SIGKILL')
      await say(leader, 200)
      await leader.kill('SIGKILL')
      await follower.kill('SIGKILL')
      lose(follower)
      await Promise.all([follower.startAgain(), behind.startAgain()])
      await new Promise((resolve) => setTimeout(resolve, electionMs))
      // Its etcd has told it nothing since the start, and an operator decides by this.
      const view = await cluster.view(behind)
      expect(view).toMatchObject({ writable: false, voters: 3, quorum: 2 })
      expect(view.members.map(({ state }) => state)).not.toContain('joining')
      expect((await cluster.view(follower)).writable).toBe(false)
      await leader.startAgain()
      await allThere()
    },
    minutes(4),
  )

test('a loss that only an absent member can prove is found when it returns: what it alone has goes back to its senders', {
  tags: 'full',
  timeout: minutes(4),
}, async () => {
  const leaver = await cluster.first.newPerson()
  await cluster.settled()
  const [leader, follower, behind] = await roles()
  const { keep, lose } = losses['was set back to an earlier state']
  await behind.kill('SIGKILL')
  await keep(follower)
  await eventually('two write', async () => (await cluster.view(leader)).writable)
  const shared = acknowledged.length
  const before = await leader.raw()
  const { branch: timeline } = await before.authenticate(cluster.first.owner.token)
  before.terminate()
  // Each is an entry of its own: more than the two have written when the leader is back.
  for (let i = 0; i < 100; i += 1) await say(leader, 1)
  await cluster.api(leader).people.suspend.mutate({ id: leaver.id })
  await remembers(leader, leader)
  await remembers(leader, follower)
  const leftOut = acknowledged.splice(shared)
  await leader.kill('SIGKILL')
  await follower.kill('SIGKILL')
  lose(follower)
  await Promise.all([follower.startAgain(), behind.startAgain()])
  await eventually('the two write, as nobody knows better', async () => (await cluster.view(behind)).writable)
  await say(behind, 10)

  await leader.startAgain()
  await allThere()
  for (const node of cluster.nodes)
    await eventually('the alert is everywhere', async () => {
      const { alerts } = await cluster.api(node).overview.status.query()
      return alerts.some(({ code, message }) => code === 'entries-left-out' && message.includes('#ops'))
    })
  for (const node of cluster.nodes)
    await eventually('the suspension is applied again', async () => {
      const { alerts } = await cluster.api(node).overview.status.query()
      const alert = alerts.find(({ code }) => code === 'changes-lost')
      return alert?.message.includes('applied again: person.suspended')
    })
  // Their sender gets them back.
  const { messages } = cluster.first.owner.api
  await eventually('they are set aside', async () => {
    const texts = (await messages.setAside.query()).map(({ body }) => body)
    return leftOut.every((text) => texts.includes(text))
  })
  // A client that had them goes back to where both are the same, and misses nothing.
  const client = follower.sdk(cluster.first.owner, {
    since: { [channel]: shared + leftOut.length },
    branch: timeline,
    follow: ({ id }) => id === channel,
  })
  const entries = client.entries()
  const bodies = []
  for (let i = 0; i < 10; i += 1) bodies.push((await entries.next()).value?.body)
  client.close()
  expect(bodies.toSorted()).toEqual(acknowledged.slice(shared).toSorted())
})
