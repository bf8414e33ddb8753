import type { StatusView } from '@holdfast/api/contract/overview'
import type { StateView } from '../../../data/state-view.ts'
import type { Presence } from '../presence/presence.ts'

export function deviceCounts({
  db,
  directory,
  presence,
}: Pick<StateView, 'db' | 'directory'> & {
  presence: Pick<Presence, 'connectedDevices'>
}): StatusView['devices'] {
  const connected = presence.connectedDevices()
  const watched = new Set(db.prepare<[], string>('SELECT deviceId FROM offline_alert').pluck().all())
  const counts = { approved: 0, pending: 0, offline: 0, offlineWatched: 0 }
  for (const { id, status, personId } of directory.devices.values()) {
    if (status === 'pending' && directory.people.get(personId)?.status !== 'active') continue
    if (status !== 'revoked') counts[status] += 1
    if (status !== 'approved' || connected.has(id)) continue
    counts.offline += 1
    if (watched.has(id)) counts.offlineWatched += 1
  }
  return counts
}
