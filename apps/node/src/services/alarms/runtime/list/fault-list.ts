/** Answers `alarms.faults`. See DESIGN.md. */
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { FaultsQuery } from '@holdfast/api/contract/alarms'
import {
  type ActiveFaultState,
  activeFaultStates,
  compareFaults,
  type FaultPage,
  type FaultView,
  faultLimits,
} from '@holdfast/api/contract/fault-list'
import type Database from 'better-sqlite3'
import type { Alarm } from '../../../../state/alarms/alarm.ts'
import type { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { isWaiting } from '../../../../state/alarms/alarm-states.ts'
import { firstReadable, mayRead } from '../../../../state/conversation.ts'
import type { ChannelRecord } from '../../../../state/directory.ts'
import { type FaultFilter, type FaultFilterOptions, FaultFilters } from './fault-filter.ts'
import { readHistory } from './fault-history.ts'
import type { ActiveFault, FaultIndex } from './fault-index.ts'
import { faultNames } from './fault-names.ts'
import { silenceFields } from './original-silence.ts'

type FaultListOptions = FaultFilterOptions & { db: Database.Database }

/** The alarms as 1 user sees them. */
export interface AlarmReader {
  personNo: number
  mayRead(alarm: Alarm): boolean
  view(alarm: Alarm): AlarmView
}

/** Sorted lists, which are merged only as far as a page needs. */
type Groups = Record<ActiveFaultState, (readonly ActiveFault[])[]>

/** Each request for help is a row of its own, because it needs its own acknowledgement. */
const subjectOf = ({ escalates, escalatedHelp }: Alarm): string => `${escalates} ${escalatedHelp}`

export class FaultList {
  readonly #o: FaultListOptions
  readonly #rows: AlarmRows
  readonly #index: FaultIndex
  readonly #filters: FaultFilters

  constructor(options: FaultListOptions, rows: AlarmRows, index: FaultIndex) {
    this.#o = options
    this.#rows = rows
    this.#index = index
    this.#filters = new FaultFilters(options)
  }

  async page(query: FaultsQuery, asked: readonly ChannelRecord[], user: AlarmReader): Promise<FaultPage> {
    const channels = [...new Set(asked)].filter((channel) => mayRead(channel, user.personNo))
    const channelNos = new Set(channels.map(({ no }) => no))
    const reader = {
      ...user,
      mayRead: (alarm: Alarm) => channelNos.has(alarm.channelNo) && user.mayRead(alarm),
    }
    const filter = this.#filters.of(query)
    const groups = this.#active(channels, reader, filter)
    const count = (state: ActiveFaultState) => groups[state].reduce((sum, { length }) => sum + length, 0)
    const changesAt = channels.reduce((at, each) => Math.min(at, this.#index.of(each).changesAt), Infinity)
    return {
      counts: {
        ringing: count('ringing'),
        cleared: count('cleared'),
        taken: count('taken'),
        silenced: count('silenced'),
      },
      ...(query.withSources && { sources: this.#sources(channels, groups) }),
      ...(query.withKeys && { keys: this.#keys(query, channels, user.personNo) }),
      ...(changesAt < Infinity && { changesAt }),
      ...(query.state === 'ended'
        ? await this.#history(query, [...channelNos], reader, filter)
        : { faults: slice(groups, query).map((fault) => this.#row(fault, reader)) }),
    }
  }

  #active(channels: readonly ChannelRecord[], reader: AlarmReader, filter: FaultFilter | null): Groups {
    const groups: Groups = { ringing: [], cleared: [], taken: [], silenced: [] }
    const isListed = ({ alarm }: ActiveFault) => reader.mayRead(alarm) && (filter?.(alarm) ?? true)
    const escalations = new Map<string, ActiveFault>()
    for (const [channel, faults] of channels.map((each) => [each, this.#index.of(each)] as const)) {
      const listsAll = filter === null && firstReadable(channel, reader.personNo) <= faults.firstSeq
      for (const state of activeFaultStates) {
        const sorted = faults.byState[state]
        if (sorted.length > 0) groups[state].push(listsAll ? sorted : sorted.filter(isListed))
      }
      for (const fault of faults.escalations) {
        const original = this.#readableOriginal(fault.alarm, reader)
        if (!reader.mayRead(fault.alarm) || (original && this.#index.has(original))) continue
        const other = escalations.get(subjectOf(fault.alarm))
        if (!other || compareFaults(fault, other) < 0) escalations.set(subjectOf(fault.alarm), fault)
      }
    }
    const listed = [...escalations.values()].filter(isListed).sort(compareFaults)
    for (const state of activeFaultStates)
      groups[state].push(listed.filter((each) => each.faultState === state))
    return groups
  }

  /** The alarm whose row includes this escalation. */
  #readableOriginal({ escalates, escalatedHelp }: Alarm, reader: AlarmReader): Alarm | undefined {
    if (escalates === null || escalatedHelp !== null) return undefined
    const original =
      this.#o.liveAlarms.open.get(escalates)?.alarm ?? this.#o.liveAlarms.overlay.get(escalates)
    return original && reader.mayRead(original) ? original : undefined
  }

  async #history(
    { before, limit }: FaultsQuery,
    channelNos: readonly number[],
    reader: AlarmReader,
    filter: FaultFilter | null,
  ): Promise<Pick<FaultPage, 'faults' | 'next'>> {
    const { liveAlarms } = this.#o
    if (limit === 0) return { faults: [] }
    const isFolded = (alarm: Alarm) => {
      if (alarm.escalates === null) return false
      if (this.#readableOriginal(alarm, reader)) return true
      const steps = liveAlarms.overlay
        .escalationsOf(alarm.escalates)
        .filter((each) => subjectOf(each) === subjectOf(alarm) && reader.mayRead(each))
      return steps.at(-1)?.id !== alarm.id || steps.some((each) => this.#index.has(each))
    }
    const { alarms, ...rest } = await readHistory(this.#rows, liveAlarms, {
      ...{ channelNos, before, limit },
      isListed: (alarm) =>
        !this.#index.has(alarm) && reader.mayRead(alarm) && (filter?.(alarm) ?? true) && !isFolded(alarm),
    })
    // Access may have ended during the search.
    const faults = alarms
      .filter(reader.mayRead)
      .map((alarm): FaultView => ({ ...this.#view(alarm, reader), state: 'ended', faultState: 'ended' }))
    return { faults, ...rest }
  }

  #row({ alarm, faultState, silence }: ActiveFault, reader: AlarmReader): FaultView {
    const { directory, liveAlarms } = this.#o
    const view = this.#view(alarm, reader)
    const isAsked =
      (isWaiting(alarm) && view.mine === 'waiting') || alarm.escalates !== null || alarm.step === 0
    const escalation = (isAsked ? [] : liveAlarms.overlay.escalationsOf(alarm.id, 'open'))
      .filter((each) => each.escalatedHelp === null && reader.mayRead(each))
      .map(reader.view)
      .findLast(({ mine }) => mine === 'waiting')
    return {
      ...view,
      faultState,
      ...(!isWaiting(alarm) && { state: 'taken' }),
      ...(silence && alarm.escalates === null && silenceFields(directory, silence)),
      ...(escalation && { escalation }),
    }
  }

  #view(alarm: Alarm, reader: AlarmReader): AlarmView & Pick<FaultView, 'returns'> {
    const returns = this.#rows.countReturns(alarm)
    return { ...reader.view(alarm), ...(returns > 0 && { returns }) }
  }

  #keys({ source }: FaultsQuery, channels: readonly ChannelRecord[], personNo: number): string[] {
    const senderNo = source === undefined ? null : (this.#o.directory.findPerson(source)?.no ?? 0)
    return faultNames(this.#o.db, channels, { personNo, senderNo })
  }

  #sources(channels: readonly ChannelRecord[], groups: Groups): NonNullable<FaultPage['sources']> {
    const { directory } = this.#o
    const senders = new Set<number>()
    for (const faults of Object.values(groups).flat())
      for (const { alarm } of faults) senders.add(alarm.senderNo)
    for (const { no } of directory.programs())
      if (senders.size < faultLimits.sources && channels.some(({ members }) => members.has(no)))
        senders.add(no)
    return [...senders]
      .slice(0, faultLimits.sources)
      .flatMap((no) => directory.peopleByNo.get(no) ?? [])
      .map(({ id, displayName }) => ({ id, displayName }))
      .sort((a, b) => a.displayName.localeCompare(b.displayName))
  }
}

function slice(groups: Groups, { state, offset, limit }: FaultsQuery): ActiveFault[] {
  const end = limit === 0 ? 0 : offset + limit
  let faults: ActiveFault[] = []
  for (const each of activeFaultStates) {
    if (state !== undefined && state !== each) continue
    const wanted = Math.max(0, end - faults.length)
    faults = faults.concat(groups[each].flatMap((sorted) => sorted.slice(0, wanted)).sort(compareFaults))
  }
  return faults.slice(offset, end)
}
