/** A member that lost its Raft log becomes another one: the old id goes, and the new one first learns. */
import { rmSync } from 'node:fs'
import * as z from 'zod'
import type { DataFolder } from '../../data/data-folder.ts'
import { peerSchema } from '../../data/membership.ts'
import { raftUrl } from '../../platform/addresses.ts'
import type { RaftPlaces } from '../raft-safety/raft-places.ts'

/** What the leader gives it. */
export const newPlaceSchema = z.object({
  /** Of etcd. */
  memberId: z.string().min(1).max(40),
  /** NAME=URL,NAME=URL. */
  initialCluster: z.string().max(4000),
  peers: z.array(peerSchema).max(16),
})
export type NewPlace = z.output<typeof newPlaceSchema>

/** Takes effect at the next start. Cut off in between, the node asks again and is given the same id. */
export function takeNewPlace(folder: DataFolder, places: RaftPlaces, place: NewPlace): void {
  const { memberId, initialCluster, peers } = place
  rmSync(folder.etcdFolder, { recursive: true, force: true })
  folder.nodeDb.transaction(() => {
    places.begin(folder.identity.nodeId, memberId)
    folder.membership.update({ initialCluster, initialState: 'existing', forceNew: false, peers })
  })()
}

/** A survivor that is a learner, or whose Raft log is incomplete, continues alone in a new log, with the state that it has. */
export function beginAgain(
  folder: DataFolder,
  places: RaftPlaces,
  { generation, raftPort }: { generation: string; raftPort: number },
): void {
  const address = folder.membership.read()?.address ?? ''
  const initialCluster = `${folder.identity.nodeId}=${raftUrl(address, raftPort)}`
  rmSync(folder.etcdFolder, { recursive: true, force: true })
  folder.nodeDb.transaction(() => {
    places.forget()
    folder.membership.update({ generation, initialCluster, initialState: 'new', forceNew: false, peers: [] })
  })()
}
