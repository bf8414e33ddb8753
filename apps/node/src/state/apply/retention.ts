/** Applies a channel's retention to its entries, files and alarms. */
import { msg } from '@holdfast/api/contract/node-text'
import { certainTime, keptFrom } from '../agreed-time.ts'
import type { Alarm } from '../alarms/alarm.ts'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { retentionDaysOf } from '../facility-settings.ts'
import { messageKey } from '../keys.ts'
import { carryNoticesOver } from './access-notices.ts'
import { announceExpiry } from './alarm-expiry.ts'
import { dropAlarms } from './alarms.ts'
import { releaseFiles } from './file-release.ts'
import { retentionRows, timeAtSql } from './messages.ts'
import { followExpiry } from './references.ts'

/** Removes the entries below `floor` that retention no longer keeps, a limited number at a time. @returns their number */
const expire: Handler<{ id: string; floor: number }> = (applying, p, actor) => {
  const channel = applying.directory.channels.get(p.id) ?? refuse('not-found', msg`There is no such channel.`)
  const certain = certainTime(applying.directory)
  const kept =
    certain === null
      ? channel.head + 1
      : keptFrom(
          { ...channel, retentionDays: retentionDaysOf(applying.directory, channel) },
          certain,
          (key) => applying.get<{ at: number }>(timeAtSql, key)?.at,
        )
  const floor = Math.min(p.floor, kept, channel.floor + retentionRows)
  if (floor <= channel.floor) return 0
  const range = [messageKey(channel.no, channel.floor), messageKey(channel.no, floor)] as const
  const removed = floor - channel.floor
  carryNoticesOver(applying, channel, range)
  let alarms: Alarm[] = []
  followExpiry(applying, range, () => {
    releaseFiles(applying, ...range)
    alarms = dropAlarms(applying, channel, floor)
    applying.run('UPDATE channel SET floor = ? WHERE id = ?', floor, p.id)
    applying.changed('channel', p.id)
  })
  applying.run('DELETE FROM message WHERE key >= ? AND key < ?', ...range)
  applying.effects.push({ e: 'expired', channelNo: channel.no, floor })
  applying.audit(actor, {
    action: 'channel.expired',
    target: p.id,
    detail: { name: channel.name, below: floor, entries: removed },
  })
  announceExpiry(applying, alarms, 'retention')
  return removed
}

export const retentionHandlers = {
  'channel.expire': { apply: expire, by: 'node' },
} satisfies Handlers
