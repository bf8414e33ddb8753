import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { allowed } from '@holdfast/api/contract/policy'
import { isManager, isMember, mayRead } from './conversation.ts'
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
  channel.kind !== 'direct' && (isManager(channel, person) || allowed('channels.listAll', person.role))

/**
 * A role that manages every channel suffices only for its members, because an escalation copies the text of an alarm.
 * @throws HoldfastError unless the person may see and change the channel's policy
 */
export function demandPolicyManager(
  channel: ChannelRecord | undefined,
  person: PersonRecord | undefined,
): ChannelRecord {
  if (channel === undefined || person === undefined || !isMember(channel, person.no))
    throw new HoldfastError('not-found', msg`There is no such channel, or you are not in it.`)
  if (channel.kind === 'direct')
    throw new HoldfastError('bad-request', msg`A direct conversation has no alarm settings.`)
  if (!managesAlarms(channel, person))
    throw new HoldfastError(
      'forbidden',
      msg`Only a manager of the channel may see or change its alarm settings.`,
    )
  return channel
}
