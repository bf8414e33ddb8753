/**
 * A device's alarms, heartbeat alarms and an outgoing webhook's messages name no channel, so the node routes them. Anybody can start a
 * conversation with a program, and managers can add it to their channels. Membership is therefore not enough: the channel must be assigned.
 */
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'
import type { SourceRecord } from './source-table.ts'

type Lookup = Pick<Directory, 'sources' | 'channelsOf'>

export const isRouted = ({ can, pushTo }: Pick<PersonRecord, 'can' | 'pushTo'>): boolean =>
  can !== null && (can.includes('device') || pushTo !== null)

const hasHeartbeat = ({ sources }: Lookup, { id }: PersonRecord): boolean =>
  sources.get(id).heartbeatEveryMs !== null

/** Whether the node posts alarms of the program that name no channel, so that all its assigned channels receive them. */
export const isBroadcast = (directory: Lookup, program: PersonRecord): boolean =>
  program.can?.includes('device') === true || hasHeartbeat(directory, program)

export const hasRingingRules = ({ alarmRule, presets, rules }: SourceRecord): boolean =>
  alarmRule !== null || presets.length > 0 || rules.some((rule) => rule.do === 'ring')

/**
 * A request carries its own deadline, so any program that may post can raise an alarm. The exception is a chat bot, which may also read:
 * managers remove it as they do a person, unless its settings show that it raises alarms, or it has raised one.
 */
export function isSource(directory: Lookup, program: PersonRecord): boolean {
  const source = directory.sources.get(program.id)
  return (
    (program.can?.includes('post') === true && !program.can.includes('read')) ||
    isRouted(program) ||
    hasHeartbeat(directory, program) ||
    hasRingingRules(source) ||
    source.hasRung
  )
}

/** Built-in programs have no list, and others may have none yet. Every named channel then counts. */
export function isAssigned({ sources }: Lookup, program: PersonRecord, channel: ChannelRecord): boolean {
  if (channel.kind === 'direct') return false
  return sources.get(program.id).channels?.includes(channel.id) ?? true
}

/** The channels that receive a device's alarms and a program's heartbeat alarms, or that an outgoing webhook forwards. */
export const assignedChannels = (directory: Lookup, program: PersonRecord): ChannelRecord[] =>
  [...directory.channelsOf(program.no)].filter((channel) => isAssigned(directory, program, channel))

/** The channels in which a program's alarms can appear. A request names its channel, and needs only membership. */
export const postingChannels = (directory: Lookup, program: PersonRecord): ChannelRecord[] =>
  isRouted(program)
    ? assignedChannels(directory, program)
    : [...directory.channelsOf(program.no)].filter(({ kind }) => kind !== 'direct')

/** The program is a member of this named channel, but the node routes nothing for it there. */
export const isUnassigned = (directory: Lookup, program: PersonRecord, channel: ChannelRecord): boolean =>
  (isRouted(program) || hasHeartbeat(directory, program)) &&
  channel.kind !== 'direct' &&
  !isAssigned(directory, program, channel)
