import type { DutyPerson, DutyRoleView } from '@holdfast/api/contract/duty'
import type { OwnShift } from '@holdfast/api/contract/duty-shifts'

export const servesChannel = (role: DutyRoleView, channel: string): boolean =>
  role.channel?.id === channel || role.ringsFirstIn.includes(channel)

export const isHeldBy = ({ holders }: DutyRoleView, person: string): boolean =>
  holders.some(({ id }) => id === person)

/** The end of the user's duty in a role that they take until `until`: a shift of their own may continue it. Null: it has no end. */
export function endOfDuty(role: string, until: number | null, shifts: readonly OwnShift[]): number | null {
  if (until === null) return null
  const next = shifts.find(
    (each) => each.role.id === role && each.from <= until && (each.until ?? Infinity) > until,
  )
  return next ? next.until : until
}

/** The people whom an alarm of `sender` rings first. Empty: the whole channel rings. */
export function firstRung(
  roles: readonly DutyRoleView[],
  sender: string,
  isMember: (id: string) => boolean,
): DutyPerson[] {
  const holders = roles
    .filter(({ source, warnings }) => source === 'taken' || !warnings.some(({ kind }) => kind === 'clock'))
    .flatMap((role) => role.holders)
    .filter(({ id }) => id !== sender && isMember(id))
  return [...new Map(holders.map((person) => [person.id, person])).values()]
}
