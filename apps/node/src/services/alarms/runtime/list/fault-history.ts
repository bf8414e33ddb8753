/** Pages through the ended faults, newest first. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { type Alarm, timerOf } from '../../../../state/alarms/alarm.ts'
import type { AlarmCursor, AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import type { AlarmBoard } from '../alarm-board.ts'

const historyLimits = {
  /** Rows that are read in 1 turn of the event loop. */
  batchRows: 250,
  /** A search that has read this many rows returns what it has found, with a cursor. */
  scannedRows: 5000,
} as const

interface HistoryRequest {
  channelNos: readonly number[]
  before: string | undefined
  limit: number
  isListed(alarm: Alarm): boolean
}

const newestFirst = (a: AlarmCursor, b: AlarmCursor): number =>
  b.at - a.at || b.channelNo - a.channelNo || b.seq - a.seq

function placeOf(cursor: string | undefined): AlarmCursor {
  const [at = Number.MAX_SAFE_INTEGER, channelNo = 0, seq = 0] = cursor?.split('-').map(Number) ?? []
  return { at, channelNo, seq }
}

export async function readHistory(
  rows: AlarmRows,
  board: Pick<AlarmBoard, 'overlay'>,
  { channelNos, before, limit, isListed }: HistoryRequest,
): Promise<{ alarms: Alarm[]; next?: string }> {
  const isRow = (alarm: Alarm) => !hasReturned(rows, alarm) && isListed(alarm)
  const found: Alarm[] = []
  let from: AlarmCursor | undefined = placeOf(before)
  for (let scanned = 0; from && found.length <= limit && scanned < historyLimits.scannedRows;) {
    if (scanned > 0) await nextTurn()
    const count = scanned === 0 ? limit + 1 : historyLimits.batchRows
    const start: AlarmCursor = from
    const stored = rows.endedBefore(channelNos, start, count)
    const end = stored.length === count ? stored.at(-1) : undefined
    const queued = board.overlay.alarms
    const isInBatch = (alarm: Alarm) =>
      channelNos.includes(alarm.channelNo) &&
      newestFirst(start, alarm) < 0 &&
      (end === undefined || newestFirst(alarm, end) <= 0)
    const batch = [...stored.filter(({ id }) => !queued.has(id)), ...[...queued.values()].filter(isInBatch)]
    found.push(...batch.filter(isRow).sort(newestFirst))
    scanned += count
    from = end
  }
  const alarms = found.slice(0, limit)
  const last = found.length > limit ? alarms.at(-1) : from
  return { alarms, ...(last && { next: `${last.at}-${last.channelNo}-${last.seq}` }) }
}

/** A fault that returns before its acknowledgement keeps its timer, and the later alarm stands for both. */
function hasReturned(rows: AlarmRows, alarm: Alarm): boolean {
  const next = alarm.closed?.reason === 'all-clear' && alarm.seq > 0 ? rows.nextWithKey(alarm) : undefined
  return next !== undefined && timerOf(next) === timerOf(alarm)
}
