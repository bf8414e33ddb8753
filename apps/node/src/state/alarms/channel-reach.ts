/** Whether a new alarm in a channel would ask anybody. It does not matter whether that person is online. */
import { pauseOf } from '../alarm-policy.ts'
import { may } from '../conversation.ts'
import type { ChannelRecord, Directory } from '../directory.ts'
import { askedMembers } from './alarm-access.ts'

function hasRecipient(directory: Directory, channel: ChannelRecord): boolean {
  const asked = askedMembers(directory, channel.no)
  for (const no of channel.members.keys()) if (asked.has(no)) return true
  return false
}

/** Whether an escalation that this program posts in the target asks anybody. A site assumes that an unreplicated target does. */
export function targetReachesSomeone(
  directory: Directory,
  senderId: string | null,
  targetId: string,
): boolean {
  const [sender, target] = [directory.people.get(senderId ?? ''), directory.channels.get(targetId)]
  return (
    target === undefined ||
    (sender !== undefined && may('send', target, sender) && hasRecipient(directory, target))
  )
}

/** Whether the channel has a recipient or a working escalation step. */
export function reachesSomeone(directory: Directory, channel: ChannelRecord): boolean {
  if (hasRecipient(directory, channel)) return true
  const { senderId, steps } = directory.settings.get(`alarms.policy.${channel.id}`)
  return steps.some(({ people, channels, targets }) =>
    [...people, ...channels].some(
      (named, index) =>
        pauseOf(directory, channel.id, named) === null &&
        targetReachesSomeone(directory, senderId, targets[index] ?? named),
    ),
  )
}
