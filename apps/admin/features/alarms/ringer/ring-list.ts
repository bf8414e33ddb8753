/** Everything that rings in this tab, in 1 list. */
import type { Priority } from '@holdfast/api/contract/names'
import { type Alarm, contentKey } from '../../../live/alarms/alarm.ts'
import type { AlarmsState } from '../../../live/alarms/alarm-store.ts'
import type { UrgentMessage } from '../../messaging/urgent/urgent-inbox.ts'

interface Ringable {
  key: string
  channel: string
  priority: Priority
  /** The time of its message, in ms since 1970. */
  at: number
  /** The item rings whenever it has a value that the list did not have before. */
  contents: readonly string[]
  /** The keys of its alarms, whose repeats the node sends. Without any, the tab repeats it. */
  repeatedBy: readonly string[]
}

export interface AlarmItem extends Ringable {
  kind: 'alarm'
  alarm: Alarm
  /** Its escalations that ring the user, the latest step first. */
  escalations: readonly Alarm[]
}

export interface MessageItem extends Ringable {
  kind: 'message'
  message: UrgentMessage
}

/** Other people's requests for help, for an alarm's sender and managers. */
export interface HelpItem extends Ringable {
  kind: 'help'
  alarm: Alarm
}

export type RingItem = AlarmItem | MessageItem | HelpItem

/**
 * @param isMuted such an alarm may stay for hours, so it follows the others
 * @returns requests for help, then the alarms, strictest first, and then the urgent messages, newest first
 */
export function ringList(
  { waiting, helpNotice }: Pick<AlarmsState, 'waiting' | 'helpNotice'>,
  messages: readonly UrgentMessage[],
  isMuted: (item: RingItem) => boolean,
): RingItem[] {
  const isEscalated = waiting.some(({ escalates }) => escalates?.isHelp && escalates.id === helpNotice?.key)
  return [
    ...(helpNotice && !isEscalated ? [helpItem(helpNotice)] : []),
    ...alarmItems(waiting).sort((a, b) => Number(isMuted(a)) - Number(isMuted(b))),
    ...messages.toReversed().map(messageItem),
  ]
}

/** An escalation is a step of its alarm. Only where everyone must answer, the user's own answer is a separate question. */
function alarmItems(waiting: readonly Alarm[]): AlarmItem[] {
  const steps = Map.groupBy(waiting, ({ key, escalates, ack }) => {
    if (escalates === undefined) return ack.from === 'any' ? key : `${key} own answer`
    return escalates.isHelp ? key : escalates.id
  })
  return Array.from(steps, ([key, all]) => {
    const [strictest] = all as [Alarm]
    const escalations = all.filter(({ escalates }) => escalates).sort((a, b) => b.step - a.step)
    // The original has the files and all actions.
    const alarm = all.find(({ escalates }) => !escalates) ?? escalations[0] ?? strictest
    return {
      ...{ kind: 'alarm', key, channel: alarm.channel, priority: strictest.priority, alarm, escalations },
      at: alarm.at,
      contents: all.map(contentKey),
      repeatedBy: alarm.unstored ? [] : all.map((each) => each.key),
    }
  })
}

const messageItem = (message: UrgentMessage): MessageItem => ({
  ...{ kind: 'message', key: message.key, channel: message.channel, priority: 'urgent', message },
  at: message.at,
  contents: [message.key],
  repeatedBy: [],
})

const helpItem = (alarm: Alarm): HelpItem => ({
  ...{ kind: 'help', key: `${alarm.key} help`, channel: alarm.channel, priority: 'urgent', alarm },
  at: alarm.at,
  contents: [`${alarm.key} help ${alarm.helpRequests} ${alarm.helpAskedAt}`],
  repeatedBy: [],
})
