import { openPanel } from '../../../components/chat/panel-address.ts'
import { paths } from '../../../lib/paths.ts'
import type { Alarm, AlarmMessage } from '../../../live/alarms/alarm.ts'

/** The address of the message with the alarm's current text. */
export const messageUrl = ({ channel, seq, textSeq = seq }: Alarm): string =>
  textSeq === 0 ? paths.messages(channel) : paths.message(channel, textSeq)

export const recipientsUrl = ({ channel, from, id }: AlarmMessage): string =>
  `${paths.messages(channel)}&${new URLSearchParams({ panel: 'alarm', channel, from, alarm: id })}`

export const showRecipients = ({ channel, from, id }: AlarmMessage): void =>
  openPanel('alarm', { channel, from, alarm: id })
