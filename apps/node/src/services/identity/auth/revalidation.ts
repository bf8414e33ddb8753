import type { Listeners } from '../../../data/changes.ts'
import type { Directory } from '../../../state/directory.ts'

/** Whether a commit can have ended a connection's access. Without a session ID, any ended session counts. */
export type IsAffected = (open: { personId: string; sessionId?: string }) => boolean

export const everyone: IsAffected = () => true

/** Calls `revalidate` for each commit that changes users or devices, or ends sessions. */
export function revalidationListeners(
  directory: Directory,
  revalidate: (isAffected: IsAffected) => void,
): Listeners {
  const ofPeople = (ids: readonly string[]) => {
    // An owner's first approved device enforces the device policy for all. The user of a deleted record is unknown.
    const affectsAll = ids.some(
      (id) => !directory.people.has(id) || directory.people.get(id)?.role === 'owner',
    )
    const changed = new Set(ids)
    revalidate(affectsAll ? everyone : ({ personId }) => changed.has(personId))
  }
  return {
    session: (ids) => {
      const ended = new Set(ids.filter((id) => !directory.sessions.has(id)))
      if (ended.size > 0) revalidate(({ sessionId }) => sessionId === undefined || ended.has(sessionId))
    },
    device: (ids) => ofPeople(ids.map((id) => directory.devices.get(id)?.personId ?? '')),
    person: ofPeople,
  }
}
