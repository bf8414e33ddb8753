import { priorities } from '@holdfast/api/contract/names'
import { isReopened } from '../../../state/alarms/alarm.ts'
import { isWaiting, ringsOnce } from '../../../state/alarms/alarm-states.ts'
import type { AlarmBoard, BoardAlarm, BoardListener } from './alarm-board.ts'
import { type AlarmRinger, repeatIntervalMs } from './alarm-ringer.ts'
import { rings } from './routing/alarm-router.ts'

export interface AlarmRepeatsOptions {
  board: Pick<AlarmBoard, 'viewFor'>
  ringer: AlarmRinger
}

/** Tells the ringer whom each alarm waits for. */
export class AlarmRepeats implements BoardListener {
  readonly #o: AlarmRepeatsOptions

  constructor(options: AlarmRepeatsOptions) {
    this.#o = options
  }

  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    const { board, ringer } = this.#o
    const { alarm, ref, recipients, acknowledged, routing } = current
    const priority = priorities[alarm.priority] ?? 'normal'
    ringer.set(
      {
        ref,
        intervalMs: ringsOnce(alarm) ? Infinity : repeatIntervalMs(priority, alarm.ack.withinMs),
        hasReadings: alarm.fault?.readings === true,
        viewFor: (personNo) => board.viewFor(current, personNo),
      },
      isWaiting(alarm)
        ? [...recipients].filter((personNo) => !acknowledged.has(personNo) && rings(routing, personNo))
        : [],
    )
    // A client does not sound a message that is already over.
    if (previous === undefined && ringsOnce(alarm)) ringer.remind(alarm.id)
    // An edit, a reopening or a message without `ack`, does not ring by itself.
    const isSilent =
      alarm.revisionSeq !== alarm.textSeq || current.data?.ack === undefined || isReopened(alarm)
    if (isSilent && alarm.revision !== (previous?.alarm.revision ?? null)) ringer.remind(alarm.id)
    else if (previous !== undefined && alarm.reminders > previous.alarm.reminders) ringer.remind(alarm.id)
    else if (
      previous?.alarm.revision === alarm.revision &&
      (previous.recipients !== recipients || previous.routing !== routing)
    ) {
      const added = [...recipients].filter(
        (personNo) => !previous.recipients.has(personNo) || !rings(previous.routing, personNo),
      )
      if (added.length > 0) ringer.remind(alarm.id, added)
    }
  }

  acknowledged({ alarm }: BoardAlarm, personNo: number): void {
    this.#o.ringer.end(alarm.id, [personNo])
  }
}
