/** Gives the memberships of an earlier release their origin, once all core nodes are updated. */
import type { Handler, Handlers } from '../applying.ts'
import {
  type History,
  legitimateChannels,
  membershipsFromRoles,
  programsWithoutList,
} from '../membership-origins.ts'
import { storeSetting } from '../store-setting.ts'
import { groupsBringing } from './members.ts'

const review: Handler<Record<string, never>> = (applying, _payload, actor) => {
  const { directory } = applying
  if (directory.settings.has('membership-review')) return
  const history: History = { directory, all: (sql, ...args) => applying.all(sql, ...args) }
  const closed = programsWithoutList(directory).flatMap((program) => {
    const kept = legitimateChannels(history, program).map(({ id }) => id)
    storeSetting(applying, `program.channels.${program.id}`, kept)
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

export const membershipReviewHandlers = {
  'channel.reviewMemberships': { apply: review, by: 'node' },
} satisfies Handlers
