import { expect, onTestFailed, test } from 'vitest'
import { Lab } from './lab.ts'
import { LabCluster } from './lab-cluster.ts'

test('a cluster whose machines all have new addresses says so, and moves to them', async () => {
  await using lab = await Lab.create({ nodes: 3 })
  const cluster = await LabCluster.create(lab)
  onTestFailed(() => console.error(cluster.logs))
  const ip = (host: string, verb: 'add' | 'del', address: string) =>
    lab.run(host, ['ip', 'addr', verb, `${address}/24`, 'dev', 'eth0'])
  const addressesOf = (host: string) => {
    const old = lab.address(host)
    return { old, next: old.replace(/\d+$/, (last) => String(Number(last) + 100)) }
  }
  for (const host of lab.nodes) {
    const { old, next } = addressesOf(host)
    await ip(host, 'del', old)
    await ip(host, 'add', next)
  }
  for (const node of cluster.nodes)
    expect(await node.holdfast(['doctor', '--data', node.dataDir, '--port', '7443'])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining(`none of its cluster's addresses (${addressesOf(node.host).old})`),
    })

  for (const host of lab.nodes) await ip(host, 'add', addressesOf(host).old)
  await cluster.agreed()
  const [first = ''] = lab.nodes
  const nobodys = lab.address(first).replace(/\d+$/, '77')
  await expect(
    cluster.command('cluster', 'address', nobodys, '--url', `https://${lab.address(first)}:7443`),
  ).rejects.toThrow(`${first} is unreachable at ${nobodys}`)
  for (const { host } of cluster.nodes) {
    const { old, next } = addressesOf(host)
    const askedAt = Date.now()
    await cluster.command('cluster', 'address', next, '--url', `https://${old}:7443`)
    // It answers first, and restarts a moment later.
    await cluster.until(`${host} has restarted`, ({ members }) =>
      members.some(({ name, startedAt }) => name === host && (startedAt ?? 0) > askedAt),
    )
    await cluster.agreed()
  }
  for (const host of lab.nodes) await ip(host, 'del', addressesOf(host).old)
  const { members } = await cluster.until('it writes without the old addresses', (view) => view.writable)
  expect(members.map(({ address }) => address).sort()).toEqual(
    lab.nodes.map((host) => addressesOf(host).next).sort(),
  )
})
