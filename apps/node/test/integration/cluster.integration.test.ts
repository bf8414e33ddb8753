import { generateKeyPairSync } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { decodeJoinCode } from '../../src/cluster/join/join-code.ts'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import { eventually, type TestNode, testPassword } from '../harness.ts'
import { changeClusterDb } from '../node-process.ts'
import { StolenFolder } from '../stolen-folder.ts'

const minutes = (n: number) => n * 60_000

/**
 * One cluster for the whole file, in the order of the tests. It has 3 nodes until the recovery, then 2, then 1. The removal from
 * a cluster of 2 comes last, because a third voter would then restart every etcd to replace the keys.
 */
let cluster: TestNodes
let channels = 0
beforeAll(async () => {
  cluster = await startCluster(1)
}, minutes(2))
afterAll(() => cluster?.[Symbol.asyncDispose]())

async function newChannel(): Promise<string> {
  channels += 1
  const { id } = await cluster.first.owner.api.channels.create.mutate({
    name: `channel${channels}`,
    kind: 'group',
    members: [cluster.first.owner.id],
  })
  return id
}

async function say(node: TestNode, channel: string, texts: readonly string[]) {
  const client = node.sdk(cluster.first.owner)
  try {
    return await Promise.all(texts.map((text) => client.send(channel, text)))
  } finally {
    client.close()
  }
}

/** How often a node has taken the state of another one. */
const restores = (node: TestNode): number =>
  node.log.split('received a snapshot from another node').length - 1

const publicKey = () =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .publicKey.export({ type: 'spki', format: 'der' })
    .toString('base64')

const admit = async (code: string, keys: { publicKey?: string; webKey?: string } = {}) =>
  cluster.first.api().cluster.admit.mutate({
    secret: decodeJoinCode(code).secret,
    nodeId: 'n_00000000000000000009',
    nodeName: 'late',
    version: (await cluster.view(cluster.first)).members.find(({ self }) => self)?.version ?? '',
    address: '127.0.0.1',
    httpsPort: 1,
    peerPort: 2,
    raftPort: 3,
    ...keys,
  })

const bodies = async (node: TestNode, channel: string): Promise<string[]> =>
  (await cluster.api(node).messages.page.query({ channel, limit: 200 })).entries.map((entry) => entry.body)

test(
  'a single node becomes a cluster of three and keeps everything; every node serves everything',
  async () => {
    const channel = await newChannel()
    await say(cluster.first, channel, ['alone'])
    await cluster.first.owner.api.messages.pin.mutate({ channel, seq: 1, pinned: true })
    const second = await cluster.join('node2')
    const third = await cluster.join('node3')
    await cluster.settled()
    // A session that was opened anywhere is good everywhere, at once.
    const { token } = await second.signIn(cluster.first.owner.name)
    expect(await third.api(token).auth.me.query()).toMatchObject({
      name: cluster.first.owner.name,
      answeredBy: 'node3',
    })
    for (const node of cluster.nodes) await say(node, channel, [`by ${node.port}`])
    await cluster.settled()
    const all = ['alone', ...cluster.nodes.map((node) => `by ${node.port}`)]
    for (const node of cluster.nodes) {
      expect(await bodies(node, channel)).toEqual(all)
      const { channels } = await (await node.raw()).authenticate(token)
      expect(channels).toContainEqual(expect.objectContaining({ id: channel, pins: [1] }))
    }
    // A node gets the CA key from the others once it votes, and then issues its own certificate.
    const authority = ({ dataDir }: TestNode) => readFileSync(join(dataDir, 'secrets/ca.pem'), 'utf8')
    await eventually('its own certificate', async () => second.log.includes('the node has a new certificate'))
    expect(authority(second)).toContain('PRIVATE KEY')
    expect(authority(second)).toBe(authority(cluster.first))
    // Membership goes through the leader, and the answer says so.
    const { leader, nodeId, by } = await eventually('an invitation within one term', async () => {
      const { leader, nodeId, term } = await cluster.view(third)
      const { by } = await cluster.api(third).cluster.invite.mutate({})
      return leader !== null && (await cluster.view(third)).term === term && { leader, nodeId, by }
    })
    expect(by).toMatchObject({ nodeId: leader, forwarded: leader !== nodeId })
    // A session that is ended on one node ends on all of them.
    const before = await second.api(token).auth.me.query()
    await cluster.first.owner.api.auth.endSession.mutate({ id: before.sessionId })
    await eventually('the session has ended everywhere', async () => {
      const ended = await Promise.all(
        cluster.nodes.map((node) =>
          node
            .api(token)
            .auth.me.query()
            .then(
              () => false,
              () => true,
            ),
        ),
      )
      return ended.every(Boolean)
    })
  },
  minutes(4),
)

test(
  'a node whose state differs is found out, taken out of service, and restores itself',
  async () => {
    const channel = await newChannel()
    await say(cluster.first, channel, ['before'])
    await cluster.settled()
    const third = cluster.nodes[2] as TestNode
    const before = restores(third)
    await third.stop()
    // As if it had once applied something else.
    changeClusterDb(third.dataDir, "UPDATE applied SET chain = x'00' || substr(chain, 2) WHERE id = 1")
    changeClusterDb(third.dataDir, "UPDATE message SET body = 'changed'")
    changeClusterDb(
      third.dataDir,
      "UPDATE message SET clientId = 'only-here', body = 'only on node 3' WHERE key = (SELECT max(key) FROM message)",
    )
    await third.startAgain()
    await say(cluster.first, channel, ['after'])
    await eventually('the node has restored itself', async () => restores(third) > before)
    await cluster.settled()
    expect((await bodies(third, channel))[0]).toBe('before')
    expect(third.log).toMatch(/diverged from the other nodes/)
    // By the time anybody looks it is over: the audit log keeps it.
    await eventually('it is in the audit log', async () => {
      const { rows } = await cluster
        .api(cluster.first)
        .audit.search.query({ action: 'cluster.node-diverged' })
      return rows.some(({ detail }) => detail.name === 'node3')
    })
    // What only that state had goes back to its sender, who posts it again.
    const { messages } = cluster.first.owner.api
    await eventually('the message is set aside', async () => (await messages.setAside.query()).length > 0)
    expect(await messages.setAside.query()).toMatchObject([
      { id: 'only-here', body: 'only on node 3', node: 'node3', channelTitle: expect.any(String) },
    ])
    expect(await messages.settle.mutate({ ids: ['only-here'], post: true })).toEqual({ refused: [] })
    expect(await messages.setAside.query()).toEqual([])
    expect((await bodies(cluster.first, channel)).at(-1)).toBe('only on node 3')
  },
  minutes(4),
)

test(
  'regression: when messages are slow the status names the nodes that confirm slowly',
  async () => {
    const channel = await newChannel()
    const [asked, ...followers] = (await cluster.leaderFirst()) as [TestNode, ...TestNode[]]
    const client = asked.sdk(cluster.first.owner)
    const pids = followers.map(({ dataDir }) => Number(readFileSync(join(dataDir, 'etcd/etcd.pid'), 'utf8')))
    const signal = (name: NodeJS.Signals) => {
      for (const pid of pids) process.kill(pid, name)
    }
    let stop = false
    const pausing = (async () => {
      while (!stop) {
        signal('SIGSTOP')
        await sleep(400)
        signal('SIGCONT')
        await sleep(50)
      }
    })()
    try {
      await eventually('both are named', async () => {
        await client.send(channel, 'how slow is it?')
        const { pace } = await cluster.view(asked)
        return /^Storing a message takes \d+ ms: node\d and node\d respond slowly\.$/.test(pace?.slow ?? '')
      })
    } finally {
      stop = true
      await pausing
      client.close()
    }
    const body = await asked.metrics(cluster.first.owner)
    expect(body).toMatch(/holdfast_stage_seconds_bucket\{stage="log",le="0.25"\} \d+/)
    expect(body).toMatch(/holdfast_member_answer_seconds\{node="node\d"\} 0\.\d+/)
    expect(body).toMatch(/holdfast_member_flush_seconds\{node="node\d"\} /)
    await cluster.settled()
  },
  minutes(4),
)

test(
  'a node whose etcd does not run counts as missing; it is removed while it is off, and joins again with its folder',
  async () => {
    const channel = await newChannel()
    const third = cluster.nodes[2] as TestNode
    const [settings, program] = [join(third.dataDir, 'holdfast.json'), join(third.dataDir, 'fake-etcd')]
    await third.stop()
    writeFileSync(
      program,
      '#!/bin/sh\n[ "$1" = --version ] && { echo "etcd Version: 3.5.16"; exit; }\necho "panic: its own words" >&2; exit 2\n',
      { mode: 0o700 },
    )
    writeFileSync(settings, JSON.stringify({ etcdPath: program }), { mode: 0o600 })
    await third.startAgain()
    await eventually('the others miss its vote', async () => {
      const { members, reachableVoters } = await cluster.view(cluster.first)
      const member = members.find(({ name }) => name === 'node3')
      return reachableVoters === 2 && member?.state === 'read-only' && member.contact?.link
    })
    await eventually('it says what to do', async () => {
      const { alerts } = await cluster.api(third).overview.status.query()
      expect(JSON.stringify(alerts)).not.toContain('its own words')
      return alerts.some(({ code, message }) => code === 'etcd' && message.includes('join it again'))
    })

    await third.kill('SIGKILL')
    rmSync(settings)
    await cluster.first.owner.api.cluster.remove.mutate({ nodeId: await cluster.missed(third) })
    await say(cluster.first, channel, ['two of two'])
    // It joins again before anybody could tell it that it is out.
    await cluster.joinAgain(third)
    await cluster.keysReplaced()
    expect(await bodies(third, channel)).toEqual(['two of two'])
  },
  minutes(5),
)

test(
  'regression: a removed node gets nothing more with all that is in its folder, while people go on talking',
  async () => {
    const channel = await newChannel()
    const lost = await cluster.join('lost')
    await cluster.keysReplaced()
    const authority = join(lost.dataDir, 'secrets/interconnect-ca.pem')
    await eventually('it has all keys of a voter', async () =>
      readFileSync(authority, 'utf8').includes('PRIVATE KEY'),
    )
    await lost.stop()
    const thief = new StolenFolder(lost.dataDir)
    const others = thief.nodes.filter(({ id }) => id !== thief.nodeId)
    const some = others[0] as (typeof others)[0]
    expect(await thief.opensPeerLink(some, thief.nodeId)).toBe(true)
    expect(await thief.opensPeerLink(some, others[1]?.id ?? '')).toBe(false)
    expect(await thief.opensRaftPort(some)).toBe(true)

    let isOver = false
    const acknowledged: number[] = []
    const client = cluster.first.sdk(cluster.first.owner)
    const talking = (async () => {
      for (; !isOver; await sleep(200)) acknowledged.push((await client.send(channel, 'still here')).seq)
      client.close()
    })()
    let isWritable = true
    await cluster.first.owner.api.cluster.remove.mutate({ nodeId: thief.nodeId, stolen: true })
    cluster.nodes.pop()
    await cluster.allSay('it is out', ({ members }) => members.length === others.length)
    expect(await thief.opensPeerLink(some, thief.nodeId)).toBe(false)
    await eventually('no node accepts the keys any more', async () => {
      const { writable, acceptFormerKeys } = await cluster.view(cluster.first)
      isWritable &&= writable
      return acceptFormerKeys.length === 0
    })
    for (const node of others) expect(await thief.opensRaftPort(node)).toBe(false)
    isOver = true
    await talking
    expect(isWritable).toBe(true)
    await cluster.settled()
    expect(acknowledged.length).toBeGreaterThan(0)
    expect(acknowledged).toEqual(acknowledged.map((_, i) => i + 1))
    await lost[Symbol.asyncDispose]()
  },
  minutes(5),
)

test(
  'a member that was off takes the keys that were replaced meanwhile, and restores its state after a gap in the log',
  async () => {
    const third = cluster.nodes[2] as TestNode
    const accepting = async () => (await cluster.view(cluster.first)).acceptFormerKeys
    const channel = await newChannel()
    await say(cluster.first, channel, ['one'])
    await cluster.settled()
    const before = restores(third)
    await third.stop()
    // It believes to have seen less of the first node's entries than it has: the next one is not the one that follows.
    changeClusterDb(
      third.dataDir,
      'UPDATE log_position SET versions = (SELECT json_group_object(key, value - 1) FROM json_each(versions)) WHERE id = 1',
    )
    await say(cluster.first, channel, ['two'])
    await cluster.missed(third)
    await cluster.first.owner.api.cluster.renewKeys.mutate()
    await eventually('the others have new keys', async () => (await accepting()).join() === 'node3')
    await third.startAgain()
    await eventually('the node has noticed the gap', async () => restores(third) > before)
    expect(third.log).toMatch(/The log jumps from version/)
    await cluster.keysReplaced()
    expect(await bodies(third, channel)).toEqual(['one', 'two'])
  },
  minutes(3),
)

test(
  'without a majority the rest can be read; a recovery makes one survivor whole and keeps the lost ones out',
  async () => {
    const channel = await newChannel()
    await say(cluster.first, channel, ['kept'])
    await cluster.settled()
    const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
    const { owner } = first
    expect(await cluster.api(first).cluster.recoveryPlan.query()).toMatchObject({ possible: false })
    await second.kill('SIGKILL')
    await third.kill('SIGKILL')
    await eventually('it can only be read', async () => !(await cluster.view(first)).writable)
    await expect(
      owner.api.channels.create.mutate({ name: 'more', kind: 'group', members: [] }),
    ).rejects.toMatchObject({ code: 'no-quorum' })
    expect(await bodies(first, channel)).toEqual(['kept'])
    const { branch: timeline } = await (await first.raw()).authenticate(owner.token)
    const plan = await owner.api.cluster.recoveryPlan.query()
    expect(plan).toMatchObject({ possible: true, knownLoss: 0 })
    // An owner who signed in long ago shows again who they are, which nobody can store now.
    await owner.api.auth.prove.mutate({ kind: 'password', password: testPassword })
    await expect(
      owner.api.cluster.recover.mutate({ confirm: 'Elsewhere', index: plan.index }),
    ).rejects.toMatchObject({ code: 'bad-request' })
    await owner.api.cluster.recover.mutate({ confirm: 'Testbed', index: plan.index })
    await eventually('it goes on alone', async () => {
      const view = await cluster.view(first).catch(() => null)
      return view?.writable === true && view.members.length === 1
    })
    await say(first, channel, ['alone'])
    expect(await bodies(first, channel)).toEqual(['kept', 'alone'])
    // A client that was given more by the lost ones goes back to what is left, and passes over nothing.
    const ahead = first.sdk(owner, {
      since: { [channel]: 3 },
      ...(timeline !== undefined && { branch: timeline }),
      follow: ({ id }) => id === channel,
    })
    const told: unknown[] = []
    ahead.on('branch', ({ undone }) => void told.push(...undone))
    const next = await ahead.entries().next()
    expect(next.value).toMatchObject({ seq: 2, body: 'alone' })
    expect(told).toEqual([{ channel, from: 2, to: 3 }])
    ahead.close()
    const recovered = await owner.api.audit.search.query({ action: 'cluster.recovered' })
    expect(recovered.rows[0]).toMatchObject({ actorName: owner.name })
    // The others come back: they have a majority of a cluster that is over, and must not go on beside the new one.
    const { branch: proof } = await (await first.raw()).authenticate(owner.token)
    await first.stop()
    await Promise.all([second.startAgain(), third.startAgain()])
    await eventually('they write, for nobody is there to tell them', async () => {
      const views = await Promise.all([second, third].map((node) => cluster.view(node)))
      return views.every(({ writable }) => writable)
    })
    await say(second, channel, ['taken by the lost ones'])
    // A client that was at the survivor since has its signature with it.
    await (await second.raw()).authenticate(owner.token, { branch: proof ?? '' })
    for (const node of [second, third])
      await eventually('the lost one takes no changes, and can still be read', async () => {
        const { alerts } = await cluster.api(node).overview.status.query()
        const told = alerts.some(
          ({ code, message }) => code === 'generation' && message.includes('recovered without this node'),
        )
        return told && !(await cluster.view(node)).writable
      })
    // It joins again as it is, and its messages are given back to their senders.
    await Promise.all([second.stop(), third.stop()])
    await cluster.forget(third)
    await first.startAgain()
    await cluster.joinAgain(second)
    await eventually('the message is set aside', async () =>
      (await owner.api.messages.setAside.query()).some(({ body }) => body === 'taken by the lost ones'),
    )
    expect(await bodies(second, channel)).toEqual(['kept', 'alone'])
  },
  minutes(5),
)

test(
  'of two nodes that differ both say so and serve, and no node is taken in until a person has decided',
  async () => {
    const channel = await newChannel()
    const twin = cluster.nodes[1] as TestNode
    await cluster.settled()
    await twin.stop()
    // Refusing a used invitation needs no quorum.
    await expect(admit(readFileSync(`${twin.dataDir}-code`, 'utf8'))).rejects.toThrow('already used')
    changeClusterDb(twin.dataDir, "UPDATE applied SET chain = x'00' || substr(chain, 2) WHERE id = 1")
    await twin.startAgain()
    await say(twin, channel, ['so it goes'])
    for (const node of [cluster.first, twin])
      await eventually('the alert', async () => {
        const { alerts } = await cluster.api(node).overview.status.query()
        return alerts.some(({ code, message }) => code === 'chain' && message.includes('cluster remove'))
      })
    const { members } = await cluster.view(cluster.first)
    expect(members.find((member) => !member.self)).toMatchObject({ state: 'online', chainAgrees: false })
    const { code } = await cluster.api(cluster.first).cluster.invite.mutate({})
    await expect(admit(code)).rejects.toMatchObject({
      code: 'busy',
      message: expect.stringContaining('states have diverged'),
    })
    const wrong = members.find((member) => !member.self)
    const reader = await twin.connect(cluster.first.owner)
    await cluster.first.owner.api.cluster.remove.mutate({ nodeId: wrong?.nodeId ?? '' })
    expect((await reader.closed).code).toBe(1001)
    expect(reader.frames.at(-1)).toMatchObject({ t: 'error', code: 'no-quorum', fatal: true })
    await cluster.forget(twin)
    await cluster.whole()
    await eventually('the alert is over', async () => {
      const { alerts } = await cluster.api(cluster.first).overview.status.query()
      return !alerts.some((alert) => alert.code === 'chain')
    })
  },
  minutes(4),
)

test('regression: an admission holds no private key', async () => {
  const { code } = await cluster.api(cluster.first).cluster.invite.mutate({})
  for (const keys of [{}, { publicKey: publicKey() }])
    await expect(admit(code, keys)).rejects.toMatchObject({ code: 'bad-request' })
  const admission = await admit(code, { publicKey: publicKey(), webKey: publicKey() })
  expect(admission.authority).toMatchObject({
    key: null,
    issued: expect.stringContaining('BEGIN CERTIFICATE'),
  })
  expect(JSON.stringify(admission)).not.toContain('PRIVATE KEY')
})
