/** Selects the spooled alarms that people see before they are stored. */
import type { ChannelRecord } from '../../../../state/directory.ts'
import { type ListedAlarm, type UnstoredList, unstoredLimits } from '../../runtime/unstored-alarms.ts'
import { hashOf, type SpooledAlarm } from '../alarm.ts'
import { historyLimits, originOf, streamOf } from '../history/entry.ts'

export interface UnstoredRules {
  /** None if the alarm could not be posted on a writable node either. */
  channelsOf(alarm: SpooledAlarm): readonly Pick<ChannelRecord, 'id'>[]
  isUrgent(alarm: SpooledAlarm): boolean
  isSilenced(alarm: SpooledAlarm, channel: string): boolean
  /** It only repeats a fault that someone has taken. */
  isTaken(alarm: SpooledAlarm, channel: string): boolean
  /** Nobody has been rung for it, so it rings once even after its all-clear. */
  isUnheard(alarm: SpooledAlarm, channel: string): boolean
  /** The text of its message. */
  textOf(alarm: SpooledAlarm): string
}

/**
 * Above the limits, urgent alarms come first and subjects take turns, so that a flood hides no other fault.
 * @param spooled in the order of receipt
 */
export function unstoredList(spooled: readonly SpooledAlarm[], rules: UnstoredRules): UnstoredList {
  const alarms: ListedAlarm[] = []
  const omitted = new Map<string, number>()
  let bytes = 0
  for (const { alarm, rings, isActive, isReturn } of ranked(spooled, rules))
    for (const { id: channel } of rules.channelsOf(alarm)) {
      if (alarm.storedIn.includes(channel)) continue
      const isQuiet = () =>
        (!isActive && !rules.isUnheard(alarm, channel)) ||
        rules.isSilenced(alarm, channel) ||
        (!isReturn && rules.isTaken(alarm, channel))
      const listed =
        alarms.length < unstoredLimits.alarms && listedOf(alarm, channel, rings && !isQuiet(), rules)
      const size = listed ? Buffer.byteLength(JSON.stringify(listed)) : 0
      if (listed && bytes + size <= unstoredLimits.bytes) {
        alarms.push(listed)
        bytes += size
      } else omitted.set(channel, (omitted.get(channel) ?? 0) + 1)
    }
  return { alarms, omitted: [...omitted].slice(0, unstoredLimits.channels) }
}

/** A request's key names no device, so other senders and channels may have the same one. */
const faultOf = ({ programId, request, key }: SpooledAlarm): string =>
  `${programId} ${request?.channel} ${key}`

/** The latest occurrence of each text, the most important first. */
function ranked(spooled: readonly SpooledAlarm[], rules: UnstoredRules) {
  const occurrences = new Map<string, { alarm: SpooledAlarm; lastNo: number }>()
  const clearedNo = new Map<string, number>()
  for (const alarm of spooled) {
    if (alarm.kind === 'attachments') continue
    if (alarm.kind === 'all-clear') clearedNo.set(faultOf(alarm), alarm.no)
    const key = `${alarm.programId} ${alarm.key} ${alarm.fingerprint} ${alarm.request?.channel ?? alarm.to}`
    const earlier = alarm.run === 'begins' ? undefined : occurrences.get(key)?.alarm
    occurrences.set(key, { alarm: earlier ?? alarm, lastNo: alarm.no })
  }
  const turns = new Map<string, number>()
  return [...occurrences.values()]
    .sort((a, b) => b.lastNo - a.lastNo)
    .map(({ alarm, lastNo }) => {
      const turn = turns.get(alarm.subject) ?? 0
      turns.set(alarm.subject, turn + 1)
      const clearNo = clearedNo.get(faultOf(alarm))
      const isActive = lastNo > (clearNo ?? 0)
      return {
        alarm,
        turn,
        isActive,
        isReturn: isActive && clearNo !== undefined,
        rings: rules.isUrgent(alarm),
      }
    })
    .sort(
      (a, b) =>
        Number(b.rings) - Number(a.rings) || Number(b.isActive) - Number(a.isActive) || a.turn - b.turn,
    )
}

export const listedId = ({ id }: SpooledAlarm, channel: string): string => hashOf([id, channel]).slice(0, 22)

function listedOf(alarm: SpooledAlarm, channel: string, rings: boolean, rules: UnstoredRules): ListedAlarm {
  const { programId, at, run } = alarm
  // A repeat of a message that was stored shortly before the outage will not be posted.
  const since = at - (run === 'continues' && !alarm.request ? historyLimits.repeatMs : historyLimits.skewMs)
  return {
    ...{ id: listedId(alarm, channel), channel, from: programId, at, rings },
    text: rules.textOf(alarm),
    copy: { prefix: streamOf(alarm, channel), suffix: originOf(alarm).fingerprint, since },
  }
}
