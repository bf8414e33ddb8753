/** The decision of an empty node. It depends only on present facts, so a restart at any point changes nothing. */
import type { ContainerFacility, ContainerSetup } from '../../../machine/setup/container-setup.ts'

export interface OtherNode {
  /** Its HTTPS origin. */
  url: string
  state: 'facility' | 'empty' | 'unreachable'
  /** Why it is unreachable. */
  problem?: string
}

export interface BootstrapFacts {
  setup: ContainerSetup | null
  /** The other `clusterNodes`. */
  others: readonly OtherNode[]
  /** This node is the first of `clusterNodes`, or has no list. */
  isFirst: boolean
  /** The path of the newest backup in the backup folder. */
  newestBackup: string | null
}

export type BootstrapStep =
  | { do: 'create'; facility: ContainerFacility }
  | { do: 'join'; urls: string[]; joinKey: string }
  /** No facility exists, and none will be created unattended. */
  | { do: 'await-set-up' }
  | { do: 'wait'; reason: string }

export function nextStep({ setup, others, isFirst, newestBackup }: BootstrapFacts): BootstrapStep {
  const wait = (reason: string): BootstrapStep => ({ do: 'wait', reason })
  const urls = others.filter(({ state }) => state === 'facility').map(({ url }) => url)
  if (urls.length > 0)
    return setup?.joinKey === undefined
      ? wait('Another node has a facility, and this node has no join key. Add it on the Nodes page.')
      : { do: 'join', urls, joinKey: setup.joinKey }
  const silent = others.find(({ state }) => state === 'unreachable')
  if (silent !== undefined) return wait(`An unreachable node may have the facility: ${silent.problem}`)
  if (newestBackup !== null)
    return wait(
      `No node has a facility, but a backup exists: ${newestBackup}. Restore it, or move the backups away to create a new facility.`,
    )
  if (setup === null || !('facility' in setup)) return { do: 'await-set-up' }
  return isFirst
    ? { do: 'create', facility: setup }
    : wait('The first node has not created the facility yet.')
}
