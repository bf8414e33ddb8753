import type { TargetProblem } from '@holdfast/api/contract/alarm-policy'
import { alarmSettingsRefusal } from '@holdfast/api/contract/permissions/alarms'
import { unknownChannel } from '@holdfast/api/contract/permissions/channels'
import { isActive, managesAllChannels, managesChannel } from '@holdfast/api/contract/permissions/facts'
import { demand, errorOf } from '@holdfast/api/contract/permissions/refusal'
import { factsOf, isMember, may, mayRead } from './conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'
import type { Setting } from './settings/table.ts'

export type StoredStep = Setting<'alarms.policy.'>['steps'][number]

export type TargetAuthor = NonNullable<Setting<'alarms.policy.'>['authors']>[string]

export type Pause = Extract<TargetProblem, 'author-left' | 'author-cannot-post'>

/**
 * A step acts with its author's permissions, so they are checked whenever it is used. Escalation must also survive staff changes,
 * so a manager's target outlasts the manager unless it would then exceed those permissions.
 * @param targetId a person or a channel
 * @returns the reason why the target is paused, or null
 */
export function pauseOf(directory: Directory, channelId: string, targetId: string): Pause | null {
  const { channels, people, settings } = directory
  const author = settings.get(`alarms.policy.${channelId}`).authors?.[targetId]
  const [source, target] = [channels.get(channelId), channels.get(targetId)]
  if (author?.byRole !== undefined && !mayRead(source, people.get(author.byRole)?.no ?? 0))
    return 'author-left'
  if (source === undefined || targetId === channelId) return null
  const authorId = author?.by ?? author?.byRole
  const authorNo = people.get(authorId ?? '')?.no ?? 0
  const isOwn = targetId === authorId || (target !== undefined && isOnlyPerson(directory, target, authorNo))
  if (isOwn && source.kind !== 'open' && !isMember(source, authorNo)) return 'author-left'
  // Anybody may join an open channel and post there. An edge node does not post in a channel that it lacks.
  if (target === undefined || target.kind === 'open') return null
  // Those who administer every channel can let themselves post in it, and usually leave the channels that they set up.
  const account = people.get(authorId ?? '')
  if (account !== undefined && isActive(account) && managesAllChannels(account)) return null
  if (authorId !== undefined) return isPoster(directory, target, authorNo) ? null : 'author-cannot-post'
  // The author is an unknown manager. Pausing every such target would stop escalations that work.
  if (target.kind !== 'announcement') return null
  for (const [no, { role }] of source.members)
    if (role === 'manager' && isPoster(directory, target, no)) return null
  return 'author-cannot-post'
}

const isOnlyPerson = ({ peopleByNo }: Directory, channel: ChannelRecord, personNo: number): boolean =>
  mayRead(channel, personNo) &&
  [...channel.members.keys()].every((no) => no === personNo || peopleByNo.get(no)?.kind !== 'person')

/** An archived target is reported as such, so archiving does not count here. */
function isPoster({ peopleByNo }: Directory, channel: ChannelRecord, personNo: number): boolean {
  const person = peopleByNo.get(personNo)
  return (
    person !== undefined &&
    mayRead(channel, personNo) &&
    may('send', { ...channel, archivedAt: null }, person)
  )
}

/** The first sequence whose alarms a target may receive; Infinity: none. */
export const firstEscalated = (directory: Directory, channelId: string, targetId: string): number =>
  pauseOf(directory, channelId, targetId) === null
    ? (directory.settings.get(`alarms.policy.${channelId}`).authors?.[targetId]?.from ?? 0)
    : Infinity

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
