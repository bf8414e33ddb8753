import { HoldfastError } from '@holdfast/api/contract/errors'
import { overlaps } from '@holdfast/api/contract/networks'
import { msg } from '@holdfast/api/contract/node-text'
import type { ChannelRecord, Directory, EdgeRecord } from '../../../state/directory.ts'
import { isServedAt, sitesOf } from '../../../state/edge-scope.ts'
import { postingChannels } from '../../../state/program-channels.ts'

interface Device {
  id: string
  networks: readonly string[]
  /** IDs. */
  channels: readonly string[]
}

/**
 * A node attributes an address to 1 source, so a second source there would never receive an alarm. Sources at different sites may have
 * the same private address, because each edge node accepts only its own. A new source may use a suspended or revoked one's address.
 * @throws HoldfastError `conflict`
 */
export function demandFreeAddresses(directory: Directory, { id, networks, channels }: Device): void {
  const sitesServing = (served: readonly ChannelRecord[]): EdgeRecord[] =>
    sitesOf(directory).filter((site) => served.some((channel) => isServedAt(directory, site, channel)))
  const ownSites = sitesServing(channels.flatMap((each) => directory.channels.get(each) ?? []))
  // Sources that already share an address can still change their other addresses.
  const added = networks.filter((each) => !directory.people.get(id)?.networks.includes(each))
  for (const other of directory.programs()) {
    if (other.id === id || !other.can?.includes('device') || other.status !== 'active') continue
    const taken = added.find((network) => other.networks.some((each) => overlaps(each, network)))
    if (taken === undefined || directory.sessionsOf(other.id).length === 0) continue
    const sites = sitesServing(postingChannels(directory, other))
    if (ownSites.length > 0 && sites.length > 0 && !sites.some((site) => ownSites.includes(site))) continue
    throw new HoldfastError(
      'conflict',
      msg`${other.displayName} already uses ${taken}. Each address can belong to only one source.`,
    )
  }
}
