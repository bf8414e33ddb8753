import { maxListedChannels, type PagerSite } from '@holdfast/api/contract/pagers'
import { wasShownOn } from '../../../state/apply/session-locations.ts'
import type { DeviceRecord, Directory } from '../../../state/directory.ts'
import { isServedAt, sitesOf } from '../../../state/edge-scope.ts'
import { pagerSessionId } from '../../../state/pager-session.ts'
import type { Presence } from '../../devices/presence/presence.ts'

interface Sources {
  directory: Directory
  presence: Pick<Presence, 'ofDevice' | 'edgesOf'>
}

/** The sites that a pager is connected to; while it is offline, those at which it was added or used. */
export function pagerSites({ directory, presence }: Sources, device: DeviceRecord): PagerSite[] {
  const session = directory.sessions.get(pagerSessionId(device.id))
  const current = presence.ofDevice(device) === 'offline' ? null : presence.edgesOf(device)
  const channels = [...directory.channelsOf(directory.people.get(device.personId)?.no ?? 0)]
  return sitesOf(directory)
    .filter((edge) => current?.includes(edge) ?? (session && wasShownOn(session, edge.id)))
    .map((edge) => {
      const names = channels
        .filter((channel) => channel.archivedAt === null && !isServedAt(directory, edge, channel))
        .map(({ name }) => name ?? '')
      return {
        name: edge.name,
        unreplicated: names.sort().slice(0, maxListedChannels),
        unreplicatedCount: names.length,
      }
    })
}
