/**
 * Combines a page of the node's list with the alarm store. The node paces a large result, whereas the store's frames arrive at once.
 * The store also has the unstored alarms, and is the only source without a connection.
 */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { FaultsQuery } from '@holdfast/api/contract/alarms'
import {
  compareFaults,
  type FaultCounts,
  type FaultRank,
  searchTextOf,
  wordMatcher,
} from '@holdfast/api/contract/fault-list'
import { type Alarm, isOpen } from '../../../live/alarms/alarm.ts'
import { type Fault, stateOfFault } from '../card/fault.ts'

export type ListQuery = Partial<FaultsQuery>

export interface ReceivedPage {
  faults: readonly Fault[]
  counts: FaultCounts
  /** The store's alarms when the page arrived. Any other record is newer than the page. */
  known: WeakSet<Alarm>
}

const rankOf = (fault: Fault): FaultRank & { fault: Fault } => ({
  fault,
  faultState: stateOfFault(fault),
  priority: fault.priority,
  isAboutPeople: fault.ack.rollCall === true || fault.helpRequests !== undefined,
  at: fault.at,
  seq: fault.seq,
})

function filterOf({ priority, channels, source, text }: ListQuery): (alarm: Alarm) => boolean {
  const matchesWords = text ? wordMatcher(text) : null
  return (alarm) =>
    (priority === undefined || alarm.priority === priority) &&
    (channels === undefined || channels.includes(alarm.channel)) &&
    (source === undefined || alarm.from === source) &&
    (matchesWords === null || matchesWords(searchTextOf(alarm)))
}

const faultKey = ({ key, escalates }: Fault): string => (escalates && !escalates.isHelp ? escalates.id : key)

/** Keeps 1 alarm of each fault: the original, or else the first of its escalations. */
function foldEscalations(alarms: readonly Fault[]): Fault[] {
  const rows = new Map<string, Fault>()
  for (const alarm of alarms) {
    const known = rows.get(faultKey(alarm))
    if (known === undefined || (known.escalates && !alarm.escalates)) rows.set(faultKey(alarm), alarm)
  }
  return [...rows.values()]
}

function updated(listed: Fault, stored: Alarm | undefined, known: WeakSet<Alarm>): Fault {
  if (stored === undefined || (known.has(stored) && !(isOpen(stored) && isOpen(listed)))) return listed
  const { faultState, silence, returns, escalation } = listed
  // A frame does not say whether a taken fault is silenced.
  const isSame = stored.state === listed.state && stored.silencedUntil === listed.silencedUntil
  return {
    ...stored,
    ...(returns && { returns }),
    ...(isSame && faultState && { faultState }),
    ...(isSame && silence && { silence }),
    ...(isSame && escalation && { escalation }),
  }
}

/** @param page undefined: the node has sent none */
export function mergeFaults(
  query: ListQuery,
  page: ReceivedPage | undefined,
  alarms: readonly Alarm[],
): { faults: Fault[]; counts: FaultCounts } {
  const { state, offset = 0, limit } = query
  const matches = filterOf(query)
  const isNewer = (alarm: Alarm) => alarm.unstored || !page?.known.has(alarm)
  const added = foldEscalations(alarms.filter((alarm) => isOpen(alarm) && isNewer(alarm) && matches(alarm)))
  const counts = { ringing: 0, cleared: 0, taken: 0, silenced: 0, ...page?.counts }
  for (const alarm of page === undefined ? added : added.filter(({ unstored }) => unstored)) {
    const faultState = stateOfFault(alarm)
    if (faultState !== 'ended') counts[faultState] += 1
  }
  if (limit === 0) return { faults: [], counts }
  const byKey = new Map(alarms.map((alarm) => [alarm.key, alarm]))
  const listed = page?.faults.map((each) => updated(each, byKey.get(alarmId(each)), page.known)) ?? []
  if (state === 'ended') return { faults: listed.filter((each) => stateOfFault(each) === 'ended'), counts }
  const isLaterPage = page !== undefined && offset > 0
  // The original of a new escalation may be on another page.
  const isRow = (alarm: Fault) =>
    page === undefined || !byKey.has(faultKey(alarm)) || faultKey(alarm) === alarm.key
  const active = listed.filter((each) => stateOfFault(each) !== 'ended')
  const first = page === undefined ? offset : 0
  const faults = foldEscalations([...active, ...(isLaterPage ? [] : added.filter(isRow))])
    .map(rankOf)
    .filter(({ faultState }) => state === undefined || faultState === state)
    .sort(compareFaults)
    .slice(first, limit && first + limit)
  // A spooled report that opens no alarm, such as an all-clear, has no other place until it is stored.
  const reports = alarms.filter((alarm) => alarm.unstored && !isOpen(alarm) && matches(alarm))
  const showsReports = state === undefined && offset === 0
  return { faults: [...faults.map(({ fault }) => fault), ...(showsReports ? reports : [])], counts }
}
