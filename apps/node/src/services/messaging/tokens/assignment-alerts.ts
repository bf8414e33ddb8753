/** Alerts about memberships that do not do what they seem to do. */

import { msg, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'
import type { Finding } from '../../../platform/alerts.ts'
import { shortList } from '../../../platform/texts.ts'
import { reachesSomeone } from '../../../state/alarms/channel-reach.ts'
import { channelValue, memberValue } from '../../../state/concealed-names.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { assignedChannels, isBroadcast, isSource, isUnassigned } from '../../../state/program-channels.ts'
import { isLive } from '../../../state/sources.ts'

const reviewShownMs = 30 * 86_400_000
const namedItems = 5

const listed = (items: readonly TextValue[]): NodeText => shortList(items, namedItems)

const membership = (person: PersonRecord, channel: ChannelRecord): NodeText =>
  msg`${memberValue(channel, person)} in ${channelValue(channel)}`

export function* unassignedChannels(directory: Directory): Generator<Finding> {
  for (const program of directory.programs()) {
    if (program.status !== 'active' || !isSource(directory, program)) continue
    const { name } = program
    const code = `program-unassigned:${name}` as const
    const live = assignedChannels(directory, program).filter((channel) => isLive(channel, program))
    const mayRing = program.pushTo === null && directory.sessionsOf(program.id).length > 0
    const unassigned = byName(
      [...directory.channelsOf(program.no)].filter(
        (channel) => channel.archivedAt === null && isUnassigned(directory, program, channel),
      ),
    )
    if (mayRing && live.length > 0 && !live.some((channel) => reachesSomeone(directory, channel)))
      yield {
        level: 'alert',
        code,
        message: msg`The alarms of the program ${name} reach nobody, because its channels have no recipient and no working escalation step: ${listed(byName(live).map(channelValue))}. Add people to one of them.`,
      }
    else if (unassigned.length > 0)
      yield {
        level: live.length === 0 ? 'alert' : 'warning',
        code,
        message: unassignedText(program, unassigned),
      }
    else if (mayRing && !hasRoute(directory, program))
      yield {
        level: 'alert',
        code,
        message: msg`The program ${name} has no channel in which it may post, so its alarms reach nobody. Run '${`holdfast channel add CHANNEL ${name}`}', or revoke its tokens if it is obsolete.`,
      }
  }
}

const byName = (channels: readonly ChannelRecord[]): ChannelRecord[] =>
  channels.toSorted((a, b) => (a.name ?? '').localeCompare(b.name ?? ''))

/** A program that names the channel in each request may also be meant for direct conversations only. */
const hasRoute = (directory: Directory, program: PersonRecord): boolean =>
  (isBroadcast(directory, program)
    ? assignedChannels(directory, program)
    : [...directory.channelsOf(program.no)]
  ).some((channel) => isLive(channel, program))

function unassignedText({ name, can, pushTo }: PersonRecord, channels: readonly ChannelRecord[]): NodeText {
  const [list, command] = [listed(channels.map(channelValue)), `holdfast channel add CHANNEL ${name}`]
  if (pushTo !== null)
    return msg`The program ${name} forwards nothing from these channels, because no owner or security officer added it: ${list}. Assign or remove it in the channel's member list, or run '${command}'.`
  return can?.includes('device')
    ? msg`The program ${name} posts no syslog, SNMP, mail or MQTT alarms in these channels, because no owner or security officer added it: ${list}. Assign or remove it in the channel's member list, or run '${command}'.`
    : msg`The program ${name} posts no heartbeat alarms in these channels, because no owner or security officer added it: ${list}. Assign or remove it in the channel's member list, or run '${command}'.`
}

/** The results of `channel.reviewMemberships`, whose audit event has the whole lists. */
export function* reviewFindings(directory: Directory, now: number): Generator<Finding> {
  const review = directory.settings.get('membership-review')
  if (review === null || now - review.at > reviewShownMs) return
  const resolve = (pairs: typeof review.closed) =>
    pairs.flatMap(({ channelId, personId }) => {
      const [channel, person] = [directory.channels.get(channelId), directory.people.get(personId)]
      return channel && person && channel.members.has(person.no) ? [{ channel, person }] : []
    })
  const closed = resolve(review.closed).flatMap(({ channel, person }) => {
    if (channel.kind !== 'direct' && !isUnassigned(directory, person, channel)) return []
    // Staff need the program's name, which alone does not say who reads it.
    return [msg`${person.name} in ${channelValue(channel)}`]
  })
  if (closed.length > 0)
    yield {
      level: 'warning',
      code: 'subscriptions-closed',
      message: msg`The update stopped device alarms and outgoing webhooks in conversations that were not assigned to them: ${listed(closed)}. Their members could read the alarms or send through the webhook. Add those who need this to the program's channel.`,
    }
  const leftovers = resolve(review.leftovers).map(({ channel, person }) => membership(person, channel))
  if (leftovers.length > 0)
    yield {
      level: 'warning',
      code: 'group-leftovers',
      message: msg`These people stayed in a channel after leaving its group, because they had a channel role: ${listed(leftovers)}. Remove them, or mute this warning if they belong there.`,
    }
}
