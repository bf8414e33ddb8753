import type { DutyPerson, DutyRoleView } from '@holdfast/api/contract/duty'

export const servesChannel = (role: DutyRoleView, channel: string): boolean =>
  role.channel?.id === channel || role.ringsFirstIn.includes(channel)

export const isHeldBy = ({ holders }: DutyRoleView, person: string): boolean =>
  holders.some(({ id }) => id === person)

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
