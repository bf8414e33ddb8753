/** The operator's list: its states, order and filters. No schemas here, so that any client can load this file. */
import type { AlarmState, AlarmView } from './alarm-state.ts'
import type { Priority } from './names.ts'

/** In the order of the list. `silenced`: shelved or in maintenance, whatever its alarm's state. */
export const activeFaultStates = ['ringing', 'cleared', 'taken', 'silenced'] as const
export const faultStates = [...activeFaultStates, 'ended'] as const
export type ActiveFaultState = (typeof activeFaultStates)[number]
export type FaultState = (typeof faultStates)[number]
export type FaultCounts = Record<ActiveFaultState, number>

export const faultLimits = {
  /** Rows of 1 result. */
  pageRows: 200,
  defaultRows: 50,
  /** Sources that a result offers as filters. */
  sources: 200,
  /** Keys that a result offers, and the newest alarms of a channel in which it looks for them. */
  keys: 1000,
  searchedForKeys: 20_000,
} as const

/** The latest alarm of a fault. For a user who can read only an escalation, it is that escalation, with the fault's `state`. */
export interface FaultView extends AlarmView {
  faultState: FaultState
  /** The silence that ends last, also of an alarm that is no escalation. */
  silence?: NonNullable<AlarmView['silence']>
  /** How often the fault returned after an all-clear that nobody had acknowledged. */
  returns?: number
  /** The escalation that waits for the user's acknowledgement, if the alarm itself does not. */
  escalation?: AlarmView
}

export interface FaultPage {
  faults: FaultView[]
  /** The active faults that match the filters other than `state`. */
  counts: FaultCounts
  /** Of the history: the `before` of the next page. A page of a search may be short or empty, and still have a next one. */
  next?: string
  /** With `withSources`: the senders of the active faults and the programs in the selected channels, by display name. */
  sources?: { id: string; displayName: string }[]
  /** With `withKeys`: the keys of the faults that `source` has reported in the selected channels, in any state. */
  keys?: string[]
  /** The end of the next silence, which changes states without any event. */
  changesAt?: number
}

export const faultStateOf = (state: AlarmState, isSilenced: boolean): FaultState =>
  isSilenced && state !== 'ended' ? 'silenced' : state

export const sumOfCounts = (counts: FaultCounts): number =>
  activeFaultStates.reduce((sum, state) => sum + counts[state], 0)

/** The fields that decide a fault's place. */
export interface FaultRank {
  faultState: FaultState
  priority: Priority
  /** A roll call or a request for help, which a storm must not bury. */
  isAboutPeople: boolean
  at: number
  seq: number
}

const priorityRanks: Record<Priority, number> = { urgent: 0, high: 1, normal: 2 }

/** By state, then by priority, then roll calls and requests for help, then the newest. */
export const compareFaults = (a: FaultRank, b: FaultRank): number =>
  faultStates.indexOf(a.faultState) - faultStates.indexOf(b.faultState) ||
  priorityRanks[a.priority] - priorityRanks[b.priority] ||
  Number(b.isAboutPeople) - Number(a.isAboutPeople) ||
  b.at - a.at ||
  b.seq - a.seq

/** The text in which the filter `text` searches. */
export const searchTextOf = (
  alarm: Pick<AlarmView, 'text' | 'earlierTexts' | 'senderName' | 'channelName' | 'alarmKey'>,
): string =>
  [alarm.text, ...(alarm.earlierTexts ?? []), alarm.senderName, alarm.channelName, alarm.alarmKey]
    .join('\n')
    .toLowerCase()

/** A search text matches if it contains every word, in any case. */
export function wordMatcher(text: string): (searchText: string) => boolean {
  const words = text.toLowerCase().split(/\s+/)
  return (searchText) => words.every((word) => searchText.includes(word))
}
