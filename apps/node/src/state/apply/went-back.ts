import type { Applying, Handler, Handlers } from '../applying.ts'
import { beginForkedBranch, beginRunAgain } from '../branches.ts'
import { messageKey, seqOf } from '../keys.ts'

export const wentBackAction = 'state.went-back'

/** By channel id, the first and the last entry that people had and the state has not. */
export type LostEntries = Record<string, [from: number, to: number]>

interface WentBack {
  lost: LostEntries
  /** The random part of a new run's name, when it happened to the running process of a single node, and nobody knows when. */
  again: string | null
  /** A branch that parts from the one before at what is lost, and at what was stored from `sureUntil` on (ms since 1970). */
  fork?: { id: string; sureUntil: number | null }
}

/** This state is an earlier one than the facility had: clients have entries that it does not know, or the machine says so. */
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
    beginForkedBranch(applying.db, { id: fork.id, at: applying.at, shared })
    applying.changed('branch', fork.id)
  }
  const channels = known.map(({ no: _, ...channel }) => channel)
  applying.audit(actor, { action: wentBackAction, target: 'facility', detail: { channels } })
}

/** Of the channels that were written to from a time on, the last entry before it. */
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
