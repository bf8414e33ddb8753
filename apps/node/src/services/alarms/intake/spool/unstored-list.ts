/** Selects the spooled reports that people see before they are stored. */
import {
  type ListedReport,
  type ListedTerms,
  type SpoolList,
  withinLimits,
} from '../../runtime/unstored/spool-list.ts'
import { hashOf, type SpooledAlarm } from '../alarm.ts'
import { historyLimits, originOf, streamOf } from '../history/entry.ts'

export interface UnstoredRules {
  /** By channel ID. None if the report could not be posted on a writable node either. */
  termsOf(alarm: SpooledAlarm): [channel: string, terms: ListedTerms][]
  /** The text of its message. */
  textOf(alarm: SpooledAlarm): Pick<ListedReport, 'text' | 'nodeText'>
}

/** A report and its repeats, until its fault is cleared or gets another text. */
interface Occurrence {
  alarm: SpooledAlarm
  /** The fault's first report. */
  first: SpooledAlarm
  /** The latest of the reports that is stored as a message of its own. */
  latest: SpooledAlarm
  reportedAt: number
  calledAt: number | undefined
}

interface Candidate extends Occurrence {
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
  const ranked = candidates(spooled, rules).sort(
    (a, b) => Number(mayRing(b)) - Number(mayRing(a)) || a.turn - b.turn,
  )
  const { listed, omitted } = withinLimits(ranked, (candidate) => reportOf(candidate, rules))
  return { alarms: listed.sort(([a], [b]) => a.alarm.no - b.alarm.no).map(([, report]) => report), omitted }
}

/** Whether the same report again would ring a taken alarm. Otherwise it is a known repeat, or a sender's retry after a refusal. */
function isSecondCall(
  { kind, terms: { fault, occurrence }, request }: SpooledAlarm,
  pauseMs: number,
): boolean {
  if (
    kind === 'all-clear' ||
    (fault.ringAgainMs ?? occurrence ?? fault.members?.[0] ?? request?.id) !== undefined
  )
    return false
  return request?.sourceId === undefined || pauseMs >= historyLimits.retryMs
}

/** The latest occurrence of each text. A repeat keeps its ID, so that it does not ring those who have silenced it. */
function occurrences(spooled: readonly SpooledAlarm[]): Occurrence[] {
  const byText = new Map<string, Occurrence>()
  const firstReports = new Map<string, SpooledAlarm>()
  /** By key, the number of the report that last changed its state or text. */
  const changes = new Map<string, number>()
  for (const alarm of spooled) {
    const { programId, request, to, key, kind, fingerprint, no, at, repeatedAt } = alarm
    if (kind === 'attachments') continue
    const name = `${programId} ${request?.channel ?? to} ${key}`
    const text = `${name} ${fingerprint}`
    const known = byText.get(text)
    const reportedAt = repeatedAt ?? at
    const calledAt = isSecondCall(alarm, 0) ? repeatedAt : undefined
    if (known !== undefined && kind !== 'all-clear' && known.alarm.no >= (changes.get(name) ?? 0)) {
      if (isSecondCall(alarm, at - known.reportedAt)) known.calledAt = calledAt ?? at
      if (alarm.run === 'begins') known.latest = alarm
      known.reportedAt = reportedAt
      continue
    }
    if (kind !== 'fault') changes.set(name, no)
    const fault = kind === 'condition' ? name : text
    const first = firstReports.get(fault) ?? alarm
    firstReports.set(fault, first)
    byText.set(text, { alarm, first, latest: alarm, reportedAt, calledAt })
  }
  return [...byText.values()]
}

/** Each occurrence in each of its channels, newest first. */
function candidates(spooled: readonly SpooledAlarm[], rules: UnstoredRules): Candidate[] {
  const turns = new Map<string, number>()
  return occurrences(spooled)
    .sort((a, b) => b.alarm.no - a.alarm.no)
    .flatMap((occurrence) => {
      const { alarm } = occurrence
      const turn = turns.get(alarm.subject) ?? 0
      turns.set(alarm.subject, turn + 1)
      return rules
        .termsOf(alarm)
        .filter(([channel]) => !alarm.storedIn.includes(channel))
        .map(([channel, terms]) => ({ ...occurrence, channel, terms, turn }))
    })
}

export const listedId = ({ id }: SpooledAlarm, channel: string): string => hashOf([id, channel]).slice(0, 22)

function reportOf(
  { alarm, first, latest, calledAt, channel, terms }: Candidate,
  rules: UnstoredRules,
): ListedReport {
  const { programId, at, request, client } = alarm
  // A repeat of a message that was stored shortly before the outage will not be posted.
  const earlierMs = latest.run === 'continues' && !request ? historyLimits.repeatMs : historyLimits.skewMs
  // A client's ID names 1 message for ever.
  const since = client ? 0 : latest.at - earlierMs
  return {
    ...{ id: listedId(alarm, channel), channel, from: programId, at, terms, rings: false },
    ...rules.textOf(alarm),
    ...(calledAt !== undefined && { calledAt }),
    ...(first !== alarm && { timer: listedId(first, channel) }),
    copy: { id: request?.id, prefix: streamOf(alarm, channel), suffix: originOf(alarm).fingerprint, since },
  }
}
