/** A real cluster whose etcd has a quota of 3 MB instead of 2 GB. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { etcdWithFlags } from '../../src/log/etcd/member-fixture.ts'
import { startCluster } from '../cluster-harness.ts'
import { eventually } from '../harness.ts'

const guardMs = 300_000

test('regression: every member recovers from NOSPACE, and no message is lost or stored twice', {
  timeout: guardMs,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-quota-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const etcd = etcdWithFlags(folder, '--quota-backend-bytes=3000000')
  await using cluster = await startCluster(3, () => ({ env: { HOLDFAST_ETCD_PATH: etcd } }))
  const { first, nodes } = cluster
  const { owner } = first
  const { id: channel } = await owner.api.channels.create.mutate({
    name: 'ops',
    kind: 'group',
    members: [owner.id],
  })
  // The leader keeps the log for an absent member, so the log grows until it reaches the quota.
  const absent = nodes[2]!
  await absent.kill('SIGKILL')
  const sender = first.sdk(owner)
  await sender.live()

  const count = 150
  for (let seq = 1; seq <= count; seq += 1) {
    const body = Buffer.from(crypto.getRandomValues(new Uint8Array(22_000))).toString('base64')
    expect(await sender.send(channel, body)).toMatchObject({ seq })
  }
  for (const node of nodes.slice(0, 2))
    await eventually('the member has freed its space', async () =>
      node.log.includes('compacted and defragmented'),
    )

  await absent.startAgain()
  await cluster.settled()
  expect(await sender.send(channel, 'last')).toMatchObject({ seq: count + 1 })
})
