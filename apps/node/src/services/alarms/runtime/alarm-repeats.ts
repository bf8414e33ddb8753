import { mentionsUser } from '@holdfast/api/contract/mentions'
import { priorities } from '@holdfast/api/contract/names'
import { notifies } from '@holdfast/api/contract/notifications'
import type { ChannelPreferences } from '@holdfast/api/contract/preferences'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../platform/clock.ts'
import { isDirectGroup } from '../../../state/direct-pairs.ts'
import type { Directory } from '../../../state/directory.ts'
import { type AccountPreferences, accountScope, preferenceSql } from '../../../state/preferences.ts'
import type { AlarmBoard, BoardAlarm, BoardListener } from './alarm-board.ts'
import { type AlarmRinger, repeatIntervalMs } from './alarm-ringer.ts'

export interface AlarmRepeatsOptions {
  board: Pick<AlarmBoard, 'viewFor'>
  ringer: AlarmRinger
  directory: Directory
  db: Database.Database
  clock: Pick<Clock, 'now'>
}

/** Tells the ringer whom each alarm waits for, and applies the users' notification rules. */
export class AlarmRepeats implements BoardListener {
  readonly #o: AlarmRepeatsOptions
  readonly #preferences: Database.Statement<[string, string], { value: string }>

  constructor(options: AlarmRepeatsOptions) {
    this.#o = options
    this.#preferences = options.db.prepare(preferenceSql)
  }

  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    const { board, ringer } = this.#o
    const { alarm, ref, recipients, acknowledged } = current
    const priority = priorities[alarm.priority] ?? 'normal'
    ringer.set(
      {
        ref,
        intervalMs: repeatIntervalMs(priority, alarm.ack.withinMs),
        viewFor: (personNo) => board.viewFor(current, personNo),
        notifies: (personNo) => priority === 'urgent' || this.#notifies(current, personNo),
      },
      alarm.closed === null ? [...recipients].filter((personNo) => !acknowledged.has(personNo)) : [],
    )
    if (previous !== undefined && alarm.reminders > previous.alarm.reminders) ringer.remind(alarm.id)
  }

  acknowledged({ alarm }: BoardAlarm, personNo: number): void {
    this.#o.ringer.end(alarm.id, [personNo])
  }

  #notifies({ alarm, ref, data }: BoardAlarm, personNo: number): boolean {
    const { directory, clock } = this.#o
    const personId = directory.peopleByNo.get(personNo)?.id ?? ''
    const channel = directory.channelsByNo.get(alarm.channelNo)
    const read = (scope: string): ChannelPreferences & AccountPreferences =>
      JSON.parse(this.#preferences.get(personId, scope)?.value ?? '{}')
    const entry = { kind: 'text', from: ref.from, priority: priorities[alarm.priority], data } as const
    const recipient = {
      personId,
      level: read(ref.channel).notify,
      quietHours: read(accountScope).quietHours,
      isDirect: channel?.kind === 'direct' && !isDirectGroup(channel),
      isMentioned: mentionsUser(entry, { id: personId, groups: directory.groupIdsOf(personId) }),
    }
    return notifies(entry, recipient, clock.now())
  }
}
