/** The operations `takeDuty` and `releaseDuty` take IDs, so clients resolve a role's name from `duty.list`. */
import type { DutyRoleView } from '../contract/duty.ts'
import { HoldfastError } from '../contract/errors.ts'
import { plainName } from '../contract/name-text.ts'
import type { NewOperation } from './outbox.ts'

type JoinedRole = DutyRoleView & { channel: { id: string; name: string } }

/**
 * @param reference name, ID, or handle with an optional `@` or `%`
 * @throws HoldfastError `not-found`, or `forbidden` if the user is not in the role's channel
 */
export function findDutyRole(roles: readonly DutyRoleView[], reference: string): JoinedRole {
  const typed = plainName(reference)
  const role =
    roles.find(({ id, name }) => id === reference || plainName(name) === typed) ??
    roles.find(({ handle }) => handle === typed.replace(/^[@%]/, ''))
  if (!role) throw new HoldfastError('not-found', `There is no duty role called "${reference}".`)
  if (!role.channel)
    throw new HoldfastError('forbidden', `You are not a member of the channel of ${role.name}.`)
  return { ...role, channel: role.channel }
}

/** Ends the user's own take, or with `force` that of the current holder. */
export function releaseOperation({ id, channel, source, holders }: JoinedRole, force = false): NewOperation {
  return {
    t: 'releaseDuty',
    channel: channel.id,
    role: id,
    holder: force && source === 'taken' ? holders[0]?.id : undefined,
  }
}
