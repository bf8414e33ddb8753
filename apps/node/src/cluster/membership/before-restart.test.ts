/** A member works on for a moment after a decision that restarts it, and must not undo that decision. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { configSchema } from '../../config/config.ts'
import type { Authority } from '../../data/authority.ts'
import { openDataFolder } from '../../data/data-folder.ts'
import { NodeValues } from '../../data/node-values.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import { systemClock as clock } from '../../platform/clock.ts'
import { systemActor } from '../../state/commands.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { finishRecovery, writePendingRecovery } from '../recovery/pending-recovery.ts'
import { OwnRow } from './own-row.ts'

/** A member of generation 1-a at 10.0.0.1, and what it proposes. */
async function member() {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-member-'))
  const folder = await openDataFolder({ dataDir, facility: 'Test', nodeName: 'a', publicNames: [], clock })
  onTestFinished(() => {
    folder.close()
    rmSync(dataDir, { recursive: true, force: true })
  })
  const membership = {
    generation: '1-a',
    address: '10.0.0.1',
    initialCluster: '',
    initialState: 'new' as const,
    forceNew: false,
    peers: [],
    fencedBecause: null,
    joinedAt: 0,
  }
  folder.membership.write(membership)
  const proposed: { name: string; payload: object }[] = []
  const core = {
    folder,
    values: new NodeValues(folder.nodeDb, clock),
    directory: { nodes: new Map([[folder.identity.nodeId, { address: '10.0.0.2' }]]) },
    proposer: {
      propose: async (name: string, _: unknown, payload: object) => proposed.push({ name, payload }),
    },
  } as unknown as Authority
  return { core, folder, membership, proposed }
}

test('regression: a recovery stays decided when the quorum returns before the restart', async () => {
  const { core, folder, proposed } = await member()
  writePendingRecovery(core, { generation: '2-b', index: 7, knownLoss: 0, actor: systemActor })
  folder.membership.update({ generation: '2-b', forceNew: true })
  const becomeWritable = (generation: string) => {
    folder.membership.tookPart(generation)
    return finishRecovery(core, { generation, log: { writable: true } } as ClusterNode)
  }
  await becomeWritable('1-a')
  expect(folder.membership.read()?.forceNew).toBe(true)
  await becomeWritable('2-b')
  expect(folder.membership.read()?.forceNew).toBe(false)
  expect(proposed).toMatchObject([{ name: 'cluster.recovered', payload: { generation: '2-b' } }])
})

test('regression: a member that was given another address does not tell the others its old one again', async () => {
  const { core, folder, membership, proposed } = await member()
  const row = new OwnRow({
    core,
    membership,
    log: { status: { memberId: '1' } } as EtcdLog,
    config: configSchema.parse({ dataDir: folder.path }),
    version: '0.2.0',
    httpsPort: 7443,
  })
  folder.membership.update({ address: '10.0.0.2' })
  await row.update()
  expect(proposed).toMatchObject([{ name: 'node.update' }])
  expect(proposed[0]?.payload).not.toHaveProperty('address')
})
