import type { DataFolder } from '../../data/data-folder.ts'

/**
 * Gives a clone of a member a new node id, so that it can join alongside the original. The clone is fenced until it has joined,
 * because it has the original's Raft log, and that member would otherwise vote twice.
 * @returns the new id, which takes effect at the next start
 */
export const leaveOriginal = ({ nodeDb, membership, renewId }: DataFolder): string =>
  nodeDb.transaction(() => {
    membership.update({
      fencedBecause:
        'This node is a copy of a cluster member; to use it as a separate node, stop it and run holdfast cluster join.',
    })
    return renewId()
  })()
