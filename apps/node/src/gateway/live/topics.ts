/** Names what a commit has changed, in the terms by which queries declare their dependencies. */
import type { Directory } from '../../state/directory.ts'
import { isDutyOperation, isSilenceOperation, storedRoles } from '../../state/duty/admit.ts'
import { plannedIds } from '../../state/duty/roles.ts'
import type { Effect, PendingEffect, RecordKind } from '../../state/effects.ts'
import { type SettingKey, settingsByPrefix } from '../../state/settings/table.ts'

type Kind =
  | Exclude<RecordKind, 'setting'>
  /** By channel ID. */
  | 'entries'
  /** By channel ID, and by channel ID and person ID with a space between. */
  | 'marks'
  /** By channel ID: any change of an alarm. */
  | 'faults'
  /** By channel ID: a change that may give an alarm another state. */
  | 'fault_counts'
  /** By person ID: one of their channels has changed, or they have joined or left one. */
  | 'memberships'
  /** By person ID: one of their devices has changed. */
  | 'devices'
  /** By person ID: one of their sessions has begun or changed. Only the session's own topic reports its end. */
  | 'sessions'
  /** By person ID. */
  | 'presence'

/** State in the memory of the process that owns the data folder. Its service reports each change. */
export const processTopics = ['alert', 'backup', 'ldap_sync'] as const
type ProcessTopic = (typeof processTopics)[number]

/** A change of any record of a kind, or of 1 record. A setting's prefix stands for all keys that begin with it. */
export type Topic =
  | Kind
  | `${Kind}:${string}`
  | 'setting'
  | `setting:${SettingKey}`
  /** Every administrative change. */
  | 'audit'
  | 'files'
  /** Anything that decides who holds a duty role, or whether they can be rung. */
  | 'duty'
  | 'silence'
  /** An edge node's link has gone down or come back. */
  | 'link'
  /** A cluster member has fallen silent, or is heard again. */
  | 'peers'
  /** The node has begun to use another CA or certificate, which happens after the commit. */
  | 'certificates'
  | ProcessTopic

/** The records that decide whether a program is a source, and where. */
export const sourceTopics: readonly Topic[] = ['source', 'setting:alerts.config']

const prefixes = Object.keys(settingsByPrefix) as (keyof typeof settingsByPrefix)[]

/** @param departed people who have left a channel, and whom its members therefore no longer include */
export function topicsOf(
  effects: readonly Effect[],
  directory: Directory,
  departed: readonly number[],
): Set<Topic> {
  const topics = new Set<Topic>()
  const add = (kind: Kind, id: string | undefined) => {
    topics.add(kind)
    if (id !== undefined) topics.add(`${kind}:${id}`)
  }
  const channelId = (no: number) => directory.channelsByNo.get(no)?.id
  const personId = (no: number) => directory.peopleByNo.get(no)?.id
  const queued = ({ name }: PendingEffect) => {
    if (isDutyOperation(name)) topics.add('duty')
    if (isSilenceOperation(name)) topics.add('silence')
  }
  const changed = (kind: Exclude<RecordKind, 'setting'>, id: string, members?: readonly string[]) => {
    // These IDs begin with the account's.
    add(kind, kind === 'set_aside' || kind === 'preference' || kind === 'wording' ? id.split(' ')[0] : id)
    // 1 topic per shown person is enough for a chat.
    if (kind === 'person' || kind === 'picture') add('profile', id)
    if (kind === 'device') add('devices', directory.devices.get(id)?.personId)
    if (kind === 'session') add('sessions', directory.sessions.get(id)?.personId)
    if (kind === 'channel') {
      const everyone = () => [...(directory.channels.get(id)?.members.keys() ?? [])].map(personId)
      for (const member of members ?? everyone()) add('memberships', member)
    }
    if (kind === 'channel' && storedRoles(directory).some(({ channel }) => channel === id)) topics.add('duty')
    if (kind === 'group' && storedRoles(directory).some((role) => plannedIds(role).has(id)))
      topics.add('duty')
    if (kind === 'person' && isInDutyChannel(directory, id)) topics.add('duty')
  }
  for (const effect of effects)
    switch (effect.e) {
      case 'changed':
        if (effect.kind === 'setting') for (const topic of settingTopics(effect.id)) topics.add(topic)
        else changed(effect.kind, effect.id, effect.members)
        break
      case 'entries':
      case 'expired':
        add('entries', channelId(effect.channelNo))
        break
      case 'marks':
        for (const { channelNo, personNo } of effect.marks) {
          add('marks', channelId(channelNo))
          add('marks', `${channelId(channelNo)} ${personId(personNo)}`)
        }
        break
      case 'pending':
        queued(effect)
        break
      case 'stored':
        queued(effect.entry)
        break
      case 'refused':
        queued(effect.entry)
        add('set_aside', personId(effect.entry.personNo))
        break
      case 'provisionalEnded':
        add('channel', effect.id)
        break
      default:
        topics.add(effect.e)
    }
  for (const no of departed) add('memberships', personId(no))
  return topics
}

function settingTopics(key: string): Topic[] {
  const prefix = prefixes.find((each) => key.startsWith(each))
  return [
    'setting',
    `setting:${key as SettingKey}`,
    ...(prefix === undefined ? [] : [`setting:${prefix}` as const]),
    ...(key.startsWith('duty.') ? ['duty' as const] : []),
    ...(prefix === 'alarms.silences.' ? ['silence' as const] : []),
  ]
}

/** Only the members of a role's channel can hold it. */
export function isInDutyChannel(directory: Directory, personId: string): boolean {
  const no = directory.people.get(personId)?.no ?? 0
  return storedRoles(directory).some(({ channel }) => directory.channels.get(channel)?.members.has(no))
}
