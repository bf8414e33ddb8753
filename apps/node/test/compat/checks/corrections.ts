/** Recorded results that have changed, with their current values. The changelog lists each as a correction or a break. */
import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import type { ChannelState } from '@holdfast/api/contract/frames'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import semver from 'semver'

/** 0.3.0 showed only the first text of a grouped alarm. */
const groupedTexts: Record<string, string> = {
  'Sensor 20': 'Sensor 21\n\nSensor 20',
  Grouped: 'Tank 2 is still high\n\nGrouped',
}

const correctedAlarm = (alarm: AlarmView): AlarmView => ({
  ...alarm,
  text: groupedTexts[alarm.text] ?? alarm.text,
})

function correctedRecipients(
  { text, ack, closed }: AlarmView,
  recorded: AlarmRecipient[],
): Partial<AlarmRecipient>[] {
  // 0.3.0 omitted the taker of an escalation.
  if (text === 'Acknowledged at step 1')
    return [{ person: 'anna', acknowledged: true, viaEscalation: true }, ...recorded]
  if (closed !== null || ack.from === 'all') return recorded
  // An open alarm for anyone follows the channel's active members.
  return recorded.map((each) => (each.person === 'cleo' ? { person: 'dora', acknowledged: false } : each))
}

/** A channel role made a group's member look as if added by name. */
const correctedChannel = (channel: ChannelDetail): ChannelDetail => ({
  ...channel,
  members: channel.members.map((member) =>
    channel.name === 'notices' && member.name === 'ben' ? { ...member, via: 'crew' } : member,
  ),
})

/**
 * In 0.4.0 a muted channel silenced an alarm. An alarm rings through it, so no recipient is silenced.
 * 0.5.0 reported receipts for a person whom a leader had only marked as safe.
 */
function correctedReceipts(result: unknown): unknown {
  const { alarm, recipients } = result as { alarm: AlarmView; recipients: AlarmRecipient[] }
  const unproved = { read: false, received: false }
  return {
    alarm,
    recipients: recipients.map(({ silenced, ...rest }) => ({ ...rest, ...(rest.seenSafeBy && unproved) })),
  }
}

/** Up to 0.5.0, the deleted message of this channel counted as unread. */
const channelWithDeletion = 'Arrivals, departures, 潮汐'

export function correctedInitialState(name: string, recorded: object): object {
  const { channels } = recorded as { channels: ChannelState[] }
  const hasUnreadDeletion = ({ topic }: ChannelState) =>
    topic === channelWithDeletion && ['olga', 'anna'].includes(name)
  return {
    ...recorded,
    channels: channels.map((each) => (hasUnreadDeletion(each) ? { ...each, unread: each.unread - 1 } : each)),
  }
}

export function corrected(version: string, procedure: string, result: unknown): unknown {
  if (semver.gte(version, '0.4.0'))
    return procedure === 'alarms.recipients' ? correctedReceipts(result) : result
  // A webhook's path and query can hold credentials.
  if (procedure === 'tokens.list')
    return (result as ProgramView[]).map((each) => ({
      ...each,
      pushTo: each.pushTo && new URL(each.pushTo).origin,
    }))
  if (procedure === 'channels.get') return correctedChannel(result as ChannelDetail)
  if (procedure === 'alarms.list')
    return { alarms: (result as { alarms: AlarmView[] }).alarms.map(correctedAlarm) }
  if (procedure !== 'alarms.recipients') return result
  const { alarm, recipients } = result as { alarm: AlarmView; recipients: AlarmRecipient[] }
  return { alarm: correctedAlarm(alarm), recipients: correctedRecipients(alarm, recipients) }
}
