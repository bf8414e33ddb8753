/**
 * Before 0.4.0, a device or outgoing webhook had no assigned channels, and a channel role for a group's member created a membership that
 * outlasted the group. The audit log shows how each of these memberships began.
 */
import { allowed } from '@holdfast/api/contract/policy'
import { groupsBringing } from '../../state/apply/members.ts'
import type { Handler } from '../../state/applying.ts'
import { may, mayRead } from '../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../state/directory.ts'
import {
  type Addition,
  additionActions,
  additions,
  type History,
  lists,
  roleOf,
} from '../../state/membership-origins.ts'
import { isRouted } from '../../state/program-channels.ts'
import { storeSetting, storeSource } from '../../state/store-setting.ts'

export const needsMembershipReview = (history: History): boolean =>
  !history.directory.settings.has('membership-review') &&
  (programsWithoutList(history.directory).length > 0 || membershipsFromRoles(history).length > 0)

export const reviewMemberships: Handler<Record<string, never>> = (applying, _payload, actor) => {
  const { directory } = applying
  if (directory.settings.has('membership-review')) return
  const history: History = { directory, all: (sql, ...args) => applying.all(sql, ...args) }
  const closed = programsWithoutList(directory).flatMap((program) => {
    const kept = legitimateChannels(history, program).map(({ id }) => id)
    storeSource(applying, program.id, { channels: kept })
    return [...directory.channelsOf(program.no)]
      .filter(({ id }) => !kept.includes(id))
      .sort((a, b) => a.no - b.no)
      .map(({ id }) => ({ channelId: id, personId: program.id }))
  })
  // Somebody who has left the group may be the channel's only manager by now, so an owner decides.
  const leftovers = membershipsFromRoles(history).filter(({ channelId, personId }) => {
    if (groupsBringing(applying, channelId, personId).length === 0) return true
    applying.run(
      "UPDATE channel_member SET origin = 'group' WHERE channelId = ? AND personId = ?",
      channelId,
      personId,
    )
    applying.changed('channel', channelId)
    return false
  })
  storeSetting(applying, 'membership-review', { at: applying.at, closed, leftovers })
  if (closed.length + leftovers.length > 0)
    applying.audit(actor, {
      action: 'channel.memberships-reviewed',
      target: '',
      detail: { closed, leftovers },
    })
}

/** Whether accepted additions explain the membership: of the program itself, or of it to a group and of that group to the channel. */
function wasAdded(
  history: History,
  program: PersonRecord,
  channel: ChannelRecord,
  accepts: (addition: Addition) => boolean,
): boolean {
  const has = (target: string, list: 'members' | 'groups', id: string) =>
    additions(history, target, list, id).some(accepts)
  return (
    has(channel.id, 'members', program.id) ||
    history.directory
      .groupIdsOf(program.id)
      .some((group) => has(group, 'members', program.id) && has(channel.id, 'groups', group))
  )
}

/**
 * The channels that a program keeps: those from a role that manages every channel, and those from somebody who gained nothing by it,
 * because they can read the device's other channels, or post in the webhook's, anyway.
 */
function legitimateChannels(history: History, program: PersonRecord): ChannelRecord[] {
  const { directory } = history
  const named = [...directory.channelsOf(program.no)]
    .filter(({ kind }) => kind !== 'direct')
    .sort((a, b) => a.no - b.no)
  const isByStaff = (addition: Addition) => allowed('channels.listAll', roleOf(history, addition))
  const given = named.filter((channel) => wasAdded(history, program, channel, isByStaff))
  const inUse = given.filter(({ archivedAt }) => archivedAt === null)
  if (inUse.length === 0) return named
  const isByInsider = (addition: Addition) => {
    const person = directory.people.get(addition.actor)
    const hasAccess = (channel: ChannelRecord) =>
      channel.kind === 'open' ||
      (person !== undefined &&
        (program.pushTo === null ? mayRead(channel, person.no) : may('send', channel, person)))
    return isByStaff(addition) || inUse.every(hasAccess)
  }
  return named.filter(
    (channel) => given.includes(channel) || wasAdded(history, program, channel, isByInsider),
  )
}

const programsWithoutList = ({ people, sources }: Directory): PersonRecord[] =>
  [...people.values()]
    .filter((each) => isRouted(each) && each.status !== 'erased')
    .filter(({ id }) => sources.get(id).channels === null)
    .sort((a, b) => a.no - b.no)

/** Memberships that look as if they were by name, but began with a channel role for a group's member. */
const membershipsFromRoles = ({ all }: History): { channelId: string; personId: string }[] =>
  all(
    `SELECT DISTINCT m.channelId, m.personId FROM audit_event r
     JOIN channel_member m ON m.channelId = r.target AND m.addedAt = r.at AND m.origin IS NULL
       AND m.personId = CASE WHEN json_valid(r.event) THEN r.event ->> '$.detail.person' END
     WHERE r.action = 'channel.member-role' AND NOT EXISTS (
       SELECT 1 FROM audit_event WHERE target = m.channelId AND at >= m.addedAt AND (
         (+action IN ('channel.created', 'channel.joined') AND actor = m.personId) OR (${additionActions} AND ${lists('members', 'm.personId')})))
     AND EXISTS (SELECT 1 FROM audit_event WHERE target = m.channelId AND seq < r.seq AND ${additionActions}
       AND json_valid(event) AND json_array_length(event, '$.detail.groups') > 0)
     ORDER BY 1, 2`,
  )
