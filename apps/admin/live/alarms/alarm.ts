import { type AlarmView, isUnacknowledged } from '@holdfast/api/contract/alarm-state'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Priority } from '@holdfast/api/contract/names'

export type Answer = 'acknowledge' | 'safe' | 'help'

export interface Alarm extends AlarmView {
  key: string
  /** The deadline by `performance.now()`, because the wall clock may be wrong. */
  dueAt: number
  /** The user's answer to this revision, until the node has it. */
  unsent: Answer | null
  /** Number of other people's requests for help that the user, as sender or manager, has not dismissed. */
  newHelpRequests: number
  /** When this tab learned of the latest of them, by `performance.now()`. */
  helpAskedAt?: number | undefined
  /** Of an unstored alarm: the time of its latest second call. */
  calledAt?: number | undefined
}

export type AlarmMessage = Pick<Entry, 'channel' | 'from' | 'id'> & { seq?: number | undefined }

/** Such a message has no priority label and no receipt, because its card shows the priority and the answers. */
export const isAlarmMessage = ({ data }: Pick<Entry, 'data'>): boolean =>
  data?.ack !== undefined && !data.allClear

export const toneOf = ({ ack, priority }: { priority: Priority; ack?: unknown }): 'danger' | 'warning' =>
  ack || priority === 'urgent' ? 'danger' : 'warning'

/** It is ringing or cleared, so it waits for an acknowledgement. */
export const isOpen = (alarm: AlarmView): boolean => isUnacknowledged(alarm.state)

export const isCleared = (alarm: AlarmView): boolean => alarm.state === 'cleared'

export const isWaiting = (alarm: Alarm): boolean =>
  alarm.mine === 'waiting' && isOpen(alarm) && alarm.unsent === null

/** An alarm on standby can be acknowledged, but has no banner, sound or notification. */
export const isRinging = (alarm: Alarm): boolean => isWaiting(alarm) && !alarm.standby

export const acceptsHelp = ({ ack }: AlarmView): boolean => ack.from === 'all'

export const isRollCall = (alarm: AlarmView): boolean => acceptsHelp(alarm) && alarm.ack.rollCall === true

/** The revision of a spooled report, which is not an alarm yet. */
export const noRevision = ''

export const isRevised = ({ id, revision }: AlarmView): boolean => revision !== noRevision && revision !== id

/** Identifies the content that an answer covers. A new reading keeps the revision, but a text that arrives late is new content. */
export const contentKey = ({
  from,
  id,
  revision,
  text,
  calledAt,
}: AlarmView & Pick<Alarm, 'calledAt'>): string =>
  revision === noRevision ? `${from} ${id} ${calledAt} ${text}` : `${from} ${id} ${revision} ${text !== ''}`

/** The answers that the user can give now, including a change of an earlier answer. */
export function possibleAnswers(alarm: AlarmView & Partial<Pick<Alarm, 'unsent'>>): Answer[] {
  const { unsent = null, actions } = alarm
  const isAsked = actions.includes('acknowledge') && unsent === null
  if (!actions.includes('help')) return isAsked ? ['acknowledge'] : []
  if (isAsked) return [isRollCall(alarm) ? 'safe' : 'acknowledge', 'help']
  const needsHelp = unsent === null ? alarm.needsHelp : unsent === 'help'
  return [needsHelp ? 'safe' : 'help']
}

/** A latching alarm and a roll call keep their place after the all-clear. */
const isOver = (alarm: Alarm): boolean => isCleared(alarm) && alarm.closed !== null

const ranks: Record<Priority, number> = { urgent: 0, high: 1, normal: 2 }

/** Cleared alarms last; by priority, then roll calls, then by deadline. Overdue alarms go by age, because the node does not report their deadline. */
export function strictestFirst(alarms: readonly Alarm[]): Alarm[] {
  const now = performance.now()
  return alarms.toSorted(
    (a, b) =>
      Number(isOver(a)) - Number(isOver(b)) ||
      ranks[a.priority] - ranks[b.priority] ||
      Number(isRollCall(b)) - Number(isRollCall(a)) ||
      Math.max(a.dueAt, now) - Math.max(b.dueAt, now) ||
      a.at - b.at ||
      a.seq - b.seq,
  )
}
