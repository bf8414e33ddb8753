/** The rules for changes of a plan and its overrides. The state machine enforces them, and a preview checks them too. */

import { channelAliases, channelMention } from '@holdfast/api/contract/mentions'
import { msg } from '@holdfast/api/contract/node-text'
import { dutyPlanRefusal } from '@holdfast/api/contract/permissions/duty'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { refuse } from '../applying.ts'
import { factsOf, isMember } from '../conversation.ts'
import type { Directory } from '../directory.ts'
import { canHold, storedRoles } from './admit.ts'
import { afterUpdate, type DutyRole, plannedIds, type RoleChanges } from './roles.ts'

/** @param people of an override */
export function demandPlanner(
  directory: Directory,
  role: DutyRole,
  personId: string,
  people?: readonly string[],
): void {
  const [channel, person] = [directory.channels.get(role.channel), directory.people.get(personId)]
  if (channel === undefined || person === undefined || !isMember(channel, person.no))
    refuse('forbidden', msg`You are not in the channel of the duty role "${role.name}".`)
  demand(dutyPlanRefusal(person, factsOf(channel, person), people))
}

export function demandUnusedHandle(directory: Directory, { id, handle }: DutyRole): void {
  const other = storedRoles(directory).find((each) => each.handle === handle && each.id !== id)
  if (other !== undefined) refuse('conflict', msg`The duty role "${other.name}" exists already.`)
  const names = [channelMention, ...channelAliases, ...[...directory.groups.values()].map(({ name }) => name)]
  if (names.includes(handle) || directory.personNamed(handle) !== undefined)
    refuse(
      'conflict',
      msg`@${handle} already mentions a person, a group or the channel. Choose another name.`,
    )
}

export function demandHolders(directory: Directory, role: DutyRole, people: readonly string[]): void {
  for (const id of people) {
    const person = directory.people.get(id)
    if (!canHold(directory, role, person))
      refuse(
        'bad-request',
        msg`${person?.name ?? id} cannot hold this role: only active people in #${directory.channels.get(role.channel)?.name ?? ''} can.`,
      )
  }
}

/**
 * @param version the version that the changes are based on
 * @returns the changed role
 */
export function admitUpdate(
  directory: Directory,
  before: DutyRole,
  changes: RoleChanges,
  version: number | undefined,
): DutyRole {
  if (version !== undefined && version !== before.version)
    refuse('conflict', msg`Someone else changed this duty role; reload it and try again.`)
  const role = afterUpdate(before, changes)
  if (role.handle !== before.handle) demandUnusedHandle(directory, role)
  // A suspended person may stay in the plan, so that the turns of the others do not move.
  const kept = plannedIds(before)
  const added = [...plannedIds(changes)].filter((id) => !kept.has(id) && !directory.groups.has(id))
  demandHolders(directory, role, added)
  return role
}
