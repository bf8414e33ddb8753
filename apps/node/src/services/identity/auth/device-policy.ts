/**
 * Where policy admits only approved devices:
 *
 * 1. Talk needs a proof of the device's key with each call and connection.
 * 2. For all else it is enough that the session was opened or shown on one. So it is for the content of files, which the browser
 *    fetches by itself for a picture or a link, without a proof.
 * 3. As long as no owner has an approved device all else stays open: somebody has to approve the first one.
 * 4. So it does for an owner who came in with a recovery code, because the device is what they may have lost.
 * 5. A program needs none: who made its token has approved it, and may have said from which networks it is good.
 */

import { deviceRequired } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import { isPager } from '@holdfast/api/contract/pager-link'
import { recoversWithoutDevice } from '@holdfast/api/contract/permissions/accounts'
import { recovered, wasShownOn } from '../../../state/apply/session-locations.ts'
import type { Directory, SessionRecord } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'

type Shown = Pick<Caller, 'personId' | 'deviceId'>

/** Whether talk is refused to a call or connection that proved this device, or none. */
export const lacksProof = (directory: Directory, { personId, deviceId }: Shown): boolean =>
  deviceId === null &&
  facilitySettings(directory).deviceRequired &&
  (directory.people.get(personId)?.can ?? null) === null

/** Whether the session proves a device now, or was opened or shown on one that is approved. */
export function isOnDevice(
  { devices, people }: Directory,
  session: SessionRecord,
  deviceId: string | null,
): boolean {
  if (deviceId !== null) return true
  if (wasShownOn(session, recovered) && recoversWithoutDevice(people.get(session.personId)?.role)) return true
  return session.shownOn.split(' ').some((id) => devices.get(id)?.status === 'approved')
}

/** Whether all but finding one's way to an approved device is refused to a session. */
export const lacksDevice = (directory: Directory, session: SessionRecord, deviceId: string | null): boolean =>
  lacksProof(directory, { personId: session.personId, deviceId }) &&
  !isOnDevice(directory, session, deviceId) &&
  ownerHasDevice(directory)

export function ownerHasDevice(directory: Directory): boolean {
  return directory
    .staff()
    .some(
      ({ id, role }) =>
        role === 'owner' &&
        directory.devicesOf(id).some((device) => device.status === 'approved' && !isPager(device)),
    )
}

/** @throws HoldfastError `device-required` */
export function demandDevice(directory: Directory, shown: Shown): void {
  if (lacksProof(directory, shown)) throw deviceRequired()
}

/** For what a browser fetches by itself. @throws HoldfastError `device-required` */
export function demandShownDevice(directory: Directory, caller: Caller): void {
  const session = directory.sessions.get(caller.sessionId)
  if (!lacksProof(directory, caller) || (session && isOnDevice(directory, session, caller.deviceId))) return
  throw deviceRequired()
}
