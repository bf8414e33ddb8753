import { priorities } from '@holdfast/api/contract/names'
import { isReopened } from '../../../state/alarms/alarm.ts'
import { isWaiting, ringsOnce } from '../../../state/alarms/alarm-states.ts'
import type { AlarmBoard, BoardAlarm, BoardListener } from './alarm-board.ts'
import { type AlarmRinger, repeatIntervalMs } from './alarm-ringer.ts'
import { hasAnswered } from './board-alarm.ts'
import { rings } from './routing/alarm-router.ts'

export interface AlarmRepeatsOptions {
  board: Pick<AlarmBoard, 'viewFor' | 'open' | 'overlay'>
  ringer: AlarmRinger
}

/** Tells the ringer whom each alarm waits for. */
export class AlarmRepeats implements BoardListener {
  readonly #o: AlarmRepeatsOptions

  constructor(options: AlarmRepeatsOptions) {
    this.#o = options
  }

  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    const { ringer } = this.#o
    const { alarm, recipients, routing } = current
    const steps = this.#stepsOf(current)
    // An answer closes all steps in 1 commit, but the board reads them one by one.
    const isStillWaiting = (step: BoardAlarm) =>
      isWaiting(this.#o.board.overlay.get(step.alarm.id) ?? step.alarm)
    for (const step of steps) if (step.alarm.id !== alarm.id && isStillWaiting(step)) this.#set(step, steps)
    this.#set(current, steps)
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
        (personNo) =>
          !previous.recipients.has(personNo) ||
          !rings(previous.routing, personNo) ||
          hasAnswered(previous, personNo),
      )
      if (added.length > 0) ringer.remind(alarm.id, added)
    }
  }

  acknowledged(current: BoardAlarm, personNo: number): void {
    if (hasAnswered(current, personNo)) this.#o.ringer.end(current.alarm.id, [personNo])
  }

  /**
   * The open steps of the alarm's escalation, first to last. The original is the first, unless everyone must answer it: the user's
   * own answer is then a separate question, as a request for help is.
   */
  #stepsOf({ alarm }: BoardAlarm): BoardAlarm[] {
    const { open, overlay } = this.#o.board
    if (alarm.escalatedHelp !== null || (alarm.escalates === null && alarm.step === 0)) return []
    const id = alarm.escalates ?? alarm.id
    const original = open.get(id)
    const escalations = overlay
      .escalationsOf(id, 'open')
      .flatMap((each) => (each.escalatedHelp === null && open.get(each.id)) || [])
      .sort((a, b) => a.alarm.step - b.alarm.step)
    return original?.alarm.ack.from === 'any' ? [original, ...escalations] : escalations
  }

  /** A user is rung only for the last of the steps that wait for them. */
  #set(current: BoardAlarm, steps: readonly BoardAlarm[]): void {
    const { board, ringer } = this.#o
    const { alarm, ref, recipients } = current
    const place = steps.findIndex((step) => step.alarm.id === alarm.id)
    const later = place === -1 ? [] : steps.slice(place + 1)
    const priority = priorities[alarm.priority] ?? 'normal'
    ringer.set(
      {
        ref,
        intervalMs: ringsOnce(alarm) ? Infinity : repeatIntervalMs(priority, alarm.ack.withinMs),
        hasReadings: alarm.fault?.readings === true,
        viewFor: (personNo) => board.viewFor(current, personNo),
      },
      [...recipients].filter((no) => waitsFor(current, no) && !later.some((step) => waitsFor(step, no))),
    )
  }
}

export const waitsFor = (current: BoardAlarm, personNo: number): boolean =>
  isWaiting(current.alarm) &&
  current.recipients.has(personNo) &&
  !hasAnswered(current, personNo) &&
  rings(current.routing, personNo)
