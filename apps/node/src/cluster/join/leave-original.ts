import type { DataFolder } from '../../data/data-folder.ts'

/**
 * A copy of a member becomes another node, which can join beside that one, and takes part in nothing until it has: its Raft log is
 * that of the member, which would vote twice.
 * @returns its new id, which counts from the next start on
 */
export const leaveOriginal = ({ nodeDb, membership, renewId }: DataFolder): string =>
  nodeDb.transaction(() => {
    membership.update({
      fencedBecause:
        'This node is a copy of a cluster member; to use it as a separate node, stop it and run holdfast cluster join.',
    })
    return renewId()
  })()
