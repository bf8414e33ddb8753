/** Permissions on channels that come from a channel role or a facility setting, in addition to those of the policy table. */

import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'
import { isManager } from '@holdfast/api/contract/permissions/facts'
import { forbidden, type Refusal } from '@holdfast/api/contract/permissions/refusal'
import { allowed } from '@holdfast/api/contract/policy'
import type { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { factsOf } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'

export const mayCreate = (directory: Directory, { role }: Caller): boolean =>
  allowed('channels.create', role) || facilitySettings(directory).memberChannels

export function demandCreator(directory: Directory, caller: Caller): void {
  if (!mayCreate(directory, caller))
    throw new HoldfastError('forbidden', msg`Only staff can create channels in this facility.`)
  if (allowed('channels.create', caller.role)) return
  const created = [...directory.channels.values()].filter(
    ({ kind, createdBy }) => kind !== 'direct' && createdBy === caller.personId,
  )
  if (created.length >= limits.memberChannels)
    throw new HoldfastError(
      'too-many',
      msg`A member can create at most ${limits.memberChannels} channels. Ask an operator to create this one.`,
    )
}

function manages(directory: Directory, channel: ChannelRecord, caller: Caller): boolean {
  const person = directory.people.get(caller.personId)
  return person !== undefined && isManager(factsOf(channel, person))
}

const isEscalationTarget = ({ channels, settings }: Directory, targetId: string): boolean =>
  [...channels.values()].some(
    ({ id, archivedAt }) =>
      archivedAt === null &&
      settings.get(`alarms.policy.${id}`).steps.some(({ targets }) => targets.includes(targetId)),
  )

/** The reason why the caller may not archive or unarchive the channel, or null. */
export function archiveRefusal(
  directory: Directory,
  channel: ChannelRecord,
  caller: Caller,
  alarms: Pick<AlarmRows, 'openIn'>,
): Refusal | null {
  if (channel.kind === 'direct') return forbidden(msg`A direct conversation cannot be archived.`)
  if (allowed('channels.archive', caller.role)) return null
  if (!facilitySettings(directory).memberChannels)
    return forbidden(
      msg`Only an owner, security officer or operator can archive or unarchive channels in this facility.`,
    )
  if (!manages(directory, channel, caller))
    return forbidden(msg`Only a manager of the channel can archive or unarchive it.`)
  if (directory.settings.get('defaultChannels').includes(channel.id))
    return forbidden(
      msg`Only an owner, security officer or operator can archive or unarchive a default channel.`,
    )
  if (channel.archivedAt === null && alarms.openIn(channel.no).length > 0)
    return forbidden(
      msg`Only an owner, security officer or operator can archive or unarchive a channel with open alarms.`,
    )
  if (channel.archivedAt === null && isEscalationTarget(directory, channel.id))
    return forbidden(
      msg`Only an owner, security officer or operator can archive or unarchive an escalation target.`,
    )
  return directory.programs().some(({ no }) => channel.members.has(no))
    ? forbidden(msg`Only staff can archive or unarchive a channel with equipment or programs.`)
    : null
}
