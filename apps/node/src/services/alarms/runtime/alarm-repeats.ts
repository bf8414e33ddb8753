import { priorities } from '@holdfast/api/contract/names'
import type { AlarmBoard, BoardAlarm, BoardListener } from './alarm-board.ts'
import type { AlarmReach } from './alarm-reach.ts'
import { type AlarmRinger, repeatIntervalMs } from './alarm-ringer.ts'

export interface AlarmRepeatsOptions {
  board: Pick<AlarmBoard, 'viewFor'>
  ringer: AlarmRinger
  reach: Pick<AlarmReach, 'notifies'>
}

/** Tells the ringer whom each alarm waits for. */
export class AlarmRepeats implements BoardListener {
  readonly #o: AlarmRepeatsOptions

  constructor(options: AlarmRepeatsOptions) {
    this.#o = options
  }

  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    const { board, ringer, reach } = this.#o
    const { alarm, ref, recipients, acknowledged } = current
    const priority = priorities[alarm.priority] ?? 'normal'
    ringer.set(
      {
        ref,
        intervalMs: repeatIntervalMs(priority, alarm.ack.withinMs),
        viewFor: (personNo) => board.viewFor(current, personNo),
        notifies: (personNo) => reach.notifies(current, personNo),
      },
      alarm.closed === null ? [...recipients].filter((personNo) => !acknowledged.has(personNo)) : [],
    )
    // An edit, or a message without `ack`, does not ring by itself.
    const isSilent = alarm.revisionSeq !== alarm.textSeq || current.data?.ack === undefined
    if (isSilent && alarm.revision !== (previous?.alarm.revision ?? null)) ringer.remind(alarm.id)
    else if (previous !== undefined && alarm.reminders > previous.alarm.reminders) ringer.remind(alarm.id)
    else if (previous?.alarm.revision === alarm.revision && previous.recipients !== recipients) {
      const added = [...recipients].filter((personNo) => !previous.recipients.has(personNo))
      if (added.length > 0) ringer.remind(alarm.id, added)
    }
  }

  acknowledged({ alarm }: BoardAlarm, personNo: number): void {
    this.#o.ringer.end(alarm.id, [personNo])
  }
}
