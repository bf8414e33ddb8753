/**
 * Rules that came after the first release. A node that still runs an older version judges a command by the older ones,
 * and all must come to the same state: so the new ones hold from the entry of the log on by which every node has said
 * that it knows them.
 */
import { compareVersions, isVersion } from '../platform/versions.ts'
import type { Directory } from './directory.ts'

/** Brought: who may propose what, and what a change of members lets people read. */
const present = '0.2.0'

/** Exists only in an edge node's replica: the version of the core node that sent all its records. */
export const followedSetting = 'followed'

export const presentRulesHold = (directory: Pick<Directory, 'nodes'>): boolean =>
  allNodesKnow(directory, present)

/** Whether every node runs the version `since`, or a later one. */
export function allNodesKnow(
  { nodes, settings }: Pick<Directory, 'nodes'> & Partial<Pick<Directory, 'settings'>>,
  since: string,
): boolean {
  // A single core node may have no version in its record, so an edge node also checks the version that it follows.
  const followed = settings?.get(followedSetting)?.value
  if (typeof followed === 'string' && isVersion(followed) && compareVersions(followed, since) < 0)
    return false
  // A node that is alone may not have said what it runs: it is this one.
  for (const { version } of nodes.values())
    if (isVersion(version) && compareVersions(version, since) < 0) return false
  return true
}
