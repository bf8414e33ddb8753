/** Stores and expires the history of duty roles. The leader computes the periods, because the state machine reads no time zone. */
import { hash } from 'node:crypto'
import { newAlarmSender } from '../alarm-policy.ts'
import type { Applying, Handler, Handlers } from '../applying.ts'
import type { DutyRecord, RecordedPeriod } from '../duty/record.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'
import { ensureSender } from './alarm-policy.ts'

interface RecordPayload {
  role: string
  /** The version of the record that the leader saw. A previous leader's late command has no effect. */
  version: number
  ended: RecordedPeriod[]
  /** Null: the role was removed. */
  current: DutyRecord | null
}

const record: Handler<RecordPayload> = (applying, { role: id, version, ended, current }, actor) => {
  const { settings, channels } = applying.directory
  const role = settings.get(`duty.role.${id}`)
  if (version !== settings.version(`duty.holders.${id}`) || (role === null) !== (current === null)) return
  if (role === null || current === null) {
    applying.run('DELETE FROM duty_period WHERE roleId = ?', id)
    return deleteSetting(applying, `duty.holders.${id}`)
  }
  // The alarm program sends the notices, and a site could not create it during an outage.
  if (settings.get('alarms.sender') === null) {
    const senderId = `p_${hash('sha256', `${id} ${applying.at}`).slice(0, 20)}`
    ensureSender(applying, newAlarmSender(applying.directory, senderId), actor)
  }
  // Only a clock that was ahead leaves later periods.
  applying.run('DELETE FROM duty_period WHERE roleId = ? AND endedAt > ?', id, ended[0]?.from ?? current.from)
  for (const period of ended) insertPeriod(applying, id, period, channels.get(role.channel)?.head ?? 0)
  storeSetting(applying, `duty.holders.${id}`, current)
}

function insertPeriod(applying: Applying, role: string, period: RecordedPeriod, head: number): void {
  const { from, until, ...holders } = period
  applying.run(
    'INSERT OR REPLACE INTO duty_period (roleId, startedAt, endedAt, holders, head) VALUES (?, ?, ?, ?, ?)',
    role,
    from,
    until,
    JSON.stringify(holders),
    head,
  )
}

const expire: Handler<{ role: string; before: number }> = (applying, { role, before }) => {
  applying.run('DELETE FROM duty_period WHERE roleId = ? AND endedAt <= ?', role, before)
}

export const dutyHistoryHandlers = {
  'duty.record': { apply: record, by: 'node' },
  'duty.expire': { apply: expire, by: 'node' },
} satisfies Handlers
