import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { inEnglish } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import { OwnAddress } from '../../cluster/membership/own-address.ts'
import { RaftPositions } from '../../cluster/raft-safety/raft-positions.ts'
import { copyHold, keptHolds } from '../../data/holds.ts'
import { MembershipFile } from '../../data/membership.ts'
import { NodeValues } from '../../data/node-values.ts'
import { walFolder } from '../../log/etcd/etcd-process.ts'
import { systemClock } from '../../platform/clock.ts'
import { readNodeDb } from './doctor-data.ts'
import { type Finding, warning, wrong } from './doctor-finding.ts'

/** Whether the machine of a member, which has its place in the cluster still, can take it. */
export function* checkMember(dataDir: string): Generator<Finding> {
  const folder = resolve(dataDir)
  yield* readNodeDb(join(folder, 'node.db'), (db) => [...findings(folder, db)]) ?? []
}

function* findings(folder: string, db: Database.Database): Generator<Finding> {
  const values = new NodeValues(db, systemClock)
  const membership = new MembershipFile(db).read()
  if (membership === null || membership.fencedBecause !== null || copyHold in keptHolds(values)) return
  const { lost } = new OwnAddress(values, membership.address)
  if (lost !== null)
    yield wrong(
      'address',
      inEnglish(lost),
      `Add that address to this machine again, alongside the new one. Then announce the new address to the other nodes: holdfast cluster address NEW. See "Change a node's address" in docs/operating/cluster.md.`,
    )
  const nodeId = db.prepare('SELECT nodeId FROM identity').pluck().get() as string
  const log = walFolder(join(folder, 'etcd'))
  if (new RaftPositions(db, systemClock).of(nodeId) !== null && !existsSync(log))
    yield warning(
      'cluster',
      `The Raft log, ${log}, is missing.`,
      'Start the node. It rejoins its cluster automatically once the other nodes are available.',
    )
}
