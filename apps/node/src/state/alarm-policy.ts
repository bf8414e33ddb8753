import { alarmSettingsRefusal } from '@holdfast/api/contract/permissions/alarms'
import { unknownChannel } from '@holdfast/api/contract/permissions/channels'
import { managesChannel } from '@holdfast/api/contract/permissions/facts'
import { demand, errorOf } from '@holdfast/api/contract/permissions/refusal'
import { factsOf, mayRead } from './conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'
import type { Setting } from './settings/table.ts'

export type StoredStep = Setting<'alarms.policy.'>['steps'][number]

export type TargetAuthor = NonNullable<Setting<'alarms.policy.'>['authors']>[string]

/**
 * The first sequence whose alarms a target may receive; Infinity: none. A manager's targets outlast the manager, like the members
 * that a manager added. Targets that were added by virtue of a role last only while their author may read the channel.
 */
export function firstEscalated(
  directory: Directory,
  channelId: string,
  author: TargetAuthor | undefined,
): number {
  if (author?.byRole === undefined) return author?.from ?? 0
  const personNo = directory.people.get(author.byRole)?.no ?? 0
  return mayRead(directory.channels.get(channelId), personNo) ? author.from : Infinity
}

/** The account for the program "Holdfast alarms", in case it does not exist yet. */
export function newAlarmSender(directory: Directory, id: string): { id: string; name: string } {
  const name = 'holdfast-alarms'
  const isTaken =
    directory.settings.get('alarms.sender') !== null || directory.personNamed(name) !== undefined
  return { id, name: isTaken ? `${name}-${id.slice(-5)}` : name }
}

/** Whether a member may change the channel's policy, duty roles and silences. */
export const managesAlarms = (channel: ChannelRecord, person: PersonRecord): boolean =>
  managesChannel(person, factsOf(channel, person))

/** @throws HoldfastError unless the person may see and change the channel's policy */
export function demandPolicyManager(
  channel: ChannelRecord | undefined,
  person: PersonRecord | undefined,
): ChannelRecord {
  if (channel === undefined || person === undefined) throw errorOf(unknownChannel)
  demand(alarmSettingsRefusal(person, factsOf(channel, person)))
  return channel
}
