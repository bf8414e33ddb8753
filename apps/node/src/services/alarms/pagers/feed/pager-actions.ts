/** The buttons of a notification beside its answer: which ones an alarm gets, and the operation of each. */

import type { AlarmAction } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { priorities } from '@holdfast/api/contract/names'
import type { Clock } from '../../../../platform/clock.ts'
import { type Alarm, faultKeyOf, isReopened, revisionOf, senderIdOf } from '../../../../state/alarms/alarm.ts'
import { offeredActions } from '../../../../state/alarms/alarm-offers.ts'
import { alarmRefOf, clearingFields, shelvingFields } from '../../../../state/alarms/alarm-view.ts'
import { isAlertSender } from '../../../../state/built-in-programs.ts'
import type { Directory } from '../../../../state/directory.ts'
import { pagerShelveMs } from '../../../../state/pager-session.ts'
import type { AlarmBoard } from '../../runtime/alarm-board.ts'
import type { BoardAlarm } from '../../runtime/board-alarm.ts'
import type { PagerAction, PagerOperation } from '../pager-registry.ts'
import type { Item } from './notifications.ts'

export interface PagerActionsOptions {
  directory: Directory
  clock: Pick<Clock, 'now'>
  liveAlarms: Pick<AlarmBoard, 'overlay' | 'open' | 'remainingMs'>
}

export class PagerActions {
  readonly #o: PagerActionsOptions

  constructor(options: PagerActionsOptions) {
    this.#o = options
  }

  /** All pagers share a ringing alarm's notification, so it has the actions that every recipient may take. A roll call has none. */
  whileRinging({ alarm, recipients }: BoardAlarm): Item['offers'] {
    const [anyone] = recipients
    if (alarm.ack.from === 'all' || anyone === undefined) return undefined
    const channelId = this.#o.directory.channelsByNo.get(alarm.channelNo)?.id
    const { forbidsShelving } = this.#o.directory.settings.get(`alarms.policy.${channelId}`)
    const wanted: AlarmAction[] = isReopened(alarm) && alarm.handedBack === null ? ['clear'] : []
    wanted.push('escalate')
    // One tap beside Acknowledge must not mute a fire zone or a patient's calls for the whole channel.
    const isCritical =
      priorities[alarm.priority] === 'urgent' || alarm.alarmKey === null || alarm.fault?.event
    if (!forbidsShelving && !isCritical && !isAlertSender(this.#o.directory, senderIdOf(alarm)))
      wanted.push('shelve')
    return this.#offers(alarm, anyone, wanted)
  }

  /** For the notice of the person who took an alarm, or who was marked as safe and has no other way to object. */
  afterAnswer(alarm: Alarm, personNo: number): Item['offers'] {
    if (alarm.seenSafe.some((each) => each.personNo === personNo))
      return this.#offers(alarm, personNo, ['help'])
    const hasTaken = alarm.ack.from === 'any' && alarm.taken?.personNo === personNo
    return hasTaken ? this.#offers(alarm, personNo, ['clear', 'handBack']) : undefined
  }

  /**
   * @returns null if the fault is silenced already, so that a replay cannot extend or replace that silence
   * @throws HoldfastError
   */
  operationOf(action: PagerAction, alarm: Alarm | undefined, shown: string): PagerOperation | null {
    if (action === 'clear') return { t: 'clearAlarm' }
    if (action === 'handBack') return { t: 'handBackAlarm', shown }
    if (action !== 'shelve') return { t: 'escalateAlarm', step: Number(action.slice('escalate:'.length)) }
    if (alarm === undefined) throw new HoldfastError('not-found', 'This alarm no longer exists.')
    if (this.#o.liveAlarms.open.get(alarm.id)?.routing.silencedUntil) return null
    const fault = { source: senderIdOf(alarm), key: faultKeyOf(alarm) }
    return { t: 'silence', ...fault, forMs: pagerShelveMs, reason: 'Shelved on a pager' }
  }

  #offers(alarm: Alarm, personNo: number, wanted: readonly AlarmAction[]): Item['offers'] {
    const { directory, liveAlarms, clock } = this.#o
    const offered = offeredActions(
      { directory, source: liveAlarms.overlay, now: clock.now() },
      alarm,
      personNo,
      {
        ...{
          text: 'shown',
          mine: 'waiting',
          canManage: false,
          isOverdue: liveAlarms.remainingMs(alarm) === 0,
        },
        ...clearingFields(directory, { alarm, reopensAt: undefined }, personNo),
        ...shelvingFields(directory, alarm, personNo),
      },
    )
    const actions = wanted
      .filter((action) => offered.includes(action))
      .map((action) => (action === 'escalate' ? `escalate:${alarm.step}` : action) as PagerAction | 'help')
    return actions.length === 0
      ? undefined
      : { ...alarmRefOf(directory, alarm), shown: revisionOf(alarm), actions }
  }
}
