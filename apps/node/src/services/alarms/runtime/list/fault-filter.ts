import type { FaultsQuery } from '@holdfast/api/contract/alarms'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { searchTextOf, wordMatcher } from '@holdfast/api/contract/fault-list'
import { priorities } from '@holdfast/api/contract/names'
import type { Alarm } from '../../../../state/alarms/alarm.ts'
import { alarmText } from '../../../../state/alarms/alarm-view.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { AlarmBoard } from '../alarm-board.ts'

export interface FaultFilterOptions {
  directory: Directory
  liveAlarms: Pick<AlarmBoard, 'open' | 'overlay'>
}

export type FaultFilter = (alarm: Alarm) => boolean

/** Turns a query's priority, source and text into a test of alarms. */
export class FaultFilters {
  readonly #o: FaultFilterOptions
  /** The texts of closed alarms. Each change of an alarm replaces its record. */
  readonly #texts = new WeakMap<Alarm, string>()

  constructor(options: FaultFilterOptions) {
    this.#o = options
  }

  /** @returns null if every alarm matches */
  of({ priority, source, text }: FaultsQuery): FaultFilter | null {
    if (!priority && !source && !text) return null
    const sender = source === undefined ? undefined : this.#o.directory.findPerson(source)
    if (source !== undefined && sender === undefined)
      throw new HoldfastError('not-found', `There is no program or user "${source}".`)
    const matchesWords = text ? wordMatcher(text) : null
    return (alarm) =>
      (priority === undefined || priorities[alarm.priority] === priority) &&
      (sender === undefined || alarm.senderNo === sender.no) &&
      (matchesWords === null || matchesWords(this.#searchText(alarm)))
  }

  #searchText(alarm: Alarm): string {
    const { directory, liveAlarms } = this.#o
    const open = liveAlarms.open.get(alarm.id)
    const channel = directory.channelsByNo.get(alarm.channelNo)
    return searchTextOf({
      text: open?.text ?? this.#closedText(alarm),
      earlierTexts: open?.earlierTexts ?? [],
      senderName: directory.peopleByNo.get(alarm.senderNo)?.displayName ?? '',
      channelName: channel?.kind === 'direct' ? null : (channel?.name ?? null),
      alarmKey: alarm.alarmKey ?? '',
    })
  }

  #closedText(alarm: Alarm): string {
    const text = this.#texts.get(alarm) ?? alarmText(this.#o.liveAlarms.overlay.withContent(alarm).content)
    // An edge node may not have the message yet.
    if (text !== '') this.#texts.set(alarm, text)
    return text
  }
}
