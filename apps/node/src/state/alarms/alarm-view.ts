import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { AlarmActor, AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { priorities } from '@holdfast/api/contract/names'
import { previewText } from '@holdfast/api/contract/preview-text'
import type { Directory } from '../directory.ts'
import type { Alarm } from './alarm.ts'
import { canManageAlarm } from './alarm-access.ts'

/** The fields of a view that are the same for every user. */
export type SharedAlarmView = Omit<AlarmView, 'mine' | 'canManage'>

export function alarmRefOf(directory: Directory, { id, channelNo }: Alarm): AlarmRef {
  const space = id.indexOf(' ')
  const channel = directory.channelsByNo.get(channelNo)?.id ?? ''
  return { channel, from: id.slice(0, space), id: id.slice(space + 1) }
}

export const alarmText = (message: { body: string; data?: MessageData } | undefined): string =>
  message === undefined ? '' : previewText(messagePlainText(message))

export function sharedAlarmView(
  directory: Directory,
  alarm: Alarm,
  facts: Pick<AlarmView, 'text' | 'remainingMs' | 'recipients' | 'acknowledged'>,
): SharedAlarmView {
  const { seq, at, ack, step, grouped, taken, closed } = alarm
  const actor = (personNo: number | null, when: number): AlarmActor | null => {
    const person = directory.peopleByNo.get(personNo ?? 0)
    return person ? { person: person.id, displayName: person.displayName, at: when } : null
  }
  const channel = directory.channelsByNo.get(alarm.channelNo)
  return {
    ...alarmRefOf(directory, alarm),
    ...{ seq, at, ack, step, grouped },
    ...facts,
    channelName: channel?.kind === 'direct' ? null : (channel?.name ?? null),
    senderName: directory.peopleByNo.get(alarm.senderNo)?.displayName ?? '',
    priority: priorities[alarm.priority] ?? 'normal',
    takenBy: taken && actor(taken.personNo, taken.at),
    closed: closed && { reason: closed.reason, at: closed.at, by: actor(closed.by, closed.at) },
  }
}

export function mayManage(directory: Directory, alarm: Alarm, personNo: number): boolean {
  const channel = directory.channelsByNo.get(alarm.channelNo)
  const person = directory.peopleByNo.get(personNo)
  return channel !== undefined && person !== undefined && canManageAlarm(alarm, { channel, person })
}
