/** Version gates over the table in contract/features.ts. */
import { type Feature, features } from '@holdfast/api/contract/features'
import { compareVersions, isVersion } from '../platform/versions.ts'
import type { Directory } from './directory.ts'

/** An unknown version passes, because a single node may have none in its own record. */
export const supports = (version: string, feature: Feature): boolean =>
  !isVersion(version) || compareVersions(version, features[feature]) >= 0

/**
 * Whether every core node supports a feature. It reads only replicated state, so in the state machine the answer changes at the same
 * log entry on every node.
 */
export function coreSupports(
  { nodes, settings }: Pick<Directory, 'nodes'> & Partial<Pick<Directory, 'settings'>>,
  feature: Feature,
): boolean {
  // A single core node may have no version in its record, so an edge node also checks the version that it follows.
  const followed = settings?.get('followed')
  if (typeof followed === 'string' && !supports(followed, feature)) return false
  for (const { version } of nodes.values()) if (!supports(version, feature)) return false
  return true
}
