/** A channel's escalation steps and alarm templates are one replicated setting. Edge nodes receive it with the channel. */
import type { AlarmTemplate } from '@holdfast/api/contract/alarm-policy'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { allowed } from '@holdfast/api/contract/policy'
import { isManager, mayRead } from './conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'

export interface StoredStep {
  /** The delay after the previous step; 0 for step 1, which is due at the deadline. */
  afterMs: number
  /** IDs, as the manager named them. */
  people: string[]
  channels: string[]
  /** IDs of the channels that get the escalation: `channels`, and each person's direct conversation with the sender. */
  targets: string[]
}

export interface StoredAlarmPolicy {
  /** The program that posts the steps; null without steps. */
  senderId: string | null
  steps: StoredStep[]
  templates: AlarmTemplate[]
}

const policyPrefix = 'alarms.policy.'
export const alarmPolicyKey = (channelId: string): string => `${policyPrefix}${channelId}`

/** Null: the key belongs to another setting. */
export const channelOfPolicyKey = (key: string): string | null =>
  key.startsWith(policyPrefix) ? key.slice(policyPrefix.length) : null

export const alarmSenderKey = 'alarms.sender'

type Settings = Pick<Directory, 'setting'>

const emptyPolicy: StoredAlarmPolicy = { senderId: null, steps: [], templates: [] }

/** Valid on core and edge nodes. An edge node may lack some of the target channels. */
export const alarmPolicyOf = (directory: Settings, channelId: string): StoredAlarmPolicy =>
  directory.setting(alarmPolicyKey(channelId), emptyPolicy)

export const alarmPolicyVersion = ({ settings }: Pick<Directory, 'settings'>, channelId: string): number =>
  settings.get(alarmPolicyKey(channelId))?.version ?? 0

/** The ID of the program "Holdfast alarms", on core and edge nodes; null until the first escalation step is saved. */
export const alarmSenderId = (directory: Settings): string | null =>
  directory.setting<string | null>(alarmSenderKey, null)

/**
 * A role that manages every channel suffices only for its members, because an escalation copies the text of an alarm.
 * @throws HoldfastError unless the person may see and change the channel's policy
 */
export function demandPolicyManager(
  channel: ChannelRecord | undefined,
  person: PersonRecord | undefined,
): ChannelRecord {
  if (channel === undefined || person === undefined || !mayRead(channel, person.no))
    throw new HoldfastError('not-found', 'There is no such channel, or you are not in it.')
  if (channel.kind === 'direct')
    throw new HoldfastError('bad-request', 'A direct conversation has no alarm settings.')
  if (!isManager(channel, person) && !allowed('channels.listAll', person.role))
    throw new HoldfastError(
      'forbidden',
      'Only a manager of the channel may see or change its alarm settings.',
    )
  return channel
}
