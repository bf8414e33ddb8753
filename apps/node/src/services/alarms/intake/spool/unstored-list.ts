/** Selects the spooled reports that people see before they are stored. */
import {
  type ListedReport,
  type ListedTerms,
  type SpoolList,
  unstoredLimits,
} from '../../runtime/unstored/spool-list.ts'
import { hashOf, type SpooledAlarm } from '../alarm.ts'
import { historyLimits, originOf, streamOf } from '../history/entry.ts'

export interface UnstoredRules {
  /** By channel ID. None if the report could not be posted on a writable node either. */
  termsOf(alarm: SpooledAlarm): [channel: string, terms: ListedTerms][]
  /** The text of its message. */
  textOf(alarm: SpooledAlarm): Pick<ListedReport, 'text' | 'nodeText'>
}

interface Candidate {
  alarm: SpooledAlarm
  channel: string
  terms: ListedTerms
  /** The number of newer reports with the same subject. */
  turn: number
}

const mayRing = ({ terms }: Candidate): boolean => terms.ack !== undefined || terms.priority === 'urgent'

/**
 * Above the limits, alarms come first and subjects take turns, so that a flood hides no other fault.
 * @param spooled in the order of receipt
 */
export function unstoredList(spooled: readonly SpooledAlarm[], rules: UnstoredRules): SpoolList {
  const listed: { no: number; report: ListedReport }[] = []
  const omitted = new Map<string, number>()
  let bytes = 0
  const ranked = candidates(spooled, rules).sort(
    (a, b) => Number(mayRing(b)) - Number(mayRing(a)) || a.turn - b.turn,
  )
  for (const candidate of ranked) {
    const report = listed.length < unstoredLimits.alarms && reportOf(candidate, rules)
    const size = report ? Buffer.byteLength(JSON.stringify(report)) : 0
    if (report && bytes + size <= unstoredLimits.bytes) {
      listed.push({ no: candidate.alarm.no, report })
      bytes += size
    } else omitted.set(candidate.channel, (omitted.get(candidate.channel) ?? 0) + 1)
  }
  return {
    alarms: listed.sort((a, b) => a.no - b.no).map(({ report }) => report),
    omitted: [...omitted].slice(0, unstoredLimits.channels),
  }
}

/** The latest occurrence of each text in each of its channels, newest first. */
function candidates(spooled: readonly SpooledAlarm[], rules: UnstoredRules): Candidate[] {
  const occurrences = new Map<string, SpooledAlarm>()
  for (const alarm of spooled) {
    if (alarm.kind === 'attachments') continue
    const key = `${alarm.programId} ${alarm.key} ${alarm.fingerprint} ${alarm.request?.channel ?? alarm.to}`
    if (alarm.run === 'begins' || !occurrences.has(key)) occurrences.set(key, alarm)
  }
  const turns = new Map<string, number>()
  return [...occurrences.values()]
    .sort((a, b) => b.no - a.no)
    .flatMap((alarm) => {
      const turn = turns.get(alarm.subject) ?? 0
      turns.set(alarm.subject, turn + 1)
      return rules
        .termsOf(alarm)
        .filter(([channel]) => !alarm.storedIn.includes(channel))
        .map(([channel, terms]) => ({ alarm, channel, terms, turn }))
    })
}

export const listedId = ({ id }: SpooledAlarm, channel: string): string => hashOf([id, channel]).slice(0, 22)

function reportOf({ alarm, channel, terms }: Candidate, rules: UnstoredRules): ListedReport {
  const { programId, at, run, request } = alarm
  // A repeat of a message that was stored shortly before the outage will not be posted.
  const since = at - (run === 'continues' && !request ? historyLimits.repeatMs : historyLimits.skewMs)
  return {
    ...{ id: listedId(alarm, channel), channel, from: programId, at, terms, rings: false },
    ...rules.textOf(alarm),
    copy: { id: request?.id, prefix: streamOf(alarm, channel), suffix: originOf(alarm).fingerprint, since },
  }
}
