/** A member that lost its Raft log rejoins under a new etcd id: the old id is removed, and the new one starts as a learner. */
import { rmSync } from 'node:fs'
import * as z from 'zod'
import type { DataFolder } from '../../data/data-folder.ts'
import { peerSchema } from '../../data/membership.ts'
import { raftUrl } from '../../platform/addresses.ts'
import type { RaftPositions } from '../raft-safety/raft-positions.ts'

/** The leader's response to a rejoin request. */
export const newMembershipSchema = z.object({
  /** The new member id in etcd. */
  memberId: z.string().min(1).max(40),
  /** NAME=URL,NAME=URL. */
  initialCluster: z.string().max(4000),
  peers: z.array(peerSchema).max(16),
})
export type NewMembership = z.output<typeof newMembershipSchema>

/** Takes effect at the next start. After a crash partway through, the node asks again and receives the same id. */
export function adoptMembership(
  folder: DataFolder,
  positions: RaftPositions,
  newMembership: NewMembership,
): void {
  const { memberId, initialCluster, peers } = newMembership
  rmSync(folder.etcdFolder, { recursive: true, force: true })
  folder.nodeDb.transaction(() => {
    positions.begin(folder.identity.nodeId, memberId)
    folder.membership.update({ initialCluster, initialState: 'existing', forceNew: false, peers })
  })()
}

/** A survivor that is a learner, or whose Raft log is incomplete, continues alone in a new log, with the state that it has. */
export function beginAgain(
  folder: DataFolder,
  positions: RaftPositions,
  { generation, raftPort }: { generation: string; raftPort: number },
): void {
  const address = folder.membership.read()?.address ?? ''
  const initialCluster = `${folder.identity.nodeId}=${raftUrl(address, raftPort)}`
  rmSync(folder.etcdFolder, { recursive: true, force: true })
  folder.nodeDb.transaction(() => {
    positions.forget()
    folder.membership.update({ generation, initialCluster, initialState: 'new', forceNew: false, peers: [] })
  })()
}
