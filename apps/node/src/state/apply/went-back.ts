import type { Applying, Handler, Handlers } from '../applying.ts'
import { messageKey, seqOf } from '../keys.ts'
import { beginForkedTimeline, beginRunAgain } from '../timelines.ts'

export const wentBackAction = 'state.went-back'

/** By channel id, the range of entries that clients have received but the state lacks. */
export type LostEntries = Record<string, [from: number, to: number]>

interface WentBack {
  lost: LostEntries
  /**
   * The random part of the new timeline's id. Set if a single node was rolled back together with its running process, at an unknown
   * time.
   */
  again: string | null
  /**
   * A new timeline that forks from the previous one before the lost entries, and before any entry stored at or after `sureUntil` (ms
   * since 1970).
   */
  fork?: { id: string; sureUntil: number | null }
}

/** Records that the state was rolled back: clients have entries that it lacks, or the machine has reported the rollback. */
const wentBack: Handler<WentBack> = (applying, { lost, again, fork }, actor) => {
  const known = Object.entries(lost).flatMap(([id, [from, to]]) => {
    const channel = applying.directory.channels.get(id)
    return channel === undefined ? [] : [{ id, no: channel.no, from, to }]
  })
  if (again !== null) {
    beginRunAgain(applying.db, { random: again, at: applying.at })
    applying.changed('branch', again)
  } else if (fork !== undefined) {
    const shared = known.map(({ no, from }): [number, number] => [no, from - 1])
    if (fork.sureUntil !== null) shared.push(...headsBefore(applying, fork.sureUntil))
    beginForkedTimeline(applying.db, { id: fork.id, at: applying.at, shared })
    applying.changed('branch', fork.id)
  }
  const channels = known.map(({ no: _, ...channel }) => channel)
  applying.audit(actor, { action: wentBackAction, target: 'facility', detail: { channels } })
}

/** For each channel with entries at or after `at`, the sequence number of its last entry before that time. */
function headsBefore(applying: Applying, at: number): [channelNo: number, head: number][] {
  const written = [...applying.directory.channels.values()].filter(({ lastAt }) => lastAt >= at)
  return written.map(({ no }) => {
    const last = applying.get<{ key: number }>(
      'SELECT key FROM message WHERE key > ? AND key < ? AND at < ? ORDER BY key DESC LIMIT 1',
      messageKey(no, 0),
      messageKey(no + 1, 0),
      at,
    )
    return [no, last === undefined ? 0 : seqOf(last.key)]
  })
}

export const wentBackHandlers = {
  'state.wentBack': { apply: wentBack, by: 'node' },
} satisfies Handlers
