import { setTimeout as sleep } from 'node:timers/promises'
import { beforeAll, describe, expect, test } from 'vitest'
import { TestCluster, type TestEtcdNode, until } from './etcd-fixture.ts'
import { joiningInMs } from './etcd-log.ts'

describe('a cluster that stays intact', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.start(3)
    await cluster.populate()
    return () => cluster[Symbol.asyncDispose]()
  })

  test('what three nodes write at once is in one order everywhere, each once, with equal chains', async () => {
    const sends = cluster.nodes.flatMap((node, n) =>
      Array.from({ length: 300 }, (_, i) => node.send(`m${n}-${i}`)),
    )
    const seqs = await Promise.all(sends)
    expect(new Set(seqs).size).toBe(900)
    await cluster.settled()
    const [first, ...others] = cluster.nodes.map((node) => node.messages())
    expect(first).toHaveLength(900)
    for (const messages of others) expect(messages).toEqual(first)
    expect(new Set(cluster.nodes.map((node) => node.log.chain)).size).toBe(1)
    // One origin's messages keep the order in which it proposed them.
    for (let n = 0; n < 3; n += 1)
      expect(first?.filter((id) => id.startsWith(`m${n}-`))).toEqual(
        Array.from({ length: 300 }, (_, i) => `m${n}-${i}`),
      )
  })

  test('regression: a member that is to hand over, and leads no more, has done so', async () => {
    const leader = cluster.nodes.find(({ log }) => log.leads)
    const follower = cluster.nodes.find(({ log }) => !log.leads)
    const [target] = (await follower?.log.client.members()) ?? []
    await expect(follower?.log.client.moveLeader(target?.id ?? '')).resolves.toBeUndefined()
    expect(leader?.log.leads).toBe(true)
  })

  test('regression: the leader hands over to a member that stalls for longer than an election timeout', async () => {
    const leader = cluster.nodes.find(({ log }) => log.leads)!
    const target = cluster.nodes.find((node) => node !== leader)!
    const { memberId } = await target.log.client.status()
    process.kill(target.log.etcdPid!, 'SIGSTOP')
    const resumed = sleep(2_000).then(() => process.kill(target.log.etcdPid!, 'SIGCONT'))
    await leader.send('missed-by-the-target')
    await Promise.all([leader.log.client.moveLeader(memberId), resumed])
    await until('another member leads', () => !leader.log.leads && cluster.nodes.some(({ log }) => log.leads))
    await cluster.settled()
  })

  test('the end of any etcd loses nothing and doubles nothing', async () => {
    const acknowledged = new Set<string>()
    let stop = false
    const writers = cluster.nodes.map(async (node, n) => {
      for (let i = 0; !stop; i += 1) {
        const id = `w${n}-${i}`
        // A client asks again with the same id until it is told.
        for (let told = false; !told && !stop;) {
          told = await node.send(id).then(
            () => true,
            () => false,
          )
          if (told) acknowledged.add(id)
          else await new Promise((resolve) => setTimeout(resolve, 20))
        }
      }
    })
    for (const node of cluster.nodes) {
      const before = acknowledged.size
      process.kill(node.log.etcdPid as number, 'SIGKILL')
      await until('writing goes on', () => acknowledged.size > before + 200)
      await until('its etcd is back', () => node.log.writable)
    }
    stop = true
    await Promise.all(writers)
    await cluster.settled()
    const lists = cluster.nodes.map((node) => node.messages())
    for (const list of lists) {
      expect(list).toEqual(lists[0])
      expect(new Set(list).size).toBe(list.length)
      const have = new Set(list)
      expect([...acknowledged].filter((id) => !have.has(id))).toEqual([])
    }
    expect(new Set(cluster.nodes.map((node) => node.log.chain)).size).toBe(1)
  }, 120_000)
})

test('a node that was away catches up by the log, and by another node when the log was cut', async () => {
  await using cluster = await TestCluster.start(3)
  await cluster.populate()
  const [one, two, three] = cluster.nodes
  if (one === undefined || two === undefined || three === undefined) throw new Error('three nodes')
  const stopThree = async () => {
    const memberId = three.log.status?.memberId
    await three.log.stop()
    // It may have led them.
    await until('the others write', () =>
      [one, two].every(({ log }) => log.writable && log.status?.leader !== memberId),
    )
  }
  await stopThree()
  // More entries than a node takes from etcd before it has applied some.
  const alone = async (node: TestEtcdNode, name: string) => {
    for (let i = 0; i < 300; i += 1) await node.send(`${name}${i}`)
  }
  await Promise.all([alone(one, 'away'), alone(two, 'too')])
  await three.restart()
  expect(three.log.isCatchingUp).toBe(true)
  await until('it has caught up', () => !three.log.isCatchingUp)
  expect(three.messages()).toEqual(one.messages())
  await cluster.settled()
  await until('it takes part', () => three.log.writable)
  expect(three.messages()).toEqual(one.messages())
  expect(three.restores).toEqual([])

  await stopThree()
  await Promise.all(Array.from({ length: 50 }, (_, i) => one.send(`cut${i}`)))
  await one.log.client.compact(one.log.revision)
  await three.restart()
  await until('it asks for a state', () => three.restores.length > 0)
  expect(three.log.writable).toBe(false)
  await expect(three.send('x')).rejects.toMatchObject({ code: 'no-quorum' })
  // Regression: a request for the newest state is not left waiting.
  await expect(three.log.readIndex()).rejects.toThrow('is copying its state from another node')
}, 120_000)

test('regression: what comes while a node starts waits until it takes part, and is refused when it cannot', async () => {
  await using cluster = await TestCluster.start(3)
  await cluster.populate()
  const [first, second, third] = cluster.nodes as [TestEtcdNode, TestEtcdNode, TestEtcdNode]
  await third.restart()
  expect(third.log.writable).toBe(false)
  await third.send('at the start')
  await cluster.settled()
  expect(first.messages()).toEqual(['at the start'])

  await first.log.stop()
  await third.log.stop()
  await second.restart()
  const alone = second.send('alone')
  second.skippedMs = joiningInMs
  await expect(alone).rejects.toMatchObject({ code: 'no-quorum' })
})
