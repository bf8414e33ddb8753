import { alertLimits, type PendingApproval } from '@holdfast/api/contract/alerts'
import type { Caller } from '@holdfast/api/contract/calls'
import {
  confirmRefusal,
  deviceApprovalRefusal,
  isSoleApprover,
} from '@holdfast/api/contract/permissions/accounts'
import { allowed, mayGrant } from '@holdfast/api/contract/policy'
import type { Authority } from '../../../data/authority.ts'
import type { PersonRecord } from '../../../state/directory.ts'

/** The decisions that wait for the caller. Those that only someone else may take are left out. */
export function pendingApprovals(
  { directory, db }: Pick<Authority, 'directory' | 'db'>,
  { role, personId }: Pick<Caller, 'role' | 'personId'>,
): PendingApproval[] {
  const approvals: PendingApproval[] = []
  const count = (kind: 'devices' | 'quarantined-files', count: number) => {
    if (count > 0) approvals.push({ kind, count })
  }
  const user = { id: personId, role }
  const name = (kind: 'factor-reset' | 'account-confirmation', waits: (person: PersonRecord) => boolean) => {
    const people = [...directory.people.values()].filter(
      (person) => waits(person) && person.status === 'active' && person.id !== personId,
    )
    for (const { id, displayName } of people.slice(0, alertLimits.namedApprovals))
      approvals.push({ kind, personId: id, displayName })
  }
  if (allowed('devices.approve', role)) {
    const mayApprove = (holder: PersonRecord | undefined) =>
      holder?.status === 'active' &&
      deviceApprovalRefusal(user, {
        ...holder,
        isSoleApprover: holder.id === personId && isSoleApprover(holder, directory.staff()),
      }) === null
    const pending = [...directory.devices.values()].filter(
      (device) => device.status === 'pending' && mayApprove(directory.people.get(device.personId)),
    )
    count('devices', pending.length)
  }
  if (allowed('people.resetFactors', role))
    name(
      'factor-reset',
      ({ factorResetBy: by, role: theirs }) => by !== null && by !== personId && mayGrant(role, theirs),
    )
  if (allowed('people.confirm', role))
    name(
      'account-confirmation',
      (person) =>
        person.pastClosedAt !== null &&
        !person.mustChange &&
        confirmRefusal(user, person, directory.staff()) === null,
    )
  if (allowed('storedFiles.decide', role))
    count(
      'quarantined-files',
      Number(db.prepare('SELECT count(*) FROM file WHERE held IS NOT NULL').pluck().get()),
    )
  return approvals
}
